// The daemons of another storage system, which tests compare Sepiola with. They share a temporary folder and ignore the user's settings.
import { type ChildProcess, spawn } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { exited, run } from './program.ts'

export class Daemons {
  readonly dir = mkdtempSync(join(tmpdir(), 'sepiola-peer-'))
  readonly env: NodeJS.ProcessEnv
  readonly #children: ChildProcess[] = []

  constructor() {
    const unset = Object.keys(process.env).filter((name) => /^(MINIO|MC|AWS|CEPH)_|_proxy$/i.test(name))
    this.env = { ...process.env, ...Object.fromEntries(unset.map((name) => [name, undefined])), HOME: this.dir }
  }
  start(command: string, ...args: string[]): void {
    this.#children.push(spawn(command, args, { env: this.env, cwd: this.dir, stdio: 'ignore' }))
  }
  async run(command: string, ...args: string[]): Promise<string> {
    const { code, stdout, stderr } = await run(command, args, { env: this.env, cwd: this.dir })
    if (code !== 0) throw new Error(`${command} ${args.join(' ')} failed with ${code}: ${stderr || stdout}`)
    return stdout
  }
  async answers(url: string): Promise<void> {
    for (let attempt = 0; !(await fetch(url).catch(() => undefined))?.ok; attempt++) {
      if (attempt > 2000 || this.#children.some(({ exitCode }) => exitCode !== null)) throw new Error(`${url} does not answer`)
      await pause(50)
    }
  }
  async stop(): Promise<void> {
    for (const child of this.#children) child.kill('SIGKILL')
    await Promise.all(this.#children.map(exited))
    rmSync(this.dir, { recursive: true, force: true })
  }
}
