// A client of Ceph's protocol that runs on an Env. It behaves like Ceph's librados and shares no protocol code with the daemons. Its
// methods have the names of those of Sepiola's own librados, so that a workload can use either client.
import type { Env } from '../../../src/env/mod.ts'
import { RadosError } from '../../../src/librados/mod.ts'
import type { Context, Settings } from './context.ts'
import { CephIoCtx } from './ioctx.ts'
import { MonClient } from './mon-client.ts'
import { Objecter } from './objecter/objecter.ts'
import { PoolOp, type PoolRequest } from './wire/mon-messages.ts'

export class CephRados {
  readonly context: Context
  readonly monitors: MonClient
  readonly objecter: Objecter

  constructor(env: Env, settings: Settings) {
    this.context = { ...settings, env, nonce: env.random.below(2 ** 32), host: undefined }
    this.monitors = new MonClient(this.context)
    this.objecter = new Objecter(this.context, this.monitors)
  }
  async connect(): Promise<this> {
    await this.monitors.start()
    await this.objecter.waitForMap(1)
    return this
  }
  async close(): Promise<void> {
    this.objecter.close()
    this.monitors.close()
  }
  get globalId(): number {
    return this.monitors.credentials.globalId
  }
  get addr(): string {
    return `${this.context.host}:0/${this.context.nonce}`
  }

  monCommand(args: object): ReturnType<MonClient['command']> {
    return this.monitors.command(args)
  }
  async waitForLatestMap(): Promise<void> {
    await this.objecter.waitForMap(await this.monitors.newestEpoch())
  }
  async blocklistAdd(addr: string, expire: number): Promise<void> {
    await this.#order({ prefix: 'osd blocklist', blocklistop: 'add', addr, expire })
    this.context.count('blocklisted')
    await this.waitForLatestMap()
  }

  listPools(): { id: number; name: string }[] {
    return [...this.objecter.map.poolNames].map(([id, name]) => ({ id, name }))
  }
  async openPool(name: string): Promise<CephIoCtx> {
    return new CephIoCtx(this, { pool: await this.#lookUp(name) })
  }
  /** Uses a command, because a PoolOp cannot specify the number of PGs and replicas. */
  createPool(pool: string, { pgNum, size }: { pgNum: number; size: number }): Promise<void> {
    return this.#order({ prefix: 'osd pool create', pool, pg_num: pgNum, size })
  }
  async deletePool(name: string): Promise<void> {
    await this.poolOp({ op: PoolOp.delete, pool: await this.#lookUp(name), name: 'delete' })
  }
  /** Resolves once the client has the map that contains the change. */
  async poolOp(request: PoolRequest): Promise<Buffer> {
    const { rc, epoch, data } = await this.monitors.poolOp(request)
    await this.objecter.waitForMap(epoch)
    if (rc < 0) throw RadosError.of(rc, `${JSON.stringify(request)} returned ${rc}`)
    return data
  }

  async #order(args: object): Promise<void> {
    const { rc, outs } = await this.monCommand(args)
    if (rc < 0) throw RadosError.of(rc, `${JSON.stringify(args)}: ${outs}`)
  }
  async #lookUp(name: string): Promise<number> {
    const known = (): number | undefined => this.listPools().find((pool) => pool.name === name)?.id
    if (known() === undefined) await this.waitForLatestMap()
    return known() ?? Promise.reject(new RadosError('ENOENT', `pool '${name}' does not exist`))
  }
}
