// Runs Ceph's own programs against a cluster: the installed ones, and the newer ones that `.ci/install-ceph-test` unpacks.
import { join } from 'node:path'
import { hasProgram, type RunResult, root, run } from './program.ts'

/** Debian's Python, which has python3-rados and python3-rbd. */
export const PYTHON = '/usr/bin/python3'
/** The path of a program of Debian 13's ceph-test, or of its `rados` or `rbd`. */
export const unpacked = (name: string): string => join(root, '.tmp/clients/ceph-test/bin', name)

/** Whether a program is missing. It prints a notice in that case, because the tests are then skipped. */
export async function lacks(...programs: string[]): Promise<boolean> {
  for (const name of programs) {
    if (await hasProgram(name)) continue
    process.stderr.write(`tests with ${programs.join(', ')} are skipped: ${name} is missing\n`)
    return true
  }
  return false
}

/** Whether qemu has the rbd driver, which Debian ships in qemu-block-extra. It prints a notice if the driver is missing. */
export async function qemuHasRbd(): Promise<boolean> {
  const found = (await run('qemu-img', ['create', '-f', 'rbd', '-o', 'help'])).code === 0
  if (!found) process.stderr.write("tests with qemu's rbd driver are skipped: it is missing\n")
  return found
}

export class CephPrograms {
  readonly env: NodeJS.ProcessEnv

  /** `dir` is the cluster's data directory. */
  constructor(dir: string) {
    this.env = { CEPH_CONF: join(dir, 'ceph.conf'), CEPH_ARGS: undefined, CEPH_KEYRING: undefined }
  }

  run(command: string, args: readonly string[], options: Parameters<typeof run>[2] = {}): Promise<RunResult> {
    return run(command, args, { ...options, env: { ...this.env, ...options.env } })
  }
  /** Expects success. @returns standard output. */
  async ok(command: string, ...args: string[]): Promise<string> {
    const { code, stdout, stderr } = await this.run(command, args)
    if (code !== 0) throw new Error(`${command} ${args.join(' ')} failed with ${code}: ${stderr || stdout}`)
    return stdout
  }
  async json<T>(command: string, ...args: string[]): Promise<T> {
    return JSON.parse(await this.ok(command, ...args, '--format', 'json')) as T
  }
}
