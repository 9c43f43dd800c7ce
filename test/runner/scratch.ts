// A temporary folder for a run that may be interrupted. An interrupted test cannot clean up, so the folder identifies what it has left.
import { spawnSync } from 'node:child_process'
import { chmodSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { rethrowUnless } from '../../src/base/expected-errors.ts'

export class Scratch {
  /** The name is short, because the paths of Unix sockets are limited. */
  readonly #folder = mkdtempSync(join(tmpdir(), 's'))

  /** Makes the folder the TMPDIR of every process that this process starts from now on. */
  constructor() {
    // Some tests run as another user.
    chmodSync(this.#folder, 0o1777)
    process.env['TMPDIR'] = process.env['SEPIOLA_TEST_SCRATCH'] = this.#folder
  }

  /** Kills this process's descendants, including detached daemons. They are recognised by the variable that they inherited. */
  killProcesses(): void {
    for (const pid of readdirSync('/proc').filter((name) => /^\d+$/.test(name))) {
      try {
        const variables = readFileSync(`/proc/${pid}/environ`, 'latin1').split('\0')
        if (variables.includes(`SEPIOLA_TEST_SCRATCH=${this.#folder}`)) process.kill(Number(pid), 'SIGKILL')
      } catch (error) {
        // The process has exited, or belongs to another user.
        rethrowUnless(error, 'ENOENT', 'ESRCH', 'EACCES', 'EPERM')
      }
    }
  }

  #mounts(): string[] {
    const points = readFileSync('/proc/self/mounts', 'utf8').split('\n')
    return points.map((line) => line.split(' ')[1] ?? '').filter((point) => point.startsWith(`${this.#folder}/`))
  }

  remove(): void {
    this.killProcesses()
    for (const point of this.#mounts().reverse()) spawnSync('umount', ['--lazy', point], { stdio: 'inherit' })
    if (this.#mounts().length > 0) throw new Error(`${this.#folder} still contains mounts; unmount them and remove the folder`)
    rmSync(this.#folder, { recursive: true, force: true, maxRetries: 5 })
  }
}
