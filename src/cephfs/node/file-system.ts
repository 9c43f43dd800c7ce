// FileSystem: a mounted CephFS with the interface of node:fs/promises. A program written for `fs.promises` can use it in place of that
// module.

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

/** The options of `FileSystem.mount`. */
export interface MountOptions {
  /** The directory to mount as '/'. Default '/'. */
  root?: string
  /** The name of the file system. Default: the cluster's first file system. */
  fs?: string
  /** The user id for permission checks and for the owner of new files. Default 0 (root), which bypasses file permissions. */
  uid?: number
  /** The group id for permission checks and for new files. Default 0. */
  gid?: number
  /** Supplementary group ids. Default: none. */
  gids?: readonly number[]
  /** The permission bits to clear on new files and directories. Default 0o022. */
  umask?: number
  /** The maximum number of cached inodes, unless more are in use. Default 16,384. */
  maxInodes?: number
  /** Aborts the mount, for example while it waits for a metadata server. */
  signal?: AbortSignal
}

type Calls = Pick<FsCalls, keyof FsCalls>
type Node = typeof node
/**
 * Each FileSystem receives the calls as own properties, like the exports of a module. This base class declares their types. It includes
 * Node's types so that a FileSystem is assignable to them.
 */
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
 * A mounted CephFS file system with the interface of node:fs/promises. Create it with `FileSystem.mount`.
 *
 * The methods are bound own properties, so they can be destructured, spread, wrapped in a Proxy or replaced (`vi.spyOn`, `sinon.stub`). A
 * replacement affects only the program's own calls, not the calls that other methods make internally.
 */
export class FileSystem extends Base implements AsyncDisposable {
  readonly constants = constants as typeof constants & Node['constants']

  readonly #calls: Record<CallName, Call>
  readonly #mount: Mount

  // The prototype also has every call, so that a program can replace a call for all file systems.
  static {
    for (const name of CALL_NAMES) {
      defineCall(FileSystem.prototype, name, function (this: FileSystem, ...args) {
        return this.#calls[name](...args)
      })
    }
  }

  private constructor(mount: Mount, umask: number) {
    super()
    this.#mount = mount
    this.#calls = new FsCalls(mount, umask) as unknown as Record<CallName, Call>
    const shared = FileSystem.prototype as unknown as Record<CallName, Call>
    for (const name of CALL_NAMES) defineCall(this, name, (...args) => shared[name].apply(this, args))
  }

  /**
   * Mounts a file system of the cluster that `rados` is connected to. Waits until a metadata server is active.
   * @throws Error ENOENT if the file system or `root` does not exist, ENOTDIR, or EACCES; AbortError.
   */
  static mount(rados: Rados, options: MountOptions = {}): Promise<FileSystem> {
    return FileSystem.mountOn(portOf(rados), options)
  }
  /** @internal Mounts through any ClusterPort. */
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
    return new FileSystem(mount, umask)
  }
  /** @internal */
  static mountOf(fs: FileSystem): Mount {
    return fs.#mount
  }

  /** Returns this object, for programs that use `fs.promises`. */
  get promises(): this {
    return this
  }
  [Symbol.asyncDispose](): Promise<void> {
    return this.unmount()
  }
}
