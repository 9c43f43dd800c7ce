// The daemon processes of a private Ceph. A daemon that exits without being killed has crashed, and its log explains why.
import { type ChildProcess, spawn } from 'node:child_process'
import { closeSync, openSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { exited } from '../program.ts'

export class CephProcesses {
  readonly #dir: string
  readonly #env: NodeJS.ProcessEnv
  readonly #commands = new Map<string, readonly string[]>()
  readonly #running = new Map<string, ChildProcess>()

  constructor(dir: string, env: NodeJS.ProcessEnv) {
    this.#dir = dir
    this.#env = env
  }

  /** Without a command, it repeats the daemon's last one. */
  start(name: string, command = this.#commands.get(name)): void {
    if (!command) throw new Error(`there is no daemon ${name}`)
    if (this.#running.has(name)) throw new Error(`${name} is already running`)
    this.#commands.set(name, command)
    const log = openSync(this.#logFile(name), 'a')
    // The kernel kills the daemon if the test process dies first.
    const args = ['--pdeathsig', 'KILL', ...command, '-d', '-n', name]
    this.#running.set(name, spawn('setpriv', args, { env: this.#env, cwd: this.#dir, stdio: ['ignore', log, log] }))
    closeSync(log)
  }

  child(name: string): ChildProcess {
    const child = this.#running.get(name)
    if (!child) throw new Error(`${name} is not running`)
    return child
  }

  async kill(name: string): Promise<void> {
    const child = this.child(name)
    this.#running.delete(name)
    child.kill('SIGKILL')
    await exited(child)
  }

  async killAll(): Promise<void> {
    await Promise.all([...this.#running.keys()].map((name) => this.kill(name)))
  }

  log(name: string): string {
    return readFileSync(this.#logFile(name), 'utf8')
  }

  assertNoCrash(): void {
    for (const [name, { exitCode, signalCode }] of this.#running) {
      const log = this.log(name)
      // A daemon prints its last events for a while before it exits.
      const failure = log.search(/FAILED ceph_assert|ceph_abort_msg|\*\*\* Caught signal/)
      if (failure < 0 && exitCode === null && signalCode === null) continue
      const excerpt = failure < 0 ? log.slice(-2000) : log.slice(Math.max(0, failure - 500), failure + 2000)
      throw new Error(`${name} has crashed (${signalCode ?? exitCode ?? 'exiting'}):\n${excerpt}`)
    }
  }

  #logFile(name: string): string {
    return join(this.#dir, `${name}.log`)
  }
}
