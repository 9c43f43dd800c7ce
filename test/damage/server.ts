// A server's folder under test: starts `sepiola server` on it, and runs commands and S3 requests against it.
import { once } from 'node:events'
import { createInterface } from 'node:readline'
import type { OsdPerfDump } from '../../src/base/mod.ts'
import { type Reply, sendS3 } from '../support/plain-s3.ts'
import { exited, type RunResult, run, spawn } from '../support/program.ts'

export interface Keys {
  readonly accessKeyId: string
  readonly secretAccessKey: string
}
export const ROOT: Keys = { accessKeyId: 'sweep-root', secretAccessKey: 'sweep-root-secret' }
export const RELIST = 'bucket check --check-objects --fix'
const START_MS_MAX = 120_000

export class Server {
  readonly dir: string
  readonly #program: string
  readonly #signal: AbortSignal | undefined
  /** Variables for the server and for every command. */
  env: NodeJS.ProcessEnv = {}
  /** A command that replaces itself with the server, such as nsenter. */
  launcher: readonly string[] = []
  /** The standard error of the last start. */
  errors = ''
  #child: ReturnType<typeof spawn> | undefined
  #endpoint = ''

  /** @param signal kills the server, and makes later starts fail. */
  constructor(program: string, dir: string, signal?: AbortSignal) {
    this.#signal = signal
    signal?.addEventListener('abort', () => this.#child?.kill('SIGKILL'))
    this.#program = program
    this.dir = dir
  }
  get isRunning(): boolean {
    return this.#child?.exitCode === null && this.#child.signalCode === null
  }

  /** @returns false if the server exits, or does not become ready. */
  async start({ mayNeedRelisting = false } = {}): Promise<boolean> {
    this.#signal?.throwIfAborted()
    const variables = { MINIO_ROOT_USER: ROOT.accessKeyId, MINIO_ROOT_PASSWORD: ROOT.secretAccessKey, MINIO_BROWSER: 'off' }
    const [command, ...args] = [...this.launcher, process.execPath, this.#program, 'server', this.dir, '--address', '127.0.0.1:0', '--json']
    const child = spawn(command as string, args, { env: { ...process.env, ...variables, ...this.env } })
    this.#child = child
    this.errors = ''
    child.stderr.on('data', (text) => (this.errors += text))
    const signal = AbortSignal.timeout(START_MS_MAX)
    const [line] = await Promise.race([once(createInterface(child.stdout), 'line', { signal }), once(child, 'close').then(() => [])]).catch(
      () => [],
    )
    if (line !== undefined) this.#endpoint = (JSON.parse(line) as { API: string }).API
    const listed = line === undefined ? undefined : await this.s3('GET', '/')
    if (listed?.status === 200) return true
    // After a loss of records, the server refuses listings and names the command that rebuilds them.
    if (mayNeedRelisting && listed?.status === 503 && listed.body.includes(RELIST)) return true
    await this.stop('SIGKILL')
    return false
  }
  async stop(signal: NodeJS.Signals): Promise<void> {
    this.#child?.kill(signal)
    if (this.#child) await exited(this.#child)
  }

  whilePaused(work: () => void): void {
    this.#child?.kill('SIGSTOP')
    try {
      work()
    } finally {
      this.#child?.kill('SIGCONT')
    }
  }

  command(...words: string[]): Promise<RunResult> {
    return run(process.execPath, [this.#program, ...words], { env: { ...this.env, SEPIOLA_DIR: this.dir } })
  }

  /** Whether the OSD has lent no blocks of this kind since its start. An earlier release has no such counters, and passes. */
  async hasLentNo(kind: 'staged_bytes' | 'leased_bytes'): Promise<boolean> {
    return (JSON.parse((await this.command('tell', 'osd.0', 'perf', 'dump')).stdout) as OsdPerfDump).loans?.[kind] === 0
  }

  /** @param path with its query in canonical form. */
  s3(method: string, path: string, body: Buffer | string = '', keys = ROOT, headers: Record<string, string> = {}): Promise<Reply> {
    return sendS3({ ...keys, endpoint: this.#endpoint, region: 'us-east-1' }, method, path, body, { headers })
  }
}
