// A node:vfs mount point with asynchronous calls.
//
// node:vfs (26.10) routes paths below the mount point to the mount's object, from every reference to node:fs that a program holds. However,
// it serves several asynchronous calls (open, opendir, statfs, watch, chmod, utimes, streams) through a provider's synchronous methods,
// which a network client cannot offer. This module therefore replaces the mount's `promises` and streams, and the functions of
// node:fs/promises for paths below it.
import { createRequire, syncBuiltinESMExports } from 'node:module'
import { join, resolve, sep } from 'node:path'
import { callbackify } from 'node:util'
import { logUnless, processLog, SepiolaError } from '../../base/mod.ts'

export type Call = (...args: unknown[]) => unknown
export interface VfsCalls {
  /** The functions, by their names in node:fs/promises. */
  readonly promises: Readonly<Record<string, Call>>
  /** Whether the mount handles a call of node:fs/promises. */
  claims(name: string, args: readonly unknown[]): boolean
  readonly createReadStream: Call
  readonly createWriteStream: Call
  /** Returns the error for a synchronous call. */
  refusal(path: string): Error
}
export interface VfsPoint {
  readonly path: string
  /** node:fs/promises, as the program sees it. */
  readonly programs: typeof import('node:fs/promises')
  readonly absolute: (path: string) => string
  /** Converts a program's path to a path in the mounted file system. Returns undefined if it is not below the mount point. */
  inside(path: string): string | undefined
  outside(path: string): string
  serve(calls: VfsCalls): void
  unmount(): void
}

interface NodeVfs {
  create(provider: object): { mount?(): string; unmount(): void }
  readonly VirtualProvider: new () => object
}
const NEEDS =
  'this requires Node 26.10 or later, started with --experimental-vfs; otherwise pass a FileSystem to your code in place of node:fs'
const lacking = (what: string): SepiolaError => new SepiolaError('EOPNOTSUPP', `${what} (Node ${process.version}): ${NEEDS}`)

/** The callback functions that are not routed to the mount's `promises`, or are routed only by their first path. */
const NOT_ROUTED = ['cp', 'copyFile', 'rename', 'link', 'opendir', 'statfs']
const NO_FD = 2 ** 28

/**
 * While anything is mounted, fs.writev and fs.readv in Node 26.10 throw a TypeError for every descriptor, which also breaks streams to real
 * files.
 * @returns replacements based on fs.write and fs.read if this Node has the bug.
 */
function vectorCalls(fs: typeof import('node:fs')): Record<string, Call> {
  try {
    fs.writev(NO_FD, [new Uint8Array(1)], () => {})
    return {}
  } catch (error) {
    logUnless(error, processLog, 'fs.writev failed in an unknown way', 'TypeError')
  }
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

/**
 * @returns a function that restores the originals. A function that other code has wrapped since stays in place and passes calls through.
 */
function divert(module: object, calls: Readonly<Record<string, Call>>, claims: VfsCalls['claims']): () => void {
  const functions = module as Record<string, Call>
  let isOn = true
  const diverted = Object.entries(calls).flatMap(([name, ours]) => {
    const before = functions[name]
    if (!before) return []
    // A proxy preserves the function's name and the properties that util.promisify uses.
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

/** @throws SepiolaError EOPNOTSUPP if Node has no node:vfs. */
export function mountVfsPoint(): VfsPoint {
  const node = process.getBuiltinModule('node:vfs') as NodeVfs | undefined
  if (!node) throw lacking('node:vfs is not available')
  const vfs = node.create(new node.VirtualProvider())
  if (!vfs.mount) throw lacking('this version of node:vfs cannot mount')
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
      // A trailing slash requires a directory.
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
