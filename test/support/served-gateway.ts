// Runs `sepiola rgw serve` from the built program, on a free port.
import { createInterface } from 'node:readline'
import { exited, program, type S3Keys, spawn } from './program.ts'

export interface ServedGateway extends AsyncDisposable {
  readonly s3: S3Keys
  readonly pid: number
  /** Interrupts the gateway. @returns its exit code and standard error. */
  stop(): Promise<{ code: number | null; stderr: string }>
}

export const FIRST_KEY = { accessKeyId: 'first', secretAccessKey: 'first-secret' }

export async function serveGateway(conf: string, ...more: string[]): Promise<ServedGateway> {
  const keys = ['--access-key', FIRST_KEY.accessKeyId, '--secret-key-file', '-']
  const child = spawn(process.execPath, [program, 'rgw', 'serve', '--conf', conf, '--port', '0', '--format', 'json', ...keys, ...more])
  child.stdin.end(`${FIRST_KEY.secretAccessKey}\n`)
  let stderr = ''
  child.stderr.on('data', (text) => (stderr += text))
  const stop: ServedGateway['stop'] = async () => {
    child.kill('SIGINT')
    return { code: await exited(child), stderr }
  }
  const { value: line } = await createInterface({ input: child.stdout })[Symbol.asyncIterator]().next()
  if (line === undefined) throw new Error(`sepiola rgw serve failed with ${await exited(child)}: ${stderr}`)
  const { endpoint } = JSON.parse(line) as { endpoint: string }
  return {
    s3: { endpoint, region: 'us-east-1', ...FIRST_KEY },
    pid: child.pid ?? 0,
    stop,
    [Symbol.asyncDispose]: async () => void (await stop()),
  }
}
