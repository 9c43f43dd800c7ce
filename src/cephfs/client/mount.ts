// Mount: the client behind a FileSystem. When the cluster has been put back to a state, its session ends with all that was open, and the next call
// begins another.
import type { ClientCache } from '../../librados/mod.ts'
import { FsClient } from './client.ts'
import type { ClusterPort } from './cluster-port.ts'
import { isErrno } from './errors.ts'

type ClientOptions = ConstructorParameters<typeof FsClient>[1]

export class Mount implements ClientCache {
  readonly #port: ClusterPort
  readonly #options: ClientOptions
  #client: FsClient
  #root = '/'
  #isDropped = false
  #starting: Promise<void> | undefined

  constructor(port: ClusterPort, options: ClientOptions) {
    this.#port = port
    this.#options = options
    this.#client = new FsClient(port, options)
  }
  async start(root: string, signal?: AbortSignal): Promise<void> {
    this.#root = root
    await this.#client.start(root, signal)
    this.#port.caches?.add(this)
  }

  get client(): FsClient {
    if (this.#isDropped) this.#startAgain()
    return this.#client
  }
  /** Undefined, unless the client has yet to find its root. */
  get starting(): Promise<void> | undefined {
    if (this.#isDropped) this.#startAgain()
    return this.#starting
  }
  #startAgain(): void {
    this.#isDropped = false
    const client = new FsClient(this.#port, this.#options)
    this.#client = client
    this.#starting = client.start(this.#root).then(
      () => {
        if (this.#client === client) this.#starting = undefined
      },
      (error: unknown) => {
        // The root may be there by the next call.
        if (this.#client === client && this.#port.caches?.has(this)) {
          this.#isDropped = true
          void client.unmount(0)
        }
        throw error
      },
    )
    this.#starting.catch(() => {}) // calls report it
  }

  async flush(): Promise<void> {
    if (this.#isDropped || this.#starting) return
    await this.#client.flush().catch((error: unknown) => {
      if (!isErrno(error, 'ESHUTDOWN')) throw error
    })
  }
  drop(): void {
    this.#isDropped = true
    this.#client.session.abandon('the cluster has been reset or restored since this was opened')
  }

  /** No session follows this one. @returns the client that is to be unmounted. */
  leave(): FsClient {
    this.#port.caches?.delete(this)
    this.#isDropped = false
    return this.#client
  }
}
