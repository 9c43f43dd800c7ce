// A simulated cluster in which a call can be stalled at any of its waits. The client's link is cut after a given number of deliveries.
import { SimCluster } from '../../../cluster/simulation/sim-cluster.ts'
import type { SimWorld } from '../../../src/env/sim/mod.ts'
import type { Protocol, Rados, RadosIoCtx } from '../../../src/librados/mod.ts'

export const CLIENT = 'client.caller'
export const OTHER = 'client.other'

export interface Limit {
  readonly signal?: AbortSignal
  readonly timeoutMs?: number
}
/** One call, with what it needs already prepared. */
interface Scene {
  call(limit: Limit): Promise<unknown>
  /** Begins after the call has failed, while the stall continues. */
  next?(): Promise<unknown>
  /** Runs after the stall has ended, and after everything that the call left behind has had time to finish. */
  check?(): Promise<unknown>
}
export interface Row {
  prepare(stage: Stage, name: string): Promise<Scene>
  /** The limits that end the call with an error. Default: both. */
  readonly limits?: readonly (keyof Limit)[]
  /** How an abort ends the call. Default: with the signal's reason. */
  readonly abortsWith?: 'AbortError' | 'its end'
  /** Whether the call polls for ever, so that only its first waits differ. */
  readonly isEndless?: boolean
  /** Whether the call needs Sepiola's own protocol. */
  readonly isNative?: boolean
}
/** The key is the call's name, optionally followed by a comma and its circumstances. */
export type Rows = Readonly<Record<string, Row>>

export class Stage {
  readonly cluster = new SimCluster({
    seed: 1,
    mons: 1,
    osds: 1,
    mdss: 1,
    store: 'memory',
    commitMs: 0.1,
    options: { osd_pool_default_size: 1 },
  })
  readonly world: SimWorld = this.cluster.world
  readonly protocol: Protocol
  rados!: Rados
  io!: RadosIoCtx
  /** A second client, which is never stalled. */
  other!: Rados
  otherIo!: RadosIoCtx
  #deliveriesLeft = Number.POSITIVE_INFINITY

  private constructor(protocol: Protocol) {
    this.protocol = protocol
    const { network } = this.world
    network.config = { ...network.config, fragmentChance: 0, tailChance: 0 }
    network.tap = (_, to) => ({ sent() {}, ended() {}, arrived: () => to === CLIENT && --this.#deliveriesLeft === 0 && this.#cut() })
  }

  static async start(protocol: Protocol): Promise<Stage> {
    const stage = new Stage(protocol)
    const { cluster, world } = stage
    await cluster.mkfs()
    cluster.startAll()
    await world.run(() => cluster.osds.get(0)?.state === 'active')
    await world.run(stage.#open())
    await world.run(() => cluster.unconverged === undefined)
    return stage
  }
  async #open(): Promise<void> {
    this.other = await this.cluster.connect(OTHER, undefined, { protocol: this.protocol })
    await this.other.createPool('data', { pgNum: 1 })
    await this.other.monCommand({ prefix: 'fs volume create', name: 'cephfs' })
    this.otherIo = await this.other.openPool('data')
    this.rados = await this.cluster.connect(CLIENT, undefined, { protocol: this.protocol })
    this.io = await this.rados.openPool('data')
  }

  get isStalled(): boolean {
    return this.#deliveriesLeft <= 0
  }
  /** Lets this many deliveries reach the client. Then it holds all data in both directions until `resume`. */
  stallAfter(deliveries: number): void {
    this.#deliveriesLeft = deliveries
    if (deliveries === 0) this.#cut()
  }
  resume(): void {
    this.#deliveriesLeft = Number.POSITIVE_INFINITY
    this.world.heal()
  }
  #cut(): void {
    this.world.partition([[CLIENT], [...this.cluster.daemons, OTHER]])
  }
}

export async function drain(items: AsyncIterable<unknown>): Promise<void> {
  for await (const _ of items);
}
export async function* streamOf<T>(items: readonly T[]): AsyncGenerator<T> {
  yield* items
}
/** A source that never delivers more than these items. */
export async function* stalledAfter<T>(items: readonly T[]): AsyncGenerator<T> {
  yield* items
  await new Promise(() => {})
}
export const filled = (text: string, bytes = 8): Buffer => Buffer.alloc(bytes, text)
export const textOf = (bytes: Uint8Array): string => Buffer.from(bytes).toString()
