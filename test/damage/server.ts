// A server's folder under test: starts `sepiola server` on it, and runs commands and S3 requests against it.
import { once } from 'node:events'
import { request } from 'node:http'
import { createInterface } from 'node:readline'
import type { OsdPerfDump } from '../../src/base/mod.ts'
import { signedHeaders } from '../bench/s3-sign.ts'
import { exited, type RunResult, run, spawn } from '../support/program.ts'

export interface Keys {
  readonly accessKeyId: string
  readonly secretAccessKey: string
}
export const ROOT: Keys = { accessKeyId: 'sweep-root', secretAccessKey: 'sweep-root-secret' }
/** Longer than a server may take to answer 503. */
const ANSWER_MS_MAX = 60_000

export interface Reply {
  /** 0 if the connection failed or the body was cut off. */
  readonly status: number
  readonly headers: Readonly<Record<string, unknown>>
  /** The bytes that arrived. */
  readonly body: Buffer
}

export class Server {
  readonly dir: string
  readonly #program: string
  readonly #signal: AbortSignal | undefined
  /** Variables for the server and for every command. */
  env: NodeJS.ProcessEnv = {}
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
  async start(): Promise<boolean> {
    this.#signal?.throwIfAborted()
    const variables = { MINIO_ROOT_USER: ROOT.accessKeyId, MINIO_ROOT_PASSWORD: ROOT.secretAccessKey, MINIO_BROWSER: 'off' }
    const args = [this.#program, 'server', this.dir, '--address', '127.0.0.1:0', '--json']
    const child = spawn(process.execPath, args, { env: { ...process.env, ...variables, ...this.env } })
    this.#child = child
    this.errors = ''
    child.stderr.on('data', (text) => (this.errors += text))
    const signal = AbortSignal.timeout(2 * ANSWER_MS_MAX)
    const [line] = await Promise.race([once(createInterface(child.stdout), 'line', { signal }), once(child, 'close').then(() => [])]).catch(
      () => [],
    )
    if (line !== undefined) this.#endpoint = (JSON.parse(line) as { API: string }).API
    if (line !== undefined && (await this.s3('GET', '/')).status === 200) return true
    await this.stop('SIGKILL')
    return false
  }
  async stop(signal: NodeJS.Signals): Promise<void> {
    this.#child?.kill(signal)
    if (this.#child) await exited(this.#child)
  }

  command(...words: string[]): Promise<RunResult> {
    return run(process.execPath, [this.#program, ...words], { env: { ...this.env, SEPIOLA_DIR: this.dir } })
  }

  /** Whether the OSD has lent no blocks of this kind since its start. An earlier release has no such counters, and passes. */
  async hasLentNo(kind: 'staged_bytes' | 'leased_bytes'): Promise<boolean> {
    return (JSON.parse((await this.command('tell', 'osd.0', 'perf', 'dump')).stdout) as OsdPerfDump).loans?.[kind] === 0
  }

  /** @param path with its query in canonical form. */
  s3(method: string, path: string, body: Buffer | string = '', keys = ROOT): Promise<Reply> {
    const signed = signedHeaders({ ...keys, endpoint: this.#endpoint, region: 'us-east-1' }, method, path, new Date())
    const options = { method, headers: { ...signed, 'content-length': Buffer.byteLength(body) }, timeout: ANSWER_MS_MAX }
    return new Promise((resolve) => {
      const chunks: Buffer[] = []
      const sent = request(this.#endpoint + path, options, (response) => {
        response.on('data', (chunk) => chunks.push(chunk)).on('error', () => {})
        response.on('close', () =>
          resolve({ status: response.complete ? (response.statusCode ?? 0) : 0, headers: response.headers, body: Buffer.concat(chunks) }),
        )
      })
      sent.on('timeout', () => sent.destroy())
      sent.on('error', () => resolve({ status: 0, headers: {}, body: Buffer.concat(chunks) }))
      sent.end(body)
    })
  }
}
