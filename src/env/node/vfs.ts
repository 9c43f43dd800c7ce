// A mount point of node:vfs whose calls may wait.
//
// node:vfs (26.10) takes a path below the mount point to the mount's object, from every reference to node:fs that a program holds. But it serves
// several asynchronous calls (open, opendir, statfs, watch, chmod, utimes, streams) by a provider's synchronous methods, which no client of a
// network has. So the mount's own `promises` and streams are replaced, and so are the functions of node:fs/promises, for paths below it.
import { createRequire, syncBuiltinESMExports } from 'node:module'
import { join, resolve, sep } from 'node:path'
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

/** @returns what puts the functions back. One that somebody has wrapped since stays, and passes everything on. */
function divert(module: Record<string, Call>, { promises, claims }: VfsCalls): () => void {
  let isOn = true
  const diverted = Object.entries(promises).flatMap(([name, ours]) => {
    const before = module[name]
    if (!before) return []
    module[name] = Object.defineProperty((...args) => (isOn && claims(name, args) ? ours : before)(...args), 'name', { value: name })
    return [{ name, before, now: module[name] }]
  })
  syncBuiltinESMExports()
  return () => {
    isOn = false
    for (const { name, before, now } of diverted) if (module[name] === now) module[name] = before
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
  const programs = createRequire(import.meta.url)('node:fs/promises')
  let putBack: (() => void) | undefined
  return {
    path: point,
    programs,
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
      putBack = divert(programs, calls)
    },
    unmount() {
      putBack?.()
      vfs.unmount()
    },
  }
}
