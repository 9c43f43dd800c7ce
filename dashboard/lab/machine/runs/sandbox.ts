// Sandbox: an interactive cluster with monitors, OSDs on memory stores, one service, two clients and an administrator. It runs indefinitely.

import { SimCluster, split } from '../../../../cluster/simulation/sim-cluster.ts'
import { execute } from '../../../../src/base/commands/ask.ts'
import { type LabAction, type LabShape, labClients } from '../../../../src/lab-contract/types.ts'
import type { Rados } from '../../../../src/librados/mod.ts'
import type { OperationStart } from '../watch/operations.ts'
import { TICK_MS, type Watcher } from '../watch/watcher.ts'
import { poolService } from './services/pool.ts'
import type { Service, ServiceClient } from './services/types.ts'
import { actionText, outcomeText } from './texts.ts'
import type { Simulation } from './types.ts'

export const ADMIN = 'client.admin'
const COMMIT_MS = 3
const BOOT_MS_MAX = 60_000
/** Moves all data in a single round after a split, instead of many small rounds. */
const OPTIONS = { target_max_misplaced_ratio: 1 }

export interface Setup extends LabShape {
  readonly options?: Readonly<Record<string, number>>
  /** Loads the service before the run starts, because loading takes real time. Default: RADOS objects in one pool. */
  service?(): Promise<Service>
}

export class Sandbox implements Simulation {
  isReady = false
  readonly #cluster: SimCluster
  readonly #service: Service
  #admin!: Rados
  readonly #clients = new Map<string, ServiceClient>()
  #osds: number
  #pgs: number
  #watcher!: Watcher

  constructor(seed: number, { mons, osds, pgs, size, options }: Setup, service = poolService) {
    const all = { ...OPTIONS, osd_pool_default_size: size, ...options }
    this.#service = service
    this.#cluster = new SimCluster({ seed, mons, osds, mdss: service.needsMds ? 1 : 0, store: 'memory', commitMs: COMMIT_MS, options: all })
    this.#osds = osds
    this.#pgs = pgs
  }

  async run(watch: (cluster: SimCluster) => Watcher): Promise<never> {
    const cluster = this.#cluster
    const { world } = cluster
    this.#watcher = watch(cluster)
    await cluster.mkfs()
    cluster.startAll()
    // A metadata server stays on standby until the service has created its file system.
    if (!this.#service.needsMds) await this.#settle()
    await world.run(this.#connect(), BOOT_MS_MAX)
    await this.#settle()
    this.isReady = true
    this.#watcher.addEvent({ kind: 'process', text: { en: 'The cluster is ready', zh: '集群已就绪' } })
    for (;;) await world.run(TICK_MS)
  }
  async #settle(): Promise<void> {
    const { world } = this.#cluster
    while (this.#cluster.unconverged) {
      if (world.nowMs > BOOT_MS_MAX) throw new Error(`the cluster did not finish booting: ${this.#cluster.unconverged}`)
      await world.run(TICK_MS)
    }
  }
  async #connect(): Promise<void> {
    const admin = await this.#cluster.connect(ADMIN)
    this.#admin = admin
    this.#watcher.clients.set(ADMIN, admin)
    await this.#service.create(admin, this.#pgs)
    for (const name of labClients) {
      const rados = await this.#cluster.connect(name)
      this.#watcher.clients.set(name, rados)
      this.#clients.set(name, await this.#service.open(rados))
    }
  }

  act(action: LabAction): void {
    const cluster = this.#cluster
    this.#watcher.addEvent({ kind: 'action', text: actionText(action) })
    switch (action.kind) {
      case 'write':
      case 'read':
        this.#operate(action)
        break
      case 'kill':
      case 'start':
        cluster[action.kind](action.daemon)
        break
      case 'pause':
      case 'resume':
        cluster.world[action.kind](action.daemon)
        break
      case 'partition':
        cluster.world.partition(action.groups)
        break
      case 'heal':
        cluster.world.heal()
        break
      case 'out':
      case 'in': {
        const [prefix, { id }] = [`osd ${action.kind}`, split(action.daemon)]
        this.#administer(`${prefix} ${id}`, this.#command({ prefix, ids: [id] }))
        break
      }
      case 'add-osd': {
        const id = this.#osds++
        const adding = cluster.addOsd(id, (keyring) => this.#command({ prefix: 'auth import' }, keyring))
        this.#administer(`auth import osd.${id}`, adding)
        break
      }
      case 'split': {
        this.#pgs *= 2
        const setting = this.#command({ prefix: 'osd pool set', pool: this.#service.pool, var: 'pg_num', val: String(this.#pgs) })
        this.#administer(`osd pool set ${this.#service.pool} pg_num ${this.#pgs}`, setting)
      }
    }
  }

  #operate(action: LabAction & { kind: 'write' | 'read' }): void {
    const { kind, client, object } = action
    const storage = this.#clients.get(client) as ServiceClient
    const pg = storage.pgOf?.(object)
    const value = action.kind === 'write' ? action.value : undefined
    const work = value === undefined ? storage.read(object) : storage.write(object, value)
    void this.#follow({ client, kind, object, pg, value }, work)
  }
  async #command(args: Record<string, unknown>, input?: Uint8Array): Promise<void> {
    await execute(this.#admin, args, { input, explain: ({ outs }) => new Error(outs) })
  }
  #administer(words: string, work: Promise<void>): void {
    void this.#follow({ client: ADMIN, kind: 'command', object: words, pg: undefined, value: undefined }, work)
  }
  async #follow(begun: OperationStart, work: Promise<unknown>): Promise<void> {
    const { operations } = this.#watcher
    const operation = operations.begin(begun)
    const result = await work.then(
      (value) => (typeof value === 'string' ? { value } : {}),
      (error: Error) => ({ error: 'code' in error ? String(error.code) : error.message }),
    )
    this.#watcher.addEvent({ kind: 'operation', node: begun.client, pg: begun.pg, text: outcomeText(operations.end(operation, result)) })
  }
}
