// Runs `sepiola server` on a data directory, for the recording and after each cut.
import { once } from 'node:events'
import { dirname } from 'node:path'
import { createInterface } from 'node:readline'
import { program as currentProgram, exited, type S3Keys, spawn } from '../support/program.ts'
import { s3Of } from './reach.ts'

export interface RunningServer {
  readonly s3: S3Keys
  hasEnded(): boolean
  stop(signal: NodeJS.Signals): Promise<unknown>
}
interface ServerSettings {
  /** Default: a free port. */
  readonly port?: string
  /** Default: the current build. */
  readonly program?: string | undefined
  readonly env?: NodeJS.ProcessEnv
  readonly onLine?: (line: string) => void
}

const ROOT_USER = { MINIO_ROOT_USER: 'powercut', MINIO_ROOT_PASSWORD: 'powercut-secret' }

/** Resolves when the server has announced its address. @param dir the hidden subfolder of the server's folder. */
export async function serve(dir: string, { port = '0', program = currentProgram, env, onLine }: ServerSettings): Promise<RunningServer> {
  const args = [program, 'server', dirname(dir), '--address', `127.0.0.1:${port}`, '--json']
  const child = spawn(process.execPath, args, { env: { ...process.env, ...ROOT_USER, ...env } })
  const kill = (): boolean => child.kill('SIGKILL')
  process.on('exit', kill)
  child.once('exit', () => process.off('exit', kill))
  let lastLine = ''
  createInterface(child.stderr).on('line', (line) => {
    lastLine = line
    onLine?.(line)
  })
  const [summary] = await Promise.race([
    once(createInterface(child.stdout), 'line'),
    once(child, 'close').then(([code]) => Promise.reject(new Error(`the server exited with code ${code}: ${lastLine}`))),
  ])
  return {
    s3: { ...s3Of(dir), endpoint: (JSON.parse(summary) as { API: string }).API },
    hasEnded: () => child.exitCode !== null || child.signalCode !== null,
    stop(signal) {
      child.kill(signal)
      return exited(child)
    },
  }
}
