// FileSystem: a mounted CephFS in the shape of node:fs/promises. A program written for `fs.promises` takes it as its `fs`.

import type * as node from 'node:fs/promises'
import { checkOptions } from '../../base/mod.ts'
import type { Rados } from '../../librados/mod.ts'
import type { ClusterPort } from '../client/cluster-port.ts'
import { constants } from '../client/constants.ts'
import { Mount } from '../client/mount.ts'
import { portOf } from '../client/rados-port.ts'
import { validateInteger } from './args.ts'
import { FsCalls } from './calls.ts'
import { publicError } from './errors.ts'
import { absolutePath, pathText } from './paths.ts'

export interface MountOptions {
  /** The directory that becomes '/'. Default '/'. */
  root?: string
  /** Which file system; default the cluster's first. */
  fs?: string
  /** Who acts: permissions are those of this user, new files are theirs. Default 0, who may do everything. */
  uid?: number
  gid?: number
  /** Further groups. */
  gids?: readonly number[]
  /** Taken off the modes of new files and directories. Default 0o022. */
  umask?: number
  /** Inodes kept in memory at most, while no more are in use. */
  maxInodes?: number
  signal?: AbortSignal
}

type Calls = Pick<FsCalls, keyof FsCalls>
type Node = typeof node
/** The calls are properties that each FileSystem gets, as the functions of a module are. This names their types: Node's too, for who asks for those. */
const Base = Object as unknown as new () => Calls & Omit<Node, 'constants'>

type CallName = keyof FsCalls
type Call = (...args: unknown[]) => unknown
const CALL_NAMES = Object.getOwnPropertyNames(FsCalls.prototype).filter((name) => name !== 'constructor') as CallName[]

function defineCall(target: FileSystem, name: CallName, call: Call): void {
  Object.defineProperties(call, { name: { value: name }, length: { value: FsCalls.prototype[name].length } })
  Object.defineProperty(target, name, {
    value: call,
    writable: true,
    enumerable: target !== target.constructor.prototype,
    configurable: true,
  })
}

/**
 * The calls work taken off their object, and are its own properties: they can be replaced (`vi.spyOn`, `sinon.stub`), spread and wrapped in a Proxy.
 * What replaces one is what the program calls, never what another call uses.
 */
export class FileSystem extends Base implements AsyncDisposable {
  readonly constants = constants as typeof constants & Node['constants']

  readonly #calls: Record<CallName, Call>

  // The prototype has every call too, so that a program can replace one for all file systems.
  static {
    for (const name of CALL_NAMES) {
      defineCall(FileSystem.prototype, name, function (this: FileSystem, ...args) {
        return this.#calls[name](...args)
      })
    }
  }

  private constructor(calls: FsCalls) {
    super()
    this.#calls = calls as unknown as Record<CallName, Call>
    const shared = FileSystem.prototype as unknown as Record<CallName, Call>
    for (const name of CALL_NAMES) defineCall(this, name, (...args) => shared[name].apply(this, args))
  }

  /**
   * Mounts a file system of the cluster that `rados` is connected to.
   * @throws Error ENOENT (no such file system, or no such root), ENOTDIR, EACCES; AbortError. Waits for an MDS to become active.
   */
  static mount(rados: Rados, options: MountOptions = {}): Promise<FileSystem> {
    return FileSystem.mountOn(portOf(rados), options)
  }
  /** @internal Over any cluster. */
  static async mountOn(port: ClusterPort, options: MountOptions = {}): Promise<FileSystem> {
    const { root = '/', fs, uid = 0, gid = 0, gids = [], umask = 0o022, maxInodes, signal } = options
    for (const [name, value] of Object.entries({ uid, gid })) validateInteger(value, `options.${name}`, 0, 2 ** 32 - 2)
    validateInteger(umask, 'options.umask', 0, 0o777)
    checkOptions(options, {
      root: 'string',
      fs: 'string',
      uid: 'number',
      gid: 'number',
      gids: 'number[]',
      umask: 'number',
      maxInodes: 'number',
      signal: 'signal',
    })
    const mount = new Mount(port, { fs, credentials: { uid, gid, gids }, inodesMax: maxInodes })
    port.awaited?.begin()
    try {
      await mount.start(absolutePath(pathText(root, 'options.root')), signal)
    } catch (error) {
      await mount.leave().unmount(0)
      throw publicError(error, { syscall: 'mount', path: root })
    } finally {
      port.awaited?.end()
    }
    return new FileSystem(new FsCalls(mount, umask))
  }

  /** For programs that look for `fs.promises`. */
  get promises(): this {
    return this
  }
  [Symbol.asyncDispose](): Promise<void> {
    return this.unmount()
  }
}
