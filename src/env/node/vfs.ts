// A mount point of node:vfs whose calls may wait.
//
// node:vfs (26.10) takes a path below the mount point to the mount's object, from every reference to node:fs that a program holds. But it serves
// several asynchronous calls (open, opendir, statfs, watch, chmod, utimes, streams) by a provider's synchronous methods, which no client of a
// network has. So the mount's own `promises` and streams are replaced, and so are the functions of node:fs/promises, for paths below it.
import { createRequire, syncBuiltinESMExports } from 'node:module'
import { join, resolve, sep } from 'node:path'
import { callbackify } from 'node:util'
import { SepiolaError } from '../../base/mod.ts'

export type Call = (...args: unknown[]) => unknown
export interface VfsCalls {
  /** By the names of node:fs/promises. */
  readonly promises: Readonly<Record<string, Call>>
  /** Whether a call of node:fs/promises is the mount's. */
  claims(name: string, args: readonly unknown[]): boolean
  readonly createReadStream: Call
  readonly createWriteStream: Call
  /** The error of a call that cannot wait. */
  refusal(path: string): Error
}
export interface VfsPoint {
  readonly path: string
  /** node:fs/promises, as the program sees it. */
  readonly programs: typeof import('node:fs/promises')
  readonly absolute: (path: string) => string
  /** A path of the program as one of the mounted file system; undefined: it is not below the mount point. */
  inside(path: string): string | undefined
  outside(path: string): string
  serve(calls: VfsCalls): void
  unmount(): void
}

interface NodeVfs {
  create(provider: object): { mount?(): string; unmount(): void }
  readonly VirtualProvider: new () => object
}
const NEEDS = 'it needs Node 26.10 or later, started with --experimental-vfs; without that, hand a FileSystem to the code as its fs'
const lacking = (what: string): SepiolaError => new SepiolaError('EOPNOTSUPP', `${what} (Node ${process.version}): ${NEEDS}`)

/** Calls with a callback that do not reach the mount's `promises`, or only by their first path. */
const NOT_ROUTED = ['cp', 'copyFile', 'rename', 'link', 'opendir', 'statfs']
const NO_FD = 2 ** 28

/**
 * While anything is mounted, fs.writev and fs.readv of Node 26.10 throw a TypeError for every descriptor, and streams to real files with them.
 * @returns the same by fs.write and fs.read, on such a Node.
 */
function vectorCalls(fs: typeof import('node:fs')): Record<string, Call> {
  try {
    fs.writev(NO_FD, [new Uint8Array(1)], () => {})
    return {}
  } catch {}
  const by =
    (name: 'read' | 'write'): Call =>
    (fd, buffers, ...rest) => {
      const done = rest.pop() as Call
      const parts = (buffers as NodeJS.ArrayBufferView[]).map((view) => Buffer.from(view.buffer, view.byteOffset, view.byteLength))
      const whole = Buffer.concat(parts)
      const call = fs[name] as Call
      call(fd, whole, 0, whole.length, typeof rest[0] === 'number' ? rest[0] : null, (error: Error | null, bytes: number) => {
        if (name === 'read') parts.reduce((at, part) => at + whole.copy(part, 0, at, bytes), 0)
        done(error, bytes, buffers)
      })
    }
  return { readv: by('read'), writev: by('write') }
}

/** @returns what puts the functions back. One that somebody has wrapped since stays, and passes everything on. */
function divert(module: object, calls: Readonly<Record<string, Call>>, claims: VfsCalls['claims']): () => void {
  const functions = module as Record<string, Call>
  let isOn = true
  const diverted = Object.entries(calls).flatMap(([name, ours]) => {
    const before = functions[name]
    if (!before) return []
    // A proxy keeps its name, and what util.promisify looks for.
    functions[name] = new Proxy(before, { apply: (_, self, args) => Reflect.apply(isOn && claims(name, args) ? ours : before, self, args) })
    return [{ name, before, now: functions[name] }]
  })
  syncBuiltinESMExports()
  return () => {
    isOn = false
    for (const { name, before, now } of diverted) if (functions[name] === now) functions[name] = before
    syncBuiltinESMExports()
  }
}

/** @throws SepiolaError EOPNOTSUPP where Node has no node:vfs. */
export function mountVfsPoint(): VfsPoint {
  const node = process.getBuiltinModule('node:vfs') as NodeVfs | undefined
  if (!node) throw lacking('there is no node:vfs')
  const vfs = node.create(new node.VirtualProvider())
  if (!vfs.mount) throw lacking('this node:vfs cannot mount')
  const point = vfs.mount()
  const fs = createRequire(import.meta.url)('node:fs') as typeof import('node:fs')
  let putBack: (() => void)[] = []
  return {
    path: point,
    programs: fs.promises,
    absolute: (path) => resolve(path),
    inside(path) {
      const whole = resolve(path)
      if (whole !== point && !whole.startsWith(point + sep)) return undefined
      // A slash at the end asks for a directory.
      return whole === point ? '/' : whole.slice(point.length).replaceAll(sep, '/') + (path.endsWith(sep) ? '/' : '')
    },
    outside: (path) => (path === '/' ? point : join(point, path)),
    serve(calls) {
      const refuse = (path: unknown): never => {
        throw calls.refusal(String(path))
      }
      const cannotWait = Object.getOwnPropertyNames(Object.getPrototypeOf(vfs)).filter((name) => /Sync$|^watch|^openAsBlob$/.test(name))
      const { promises, createReadStream, createWriteStream } = calls
      const own = { ...Object.fromEntries(cannotWait.map((name) => [name, refuse])), promises, createReadStream, createWriteStream }
      for (const [name, value] of Object.entries(own)) Object.defineProperty(vfs, name, { value })
      const callbacks = Object.fromEntries(NOT_ROUTED.map((name) => [name, callbackify(promises[name] as () => Promise<unknown>) as Call]))
      putBack = [divert(fs.promises, promises, calls.claims), divert(fs, callbacks, calls.claims), divert(fs, vectorCalls(fs), () => true)]
    },
    unmount() {
      for (const one of putBack) one()
      vfs.unmount()
    },
  }
}
