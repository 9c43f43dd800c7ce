// A small real file system for tests that fill a disk. It is mounted in private mount and PID namespaces, so the machine never sees it and
// every process on it exits with the test.
import type { ChildProcess } from 'node:child_process'
import { closeSync, mkdirSync, mkdtempSync, openSync, rmSync, statfsSync, writeSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { end, hold } from './hosts.ts'
import { program, type RunResult, run } from './program.ts'

export type DiskKind = 'tmpfs' | 'ext4'

const SMALLEST_MIB = { tmpfs: 16, ext4: 16, xfs: 300 } as const
const isRoot = process.getuid?.() === 0
const UNSHARE = [...(isRoot ? [] : ['--user', '--map-root-user']), '--mount', '--pid', '--fork', '--kill-child', '--mount-proc']

function mountScript(kind: DiskKind | 'xfs', folder: string, mebibytes: number): string {
  if (kind === 'tmpfs') return `mount -t tmpfs -o size=${mebibytes}m tmpfs '${folder}/mnt'`
  // No blocks are reserved for root, which the test is.
  const mkfs = kind === 'xfs' ? 'mkfs.xfs -q' : 'mkfs.ext4 -q -m 0 -b 4096'
  return `truncate -s ${mebibytes}M '${folder}/image' && ${mkfs} '${folder}/image' && mount -o loop '${folder}/image' '${folder}/mnt'`
}
function makeFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'sepiola-disk-'))
  mkdirSync(join(folder, 'mnt'))
  return folder
}

/** Returns the reason why such a file system cannot be mounted here, or undefined if it can. */
export async function whyNoDisk(kind: DiskKind | 'xfs'): Promise<string | undefined> {
  const folder = makeFolder()
  const { code, stderr } = await run('unshare', [
    ...UNSHARE,
    'sh',
    '-c',
    `nsenter --version && ${mountScript(kind, folder, SMALLEST_MIB[kind])}`,
  ])
  rmSync(folder, { recursive: true })
  return code === 0 ? undefined : `${kind} cannot be mounted in a namespace: ${stderr.trim()}`
}

export class SmallDisk {
  readonly #folder: string
  readonly #holder: ChildProcess

  private constructor(folder: string, holder: ChildProcess) {
    this.#folder = folder
    this.#holder = holder
  }
  static async mount(kind: DiskKind, mebibytes: number): Promise<SmallDisk> {
    const folder = makeFolder()
    return new SmallDisk(folder, await hold(['unshare', ...UNSHARE], mountScript(kind, folder, mebibytes)))
  }

  /** A path on the disk for the programs that `sepiola` starts. */
  inside(name: string): string {
    return join(this.#folder, 'mnt', name)
  }
  /** The same path for this process. */
  outside(name: string): string {
    return `/proc/${this.#holder.pid}/root${this.inside(name)}`
  }
  get freeBytes(): number {
    const { bavail, bsize } = statfsSync(this.outside('.'))
    return bavail * bsize
  }

  sepiola(args: readonly string[]): Promise<RunResult> {
    return this.#run([process.execPath, program, ...args])
  }
  /** Runs a shell script in the disk's namespace and root folder, for example to mount more disks there. @returns its output. */
  async shell(script: string): Promise<string> {
    const { code, stdout, stderr } = await this.#run(['sh', '-ec', `cd "$0"; ${script}`, this.inside('.')])
    if (code !== 0) throw new Error(`'${script}' failed: ${stderr}`)
    return String(stdout)
  }
  /** Changes the size of a tmpfs, which takes its free space without using that much memory. */
  async resize(mebibytes: number): Promise<void> {
    const { code, stderr } = await this.#run(['mount', '-o', `remount,size=${mebibytes}m`, this.inside('.')])
    if (code !== 0) throw new Error(`the file system could not be resized: ${stderr}`)
  }
  #run(command: readonly string[]): Promise<RunResult> {
    const ns = `/proc/${this.#holder.pid}/ns`
    const user = isRoot ? [] : [`--user=${ns}/user`, '--preserve-credentials']
    return run('nsenter', [...user, `--mount=${ns}/mnt`, `--pid=${ns}/pid_for_children`, ...command])
  }

  /** Takes all free space, as another program would. */
  fill(): void {
    const fd = openSync(this.outside('filler'), 'a')
    try {
      for (const piece of [Buffer.alloc(1 << 20, 1), Buffer.alloc(4096, 1)]) {
        try {
          for (;;) writeSync(fd, piece)
        } catch (error) {
          if ((error as NodeJS.ErrnoException).code !== 'ENOSPC') throw error
        }
      }
    } finally {
      closeSync(fd)
    }
  }
  removeFiller(): void {
    rmSync(this.outside('filler'))
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await end(this.#holder)
    rmSync(this.#folder, { recursive: true })
  }
}
