// One interface to a mount of libcephfs and to a mount of Sepiola's own client. A failed call throws an error with a `code`.
import { createHash } from 'node:crypto'
import { constants } from 'node:fs'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { type FileHandle, FileSystem } from '../../src/cephfs/mod.ts'
import { Rados } from '../../src/librados/mod.ts'
import { CephPrograms, PYTHON } from './ceph-programs.ts'
import { exited, root, spawn, type UpCluster } from './program.ts'

export interface FileCalls {
  /** Creates the file if it is opened for writing. */
  open(path: string, writes: boolean): Promise<number>
  close(fd: number): Promise<unknown>
  /** Writes `length` copies of one byte. */
  write(fd: number, offset: number, length: number, byte: number): Promise<unknown>
  /** The `digestOf` the first `length` bytes. */
  digest(fd: number, length: number): Promise<string>
  truncate(fd: number, size: number): Promise<unknown>
  sync(fd: number): Promise<unknown>
  stat(path: string): Promise<{ size: number; mode: number; links: number }>
  list(path: string): Promise<string[]>
  mkdir(path: string): Promise<unknown>
  rmdir(path: string): Promise<unknown>
  rename(from: string, to: string): Promise<unknown>
  link(from: string, to: string): Promise<unknown>
  unlink(path: string): Promise<unknown>
  chmod(path: string, mode: number): Promise<unknown>
  setxattr(path: string, name: string, value: string): Promise<unknown>
  getxattr(path: string, name: string): Promise<string>
}
export interface FileActor extends AsyncDisposable {
  readonly name: string
  readonly calls: FileCalls
}

export const digestOf = (data: Uint8Array): string => createHash('sha1').update(data).digest('hex')

/** `configure` sets an option of the mounted client. */
export function libcephfsActor(cluster: Pick<UpCluster, 'dir' | 'endWith'>, name: string) {
  const env = { ...process.env, ...new CephPrograms(cluster.dir).env }
  const child = spawn(PYTHON, [join(root, 'test/clients/programs/cephfs-agent.py')], { env })
  cluster.endWith(child)
  let said = ''
  child.stderr.on('data', (chunk) => {
    said = `${said}${chunk}`.slice(-8000)
  })
  child.stdin.on('error', () => {})
  const lines = createInterface(child.stdout)[Symbol.asyncIterator]()
  async function call(...words: unknown[]): Promise<unknown> {
    child.stdin.write(`${JSON.stringify(words)}\n`)
    const line = await lines.next()
    if (line.done) throw new Error(`${name} has exited: ${said}`)
    const { value, code } = JSON.parse(line.value) as { value?: unknown; code?: string }
    if (code) throw Object.assign(new Error(`${words.join(' ')} failed with ${code}`), { code })
    return value
  }
  return {
    name,
    calls: new Proxy({} as FileCalls, { get: (_, method) => call.bind(undefined, method) }),
    configure: (option: string, value: string | number) => call('configure', option, String(value)),
    async [Symbol.asyncDispose]() {
      child.stdin.end()
      if ((await exited(child)) !== 0) throw new Error(`${name} did not unmount cleanly: ${said}`)
    },
  }
}

export async function sepiolaActor(dir: string): Promise<FileActor> {
  const rados = await Rados.connect({ dir })
  const fs = await FileSystem.mount(rados)
  const handles: FileHandle[] = []
  const calls: FileCalls = {
    open: async (path, writes) => handles.push(await fs.open(path, writes ? constants.O_RDWR | constants.O_CREAT : 'r', 0o644)) - 1,
    close: (fd) => handles[fd]!.close(),
    write: (fd, offset, length, byte) => handles[fd]!.write(Buffer.alloc(length, byte), 0, length, offset),
    async digest(fd, length) {
      const buffer = Buffer.alloc(length)
      return digestOf(buffer.subarray(0, (await handles[fd]!.read(buffer, 0, length, 0)).bytesRead))
    },
    truncate: (fd, size) => handles[fd]!.truncate(size),
    sync: (fd) => handles[fd]!.sync(),
    stat: (path) => fs.stat(path).then(({ size, mode, nlink }) => ({ size, mode: mode & 0o777, links: nlink })),
    list: (path) => fs.readdir(path),
    mkdir: (path) => fs.mkdir(path),
    rmdir: (path) => fs.rmdir(path),
    rename: (from, to) => fs.rename(from, to),
    link: (from, to) => fs.link(from, to),
    unlink: (path) => fs.unlink(path),
    chmod: (path, mode) => fs.chmod(path, mode),
    setxattr: (path, name, value) => fs.setxattr(path, name, value),
    getxattr: async (path, name) => String(Buffer.from(await fs.getxattr(path, name))),
  }
  return {
    name: 'sepiola',
    calls,
    async [Symbol.asyncDispose]() {
      await fs.unmount()
      await rados.close()
    },
  }
}
