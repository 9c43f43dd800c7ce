// Sends commands through one long-lived process of Ceph's librados. Each start of the `ceph` program would cost half a second of CPU.
import { type ChildProcess, spawn } from 'node:child_process'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { exited } from '../program.ts'

export interface CephCommand {
  readonly prefix: string
  readonly [argument: string]: unknown
}

export class AdminClient {
  readonly #child: ChildProcess
  readonly #replies: AsyncIterator<string>
  #errors = ''

  constructor(python: string, conf: string, env: NodeJS.ProcessEnv) {
    const child = spawn(python, [join(import.meta.dirname, 'admin.py'), conf], { env })
    child.stderr.on('data', (text) => (this.#errors += text))
    // `send` reports the exit of the process.
    child.stdin.on('error', () => {})
    this.#child = child
    this.#replies = createInterface({ input: child.stdout })[Symbol.asyncIterator]()
  }

  async send<T>(target: string, command: CephCommand): Promise<T> {
    this.#child.stdin?.write(`${JSON.stringify([target, command])}\n`)
    const reply = await this.#replies.next()
    if (reply.done) throw new Error(`Ceph's librados has exited: ${this.#errors}`)
    const [code, out, status] = JSON.parse(reply.value) as [number, string, string]
    if (code !== 0) throw new Error(`${JSON.stringify(command)} failed on ${target} with ${code}: ${status}`)
    return (/^\s*[[{]/.test(out) ? JSON.parse(out) : out) as T
  }

  async stop(): Promise<void> {
    this.#child.kill('SIGKILL')
    await exited(this.#child)
  }
}
