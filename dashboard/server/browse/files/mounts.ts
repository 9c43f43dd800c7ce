// The dashboard's mount of the file system: made at the first request, shared, and let go when idle.
//
// - It has a connection of its own: evicting a session fences its connection, which must not be the whole dashboard's.
// - One that was evicted, or has a call that got no answer, serves no new request and ends with its last. So nothing piles up.
// - It is let go only when a metadata server answers: the next one would make all clients wait for a session that has left unheard.
import { clearTimeout, setTimeout } from 'node:timers'
import { currentFsMap, FileSystem } from '../../../../src/cephfs/mod.ts'
import type { Rados } from '../../../../src/librados/mod.ts'
import type { ClusterHost } from '../../host.ts'
import { HttpError } from '../../http/route.ts'
import { READ_MS, withTimeout } from '../../timeouts.ts'

const IDLE_MS = 5000
const INODES_MAX = 4096
export const TIMEOUT_MESSAGE = 'the file system does not answer: no metadata server is active, or some of its PGs are not'

type Host = Pick<ClusterHost, 'connect' | 'signal' | 'onStop'>
interface MountedFileSystem {
  readonly rados: Rados
  readonly fs: FileSystem
}
interface Mount {
  readonly ready: Promise<MountedFileSystem>
  users: number
  idle?: NodeJS.Timeout
}

async function mountOn(host: Host, signal: AbortSignal): Promise<MountedFileSystem> {
  const rados = await host.connect()
  try {
    if ((await currentFsMap(rados)).filesystems.length === 0) throw new HttpError(404, 'this cluster has no file system')
    return { rados, fs: await FileSystem.mount(rados, { maxInodes: INODES_MAX, signal }) }
  } catch (error) {
    await rados.close()
    throw error
  }
}

export class Mounts {
  readonly #host: Host
  readonly #all = new Set<Mount>()
  #current: Mount | undefined

  constructor(host: Host) {
    this.#host = host
    host.onStop(() => Promise.all([...this.#all].map((mount) => this.#end(mount))))
  }

  async use<T>(work: (fs: FileSystem) => Promise<T>): Promise<T> {
    const host = this.#host
    const mount = (this.#current ??= { ready: withTimeout(READ_MS, TIMEOUT_MESSAGE, host.signal, (wait) => mountOn(host, wait)), users: 0 })
    this.#all.add(mount)
    clearTimeout(mount.idle)
    mount.users++
    let fs: FileSystem | undefined
    try {
      fs = (await mount.ready).fs
      return await work(fs)
    } catch (error) {
      const { code, status } = error as { code?: string; status?: number }
      if (!fs || status === 504 || code === 'ESHUTDOWN' || code === 'EIO') this.#retire(mount)
      throw fs && code === 'ESHUTDOWN' ? new HttpError(503, "the metadata server has evicted the dashboard's session: try again") : error
    } finally {
      if (--mount.users === 0) mount.idle = setTimeout(() => this.#endWhenMdsResponds(mount), mount === this.#current ? IDLE_MS : 0).unref()
    }
  }

  #retire(mount: Mount): void {
    if (mount === this.#current) this.#current = undefined
  }

  async #endWhenMdsResponds(mount: Mount): Promise<void> {
    this.#retire(mount)
    // No cache answers this call. It fails where there is no session to end.
    await mount.ready.then(({ fs }) => fs.statfs('/')).catch(() => {})
    await this.#end(mount)
  }

  /** Failures lose nothing: what was acknowledged is durable, and each request has been told its own. */
  async #end(mount: Mount): Promise<void> {
    this.#retire(mount)
    clearTimeout(mount.idle)
    const mounted = await mount.ready.catch(() => undefined)
    await mounted?.fs.unmount().catch(() => {})
    await mounted?.rados.close()
    this.#all.delete(mount)
  }
}
