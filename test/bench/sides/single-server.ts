// An S3 server that is one program, on loopback and in a temporary folder.
import { type ChildProcess, execFileSync } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { closeSync, existsSync, mkdtempSync, openSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { delimiter, join } from 'node:path'
import { unusedPort } from '../../support/ports.ts'
import { exited, root, run, type S3Keys, spawn } from '../../support/program.ts'
import { processTree, sleep } from '../cpu.ts'
import { UsageError } from '../usage-error.ts'
import { putProbe } from '../works/s3-requests.ts'
import { installCertificate } from './certificates.ts'
import { stopLater } from './cleanup.ts'
import { isSepiola, type Server, type Setup, type SideName } from './side.ts'

export const HOST = '127.0.0.1'
const START_MS_MAX = 60_000
const POLL_MS = 20

/** Looks in .tmp/clients/PACKAGE, and then on PATH. */
export function findProgram(condaPackage: string, name: string): string {
  const folders = [join(root, '.tmp/clients', condaPackage, 'bin'), ...(process.env['PATH']?.split(delimiter) ?? [])]
  const found = folders.map((folder) => join(folder, name)).find(existsSync)
  if (found === undefined) throw new UsageError(`${name} is not installed: run .ci/install-clients --bench, or put it on PATH`)
  return found
}

/** The first match of the pattern in what the program prints. */
export const versionOf = (program: string, argument: string, pattern: RegExp): string =>
  pattern.exec(execFileSync(program, [argument], { encoding: 'utf8', stdio: ['ignore', 'pipe', 'ignore'] }))?.[0] ?? '(unknown version)'

export class SingleServer implements Server {
  readonly name: SideName
  readonly dir = mkdtempSync(join(tmpdir(), 'sepiola-bench-'))
  /** The user's variables and home could name proxies, or stores on other hosts. */
  readonly env: NodeJS.ProcessEnv = { PATH: process.env['PATH'], HOME: this.dir }
  readonly address: string
  readonly s3: S3Keys
  readonly pids = new Map<string, number>()
  readonly end = stopLater(() => this.#end())
  /** Files that the server creates outside its folder. */
  readonly strayFiles: string[] = []
  #child: ChildProcess | undefined

  private constructor(name: SideName, port: number, { hasTls }: Setup) {
    this.name = name
    this.address = `${HOST}:${port}`
    // Garage accepts only keys of this form.
    const keys = { accessKeyId: `GK${randomBytes(12).toString('hex')}`, secretAccessKey: randomBytes(32).toString('hex') }
    this.s3 = { endpoint: `${hasTls ? 'https' : 'http'}://${this.address}`, region: 'us-east-1', ...keys }
    if (hasTls) installCertificate(this.dir)
  }

  /** `launch` calls `spawn`. Returns when the server has stored an object. */
  static async start(name: SideName, launch: (server: SingleServer) => Promise<void> | void, setup: Setup = {}): Promise<SingleServer> {
    const server = new SingleServer(name, await unusedPort(), setup)
    try {
      await launch(server)
      await server.retry(() => putProbe(server.s3))
    } catch (error) {
      await server.end()
      throw error
    }
    for (const pid of processTree([server.pid])) server.pids.set(`server.${pid}`, pid)
    return server
  }

  get pid(): number {
    return this.#child?.pid as number
  }

  get log(): string {
    return readFileSync(join(this.dir, 'log'), 'utf8')
  }

  spawn(program: string, args: readonly string[], env: NodeJS.ProcessEnv = {}): void {
    const log = openSync(join(this.dir, 'log'), 'w')
    this.#child = spawn(program, args, { cwd: this.dir, env: { ...this.env, ...env }, stdio: ['ignore', log, log] })
    closeSync(log)
  }

  /** Runs an administration command or a client in the server's folder, and expects success. @returns standard output. */
  async admin(program: string, args: readonly string[], input?: string, env: NodeJS.ProcessEnv = {}): Promise<string> {
    const unset = Object.fromEntries(Object.keys(process.env).map((name) => [name, undefined]))
    const { code, stdout, stderr } = await run(program, args, { cwd: this.dir, env: { ...unset, ...this.env, ...env }, input })
    if (code !== 0) throw new Error(`${program} ${args.join(' ')} failed with ${code}: ${stderr || stdout}`)
    return stdout
  }

  /** Repeats an action that fails while the server is starting. */
  async retry<T>(action: () => Promise<T>): Promise<T> {
    for (const began = performance.now(); ; await sleep(POLL_MS)) {
      try {
        return await action()
      } catch (cause) {
        if (this.#isRunning && performance.now() - began < START_MS_MAX) continue
        const state = this.#isRunning ? `is not serving (${cause})` : `has exited with ${this.#child?.signalCode ?? this.#child?.exitCode}`
        throw new Error(`${this.name} ${state}: ${this.log.slice(-2000)}`)
      }
    }
  }

  /**
   * Only Sepiola is paused, because it discards its optimised code if it idles through the turns of the peers. An idle peer costs almost
   * nothing, and SeaweedFS gives up its volumes after missed heartbeats.
   */
  async pause(): Promise<void> {
    if (isSepiola(this.name)) this.#child?.kill('SIGSTOP')
  }
  async resume(): Promise<void> {
    if (!isSepiola(this.name)) return
    this.#child?.kill('SIGCONT')
    await this.retry(async () => {
      const { status } = await fetch(`${this.s3.endpoint}/minio/health/cluster`)
      if (status !== 200) throw new Error(`its health check returns ${status}`)
      await putProbe(this.s3)
    })
  }

  get #isRunning(): boolean {
    return this.#child?.exitCode === null && this.#child.signalCode === null
  }

  async #end(): Promise<void> {
    if (this.#child && this.#isRunning) {
      for (const pid of processTree([this.pid]).toReversed()) process.kill(pid, 'SIGKILL')
      await exited(this.#child)
    }
    for (const path of [this.dir, ...this.strayFiles]) rmSync(path, { recursive: true, force: true })
  }
}
