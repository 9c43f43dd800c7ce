// The connections of a program to its cluster, as client.admin: the one for the cluster's own commands, and those that the program has asked for.
import { setTimeout as sleep } from 'node:timers/promises'
import { SepiolaError } from '../src/base/mod.ts'
import { clientCredentials } from '../src/datadir/identity.ts'
import { type AdminCommand, askMonitors } from '../src/datadir/keys.ts'
import type { ClusterLayout } from '../src/datadir/layout.ts'
import { clientTls } from '../src/datadir/tls.ts'
import type { Env } from '../src/env/mod.ts'
import { anchor, createNodeEnv } from '../src/env/node/mod.ts'
import { Rados, RadosError } from '../src/librados/mod.ts'
import type { MovableClock } from './clock/clock.ts'
import type { Lifeline } from './keep-alive.ts'
import type { ClusterStatus } from './startup/status.ts'

const FLUSH_MS_MAX = 15_000

interface ConnectionsHost {
  readonly dir: string
  layout(): ClusterLayout
  readonly signal?: AbortSignal | undefined
  readonly clock?: MovableClock | undefined
  /** Without it an open connection keeps the program alive. */
  readonly lifeline?: Lifeline | undefined
}

export class Connections {
  readonly #host: ConnectionsHost
  #admin: Promise<Rados> | undefined
  /** With the key that each goes by. */
  readonly #userConnections = new Map<Rados, Uint8Array>()

  constructor(host: ConnectionsHost) {
    this.#host = host
  }

  #key(): Uint8Array {
    return clientCredentials(this.#host.dir, this.#host.layout()).key
  }
  async #connect(onClock: (env: Env) => Env, signal?: AbortSignal): Promise<Rados> {
    const { dir, layout, lifeline } = this.#host
    const env = onClock(createNodeEnv({ tls: clientTls(dir, layout()), isBackground: lifeline?.isPermanent === false }))
    const connect = { monHosts: [...layout().monHosts], ...clientCredentials(dir, layout()), signal }
    return Rados.connect(connect, { env, anchor: lifeline ?? anchor })
  }

  async connect(): Promise<Rados> {
    // The sockets of a temporary cluster's connection do not keep the program alive while it waits for the monitors.
    anchor.hold()
    const rados = await this.#connect((env) => this.#host.clock?.lane(env, 'client') ?? env).finally(anchor.release)
    this.#host.lifeline?.touch()
    this.#open()
    this.#userConnections.set(rados, this.#key())
    return rados
  }
  #open(): Rados[] {
    for (const rados of this.#userConnections.keys()) if (rados.isClosed) this.#userConnections.delete(rados)
    return [...this.#userConnections.keys()]
  }

  /** Resolves with its output. @throws RadosError. */
  readonly command: AdminCommand = async (args, data) => {
    this.#admin ??= this.#connect((env) => env, this.#host.signal).catch((error) => {
      this.#admin = undefined // the next command tries again
      throw error
    })
    const { rc, outs, out } = await (await this.#admin).monCommand(args, data)
    if (rc < 0) throw RadosError.of(rc, `${String(args['prefix'])}: ${outs}`)
    return out
  }
  status(): Promise<ClusterStatus> {
    return askMonitors(this.command, { prefix: 'status' })
  }
  async closeAdmin(): Promise<void> {
    const admin = this.#admin
    this.#admin = undefined
    await admin?.then((rados) => rados.close()).catch(() => {})
  }

  async followMaps(): Promise<void> {
    // One may be closed meanwhile.
    await Promise.allSettled(this.#open().map((rados) => rados.waitForLatestOsdMap()))
  }
  /** Takes a state that has all which mounts and open images held back. @throws SepiolaError ETIMEDOUT. */
  async withCachesFlushed<T>(take: () => Promise<T>): Promise<T> {
    const caches = this.#open().flatMap((rados) => [...rados.caches])
    const over = new AbortController()
    const late = sleep(FLUSH_MS_MAX, undefined, { signal: over.signal }).then(() => {
      throw new SepiolaError('ETIMEDOUT', 'a mount or an open image has changes that the cluster does not take: do its daemons run?')
    })
    await Promise.race([Promise.all(caches.map((cache) => cache.flush())), late])
      .catch((error: unknown) => {
        for (const cache of caches) void cache.resume?.()
        throw error
      })
      .finally(() => over.abort())
    return take().finally(() => Promise.all(caches.map((cache) => cache.resume?.())))
  }
  dropCaches(): void {
    for (const { caches } of this.#open()) for (const cache of [...caches]) cache.drop()
  }
  /** The state of another cluster has brought its own. */
  useKey(): void {
    const key = this.#key()
    for (const rados of this.#open()) {
      if (Buffer.compare(key, this.#userConnections.get(rados) as Uint8Array) === 0) continue
      this.#userConnections.set(rados, key)
      rados.monClient.useSecret(key)
    }
  }
}
