// A Linux guest under qemu's software emulation: this machine's kernel with an initramfs of busybox and the few modules that a
// virtio disk with ext4 needs. Its console is its input and output; its disks are whatever qemu opens.
import { execFileSync, spawn } from 'node:child_process'
import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { hasProgram, run } from './program.ts'

const MODULES = ['virtio_pci', 'virtio_blk', 'crc32c_generic', 'ext4']

export interface GuestParts {
  readonly kernel: string
  readonly modules: string
  readonly busybox: string
}

/** Finds the parts of a guest. If this machine lacks one, returns its description instead. */
export async function findGuestParts(): Promise<GuestParts | string> {
  if (process.arch !== 'x64') return 'an x86-64 machine'
  for (const name of ['qemu-system-x86_64', 'busybox', 'cpio']) if (!(await hasProgram(name))) return name
  const release = (existsSync('/boot') ? readdirSync('/boot') : [])
    .flatMap((file) => /^vmlinuz-(.+)$/.exec(file)?.[1] ?? [])
    .find((name) => existsSync(`/lib/modules/${name}/modules.dep`))
  if (release === undefined) return 'a kernel in /boot with its modules'
  const busybox = (await run('sh', ['-c', 'command -v busybox'])).stdout.trim()
  if ((await run('ldd', [busybox])).code === 0) return 'a busybox that needs no libraries'
  return { kernel: `/boot/vmlinuz-${release}`, modules: `/lib/modules/${release}`, busybox }
}

export interface InitrdOptions {
  /** Whether init waits for /dev/vda. */
  readonly hasDisk?: boolean
  /** More kernel modules to load. */
  readonly modules?: readonly string[]
  /** The paths of programs to copy into /bin. Their libraries are copied too. */
  readonly programs?: readonly string[]
  /** The contents of files, by their paths in the guest. */
  readonly files?: Readonly<Record<string, Uint8Array>>
}

function addFiles(tree: string, { programs = [], files = {} }: InitrdOptions): void {
  const add = (path: string, content: Uint8Array): void => {
    mkdirSync(dirname(join(tree, path)), { recursive: true })
    writeFileSync(join(tree, path), content, { mode: 0o755 })
  }
  for (const [path, content] of Object.entries(files)) add(path, content)
  for (const program of programs) add(join('bin', basename(program)), readFileSync(program))
  const words = programs.flatMap((program) => execFileSync('ldd', [program], { encoding: 'utf8' }).split(/\s/))
  for (const library of new Set(words.filter((word) => word.startsWith('/')))) add(library, readFileSync(library))
}

/** Builds DIR/initrd, whose init runs `script` (busybox sh). Kernel arguments NAME=VALUE become its variables. */
export function buildInitrd({ modules, busybox }: GuestParts, dir: string, script: string, options: InitrdOptions = {}): string {
  const tree = join(dir, 'initramfs')
  for (const folder of ['bin', 'dev', 'proc', 'sys', 'tmp', 'mnt', 'lib']) mkdirSync(join(tree, folder), { recursive: true })
  cpSync(busybox, join(tree, 'bin', 'busybox'), { dereference: true })
  addFiles(tree, options)
  const needs = new Map(
    readFileSync(join(modules, 'modules.dep'), 'utf8')
      .split('\n')
      .map((line) => line.split(':') as [string, string?])
      .map(([file, rest = '']) => [file, rest.trim().split(' ').filter(Boolean)]),
  )
  const ordered: string[] = []
  const add = (file: string): void => {
    for (const needed of [...(needs.get(file) ?? [])].reverse()) add(needed)
    if (!ordered.includes(file)) ordered.push(file)
  }
  for (const name of [...MODULES, ...(options.modules ?? [])]) {
    // A module without a file is built into the kernel.
    const file = [...needs.keys()].find((path) => basename(path).split('.')[0] === name)
    if (file) add(file)
  }
  const loads = ordered.map((file) => {
    const name = basename(file).replace(/\.(xz|zst|gz)$/, '')
    if (file.endsWith('.xz'))
      writeFileSync(join(tree, 'lib', name), execFileSync('xz', ['-dc', join(modules, file)], { maxBuffer: 64 << 20 }))
    else cpSync(join(modules, file), join(tree, 'lib', name))
    return `insmod /lib/${name}`
  })
  const init = [
    '#!/bin/busybox sh',
    '/bin/busybox --install -s /bin',
    'mount -t proc proc /proc',
    'mount -t sysfs sys /sys',
    'mount -t devtmpfs dev /dev',
    ...loads,
    options.hasDisk === false ? '' : 'while [ ! -b /dev/vda ]; do sleep 0.1; done',
    // The firmware can leave its last line unfinished, which would hide the script's first line.
    'echo',
    script,
    'poweroff -f',
    '',
  ]
  writeFileSync(join(tree, 'init'), init.join('\n'), { mode: 0o755 })
  const initrd = join(dir, 'initrd')
  execFileSync('sh', ['-c', `find . | cpio -o -H newc > ${JSON.stringify(initrd)}`], { cwd: tree, stdio: 'pipe' })
  return initrd
}

export class Guest {
  readonly child: ReturnType<typeof spawn>
  readonly #exited: Promise<void>
  #console = ''
  #over = false
  readonly #waiting: (() => void)[] = []

  constructor(
    parts: GuestParts,
    initrd: string,
    disks: readonly string[],
    args: readonly string[],
    { memoryMiB = 256, mayReboot = false, more = [] as readonly string[] } = {},
  ) {
    const append = ['console=ttyS0', 'quiet', 'panic=-1', 'nokaslr', 'mitigations=off', ...args].join(' ')
    const machine = [
      '-accel',
      'tcg',
      ...more,
      '-m',
      String(memoryMiB),
      '-nodefaults',
      '-nographic',
      ...(mayReboot ? [] : ['-no-reboot']),
      '-serial',
      'stdio',
    ]
    const drives = disks.flatMap((disk) => ['-drive', `file=${disk},format=raw,if=virtio,cache=writeback,discard=unmap`])
    this.child = spawn('qemu-system-x86_64', [...machine, '-kernel', parts.kernel, '-initrd', initrd, '-append', append, ...drives], {
      stdio: ['pipe', 'pipe', 'pipe'],
    })
    const heard = (chunk: Buffer): void => {
      this.#console += chunk.toString('latin1')
      this.#wake()
    }
    this.child.stdout?.on('data', heard)
    this.child.stderr?.on('data', heard)
    this.#exited = new Promise((resolve) =>
      this.child.once('close', () => {
        this.#over = true
        this.#wake()
        resolve()
      }),
    )
  }

  #wake(): void {
    for (const resolve of this.#waiting.splice(0)) resolve()
  }

  /** Types a line on the console. */
  type(line: string): void {
    if (!this.#over) this.child.stdin?.write(`${line}\n`)
  }
  get console(): string {
    return this.#console
  }
  /** Returns the complete console lines that begin with this word, without the word. */
  lines(word: string): string[] {
    const whole = this.#console.slice(0, this.#console.lastIndexOf('\n') + 1)
    return whole.split(/\r?\n/).flatMap((line) => (line.startsWith(`${word} `) ? [line.slice(word.length + 1)] : []))
  }
  /** Waits for `count` such lines. @throws Error with the console output if the guest exits first. */
  async waitFor(word: string, count: number): Promise<string[]> {
    for (;;) {
      const lines = this.lines(word)
      if (lines.length >= count) return lines
      if (this.#over) throw new Error(`the guest exited before printing ${count} lines of ${word}:\n${this.#console}`)
      await new Promise<void>((resolve) => this.#waiting.push(resolve))
    }
  }
  /** Cuts the guest's power. */
  async kill(): Promise<void> {
    this.child.kill('SIGKILL')
    await this.#exited
  }
  /** Resolves when the guest has powered itself off. */
  ended(): Promise<void> {
    return this.#exited
  }
}
