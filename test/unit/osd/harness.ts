// Several OSDs in one process on virtual time: real daemons over memory stores that survive crashes, a messenger and a monitor that are fakes,
// and librados' own objecter as the client.
import { type MessageBody, type MessageName, OpCode, type pb } from '../../../proto/mod.ts'
import { type EntityName, Options, type PgId, pgIdString, unionOf, utf8 } from '../../../src/base/mod.ts'
import type { Env } from '../../../src/env/mod.ts'
import { SimWorld } from '../../../src/env/sim/mod.ts'
import { NativeOsds } from '../../../src/librados/native/osds.ts'
import { Objecter } from '../../../src/librados/objecter/objecter.ts'
import type { PoolClient } from '../../../src/librados/pool/ioctx.ts'
import { RadosPoolIoCtx } from '../../../src/librados/pool/rados-ioctx.ts'
import type { CommandResult } from '../../../src/librados/types.ts'
import type { OSDMap } from '../../../src/maps/mod.ts'
import type { Dispatcher } from '../../../src/msg/types.ts'
import { servedAs } from '../../../src/osd/core/map-view.ts'
import { initializeStore, type MonLink, OsdDaemon } from '../../../src/osd/mod.ts'
import type { Pg } from '../../../src/osd/pg/pg.ts'
import { MemoryDisk, MemoryStore } from '../../../src/store/mod.ts'
import { FakeMon, type Follower, FSID, POOL } from './fake-mon.ts'
import { type Endpoint, FakeNetwork } from './fake-network.ts'

export { POOL }
/** The first PG of the pool; all there is of a pool of one PG. */
export const PG: PgId = { pool: POOL, seed: 0 }
export const CID = pgIdString(PG)

export const text = (bytes: Uint8Array): string => Buffer.from(bytes).toString()
/** 'ok', or the error's code. */
export const codeOf = (run: Promise<unknown>): Promise<string> =>
  run.then(
    () => 'ok',
    (error: { code?: string }) => error.code ?? String(error),
  )

export interface RunningOsd {
  readonly id: number
  readonly daemon: OsdDaemon
  readonly env: Env
  readonly store: MemoryStore
  readonly endpoint: Endpoint
  /** What MonClient does when it has found a monitor again. */
  readonly reconnect: () => void
}

export class TestCluster {
  readonly world: SimWorld
  readonly network: FakeNetwork
  readonly mon: FakeMon
  readonly disks: MemoryDisk[]
  readonly running = new Map<number, RunningOsd>()
  readonly options: Record<string, unknown>
  readonly fatal: Error[] = []
  #lives = 0
  clients = 0

  constructor(seed: number, osds = 3, options: Record<string, unknown> = {}) {
    this.world = new SimWorld({ seed })
    this.network = new FakeNetwork(this.world)
    this.mon = new FakeMon(this.world, osds)
    this.disks = Array.from({ length: osds }, () => new MemoryDisk())
    this.options = options
  }

  async startAll(): Promise<void> {
    for (let id = 0; id < this.disks.length; id++) await this.start(id)
  }
  async start(id: number): Promise<RunningOsd> {
    const process = `osd.${id}`
    this.mon.cut.delete(process)
    this.network.forget(process)
    const env = this.world.process(process)
    const store = new MemoryStore({ env, disk: this.disks[id] as MemoryDisk, commitDelayMs: 0.5 })
    const identity = { id, fsid: FSID, uuid: `uuid-${id}` }
    if ((await store.getMeta('whoami')) === undefined) await this.world.run(initializeStore(store, identity))
    const daemon = new OsdDaemon({
      env,
      store,
      identity,
      options: new Options(this.options),
      log: env.log,
      crushLocation: { host: `h${id}` },
      onFatal: (error) => this.fatal.push(error),
    })
    const addr = { host: '127.0.0.1', port: 7000 + id, nonce: ++this.#lives }
    const endpoint: Endpoint = { name: process as EntityName, addr, dispatcher: daemon, alive: true }
    await this.world.run(daemon.load())
    this.network.join(endpoint)
    const follower: Follower = {
      name: process,
      next: 1,
      deliver: (maps) => daemon.onOsdMaps(maps as MessageBody<'OsdMaps'>),
      alive: () => endpoint.alive,
    }
    let following = false
    const kept = new Map<string, [MessageName, object]>()
    const link: MonLink = {
      subscribe: (what, start) => {
        if (what !== 'osdmap') return
        follower.next = start
        if (following) this.mon.poke(follower)
        else this.mon.follow(follower)
        following = true
      },
      send: (type, body, options) => {
        if (!endpoint.alive) return
        if (options?.keep) kept.set(options.keep, [type, body])
        this.mon.handle(process, type, body)
      },
      forget: (slot) => kept.delete(slot),
      getVersion: async () => ({ version: this.mon.map.epoch, oldest: this.mon.oldest }),
    }
    daemon.start(this.network.messenger(endpoint), link, addr)
    const reconnect = (): void => {
      this.mon.poke(follower)
      for (const [type, body] of kept.values()) this.mon.handle(process, type, body)
    }
    const osd = { id, daemon, env, store, endpoint, reconnect }
    this.running.set(id, osd)
    return osd
  }
  /** An OSD that is down gets an empty disk. */
  wipe(id: number): void {
    if (this.running.has(id)) throw new Error(`osd.${id} runs`)
    this.disks[id] = new MemoryDisk()
  }
  /** kill -9: what was not durable is gone. */
  kill(id: number): void {
    const osd = this.running.get(id)
    if (!osd) return
    osd.endpoint.alive = false
    this.mon.cut.delete(`osd.${id}`)
    this.network.forget(`osd.${id}`)
    osd.daemon.halt()
    this.world.kill(`osd.${id}`)
    ;(this.disks[id] as MemoryDisk).crash()
    this.running.delete(id)
  }
  async stop(id: number): Promise<void> {
    const osd = this.running.get(id) as RunningOsd
    await this.world.run(osd.daemon.stop())
    await this.world.run(osd.store.close())
    osd.endpoint.alive = false
    this.world.kill(`osd.${id}`, { powerLoss: false })
    this.running.delete(id)
  }
  osd(id: number): OsdDaemon {
    return (this.running.get(id) as RunningOsd).daemon
  }
  /** SIGSTOP as far as others can tell. */
  pause(id: number): void {
    this.world.pause(`osd.${id}`)
    this.network.paused.add(`osd.${id}`)
    this.mon.cut.add(`osd.${id}`)
  }
  resume(id: number): void {
    this.mon.cut.delete(`osd.${id}`)
    this.world.resume(`osd.${id}`)
    this.network.resume(`osd.${id}`)
    this.running.get(id)?.reconnect()
  }

  client(name = 'client.test', caps = 'allow *'): TestClient {
    return new TestClient(this, name, caps)
  }
  /** The OSD hears nothing of the monitor nor of other OSDs, nor they of it; clients reach it. */
  isolate(id: number): void {
    const name = `osd.${id}`
    this.mon.cut.add(name)
    this.network.drop = (from, to) => from.startsWith('osd') && to.startsWith('osd') && (from === name || to === name)
  }
  heal(): void {
    this.network.drop = () => false
    for (const [id, osd] of this.running) {
      if (this.world.paused(`osd.${id}`)) continue
      this.mon.cut.delete(`osd.${id}`)
      osd.reconnect()
    }
  }

  /** The PG, or its shard, where it is served. */
  primaryOf(pg: PgId): Pg | undefined {
    const osd = this.mon.map.pgToUpActing(pg).actingPrimary
    const served = servedAs(this.mon.map, pg, osd)
    return served && this.running.get(osd)?.daemon.pgs.get(pgIdString(served))
  }
  /** The OSDs that serve a PG, its primary first; by shard in an erasure-coded pool. */
  acting(pg: PgId = PG): number[] {
    return [...this.mon.map.pgToUpActing(pg).acting]
  }
  stateOf(pg: PgId): string {
    const found = this.primaryOf(pg)
    return found ? found.recovery.states().join('+') : 'unknown'
  }
  get allClean(): boolean {
    for (const pool of this.mon.map.pools.values()) {
      for (const pg of this.mon.map.pgsOfPool(pool.id)) if (this.stateOf(pg) !== 'active+clean') return false
    }
    return true
  }
  async waitClean(maxMs = 60_000): Promise<void> {
    try {
      await this.world.run(() => this.fatal.length > 0 || (this.mon.map.pools.size > 0 && this.allClean), maxMs)
    } catch (error) {
      throw new Error(`not clean (seed ${this.world.seed}): ${this.describe()}`, { cause: error })
    }
    if (this.fatal.length > 0) throw this.fatal[0]
  }
  describe(): string {
    const lines = [`epoch ${this.mon.map.epoch}`]
    for (const [id, { daemon }] of this.running) {
      const { epoch, state, pgs } = daemon.dump()
      lines.push(`osd.${id} epoch ${epoch} ${state}`)
      for (const pg of pgs) lines.push(`  ${pg.pgid} ${pg.state} up ${pg.up} acting ${pg.acting} missing ${pg.missing} log ${pg.log}`)
    }
    return lines.join('\n')
  }

  /** Every copy of every PG, byte for byte: an empty list when they agree. */
  async differences(): Promise<string[]> {
    const found: string[] = []
    for (const pool of this.mon.map.pools.values()) {
      for (const pg of this.mon.map.pgsOfPool(pool.id)) {
        const cid = pgIdString(pg)
        const copies: { osd: number; text: string }[] = []
        for (const id of this.mon.map.pgToUpActing(pg).acting) {
          const { store } = this.running.get(id) as RunningOsd
          copies.push({ osd: id, text: await this.world.run(describeCollection(store, cid)) })
        }
        const first = copies[0]
        for (const copy of copies)
          if (copy.text !== first?.text) found.push(`${cid}: osd.${first?.osd} ${first?.text}\n osd.${copy.osd} ${copy.text}`)
      }
    }
    return found
  }
}

interface Shape {
  readonly seed?: number
  readonly osds?: number
  readonly options?: Record<string, unknown>
  readonly pgNum?: number
  /** Of an erasure-coded pool. */
  readonly code?: readonly [k: number, m: number] | undefined
  /** What else its pool has. */
  readonly pool?: Partial<pb.PoolInfo.$Properties>
}
/** Running OSDs with one pool, which is clean. */
export async function cleanCluster({ seed = 7, osds, options, pgNum = 1, code, pool }: Shape = {}): Promise<TestCluster> {
  const cluster = new TestCluster(seed, osds ?? (code ? code[0] + code[1] : 3), options)
  await cluster.startAll()
  const fields = { pgNum, pgpNum: pgNum, ...pool }
  if (code) cluster.mon.createErasurePool(code[0], code[1], fields)
  else cluster.mon.createPool(fields)
  await cluster.waitClean()
  return cluster
}

async function describeCollection(store: MemoryStore, cid: string): Promise<string> {
  const lines: string[] = []
  const { objects } = await store.listObjects(cid, { max: 100_000 })
  for (const oid of objects) {
    if (oid.name === '') continue
    const stat = await store.stat(cid, oid)
    const data = await store.read(cid, oid, 0, stat?.size ?? 0)
    const attrs = [...(await store.getAttrs(cid, oid))].map(([k, v]) => `${k}=${Buffer.from(v).toString('hex')}`).sort()
    const omap = (await store.omapRange(cid, oid, { max: 10_000 })).pairs.map(([k, v]) => `${k}:${Buffer.from(v).toString('hex')}`)
    lines.push(`${oid.namespace}/${oid.name}@${oid.snap} ${Buffer.from(data).toString('base64')} ${attrs.join()} ${omap.join()}`)
  }
  return lines.join('\n')
}

export class TestClient {
  readonly cluster: TestCluster
  readonly objecter: Objecter
  readonly endpoint: Endpoint
  /** It stays with the map that it has. */
  frozen = false

  readonly env: Env
  constructor(cluster: TestCluster, name: string, caps: string) {
    this.cluster = cluster
    const nonce = 1000 + ++cluster.clients
    const env = cluster.world.process(`${name}/${nonce}`)
    this.env = env
    const dispatcher: Dispatcher = {
      onMessage: (session, message) => osds.onMessage(session, message),
      onReset: (session) => osds.onReset(session),
    }
    this.endpoint = {
      name: name as EntityName,
      addr: { host: '127.0.0.1', port: 9000 + cluster.clients, nonce },
      dispatcher,
      alive: true,
      caps,
    }
    const osds = new NativeOsds({ client: name, incarnation: nonce }, () => cluster.network.messenger(this.endpoint))
    this.objecter = new Objecter({
      env,
      osds,
      options: new Options(),
      incarnation: nonce,
      wantMap: () => {},
    })
    let map: OSDMap | undefined
    cluster.mon.follow({
      name,
      next: 0,
      alive: () => true,
      deliver: () => {
        if (this.frozen) return
        map = cluster.mon.map
        this.objecter.useMap(map)
      },
    })
  }

  /** The pool through librados' own calls; snapshots are the fake monitor's. */
  ioctx(): RadosPoolIoCtx {
    const { mon, world } = this.cluster
    const newestMap = () => new Promise<void>((resolve) => world.scheduler.after(50, undefined, 'world', () => resolve()))
    const monCommand = async (args: Readonly<Record<string, unknown>>): Promise<CommandResult> => {
      const json = (value: object): CommandResult => ({ rc: 0, outs: '', out: utf8(JSON.stringify(value)) })
      const name = String(args['snap'])
      if (args['prefix'] === 'osd pool mksnap') return json({ snapid: mon.makePoolSnap(name), created: true })
      if (args['prefix'] === 'osd pool rmsnap') return json({ removed: mon.removePoolSnap(name) })
      let snapid = Number(args['snapid'] ?? 0)
      if (snapid > 0) mon.editSnaps(({ removedSnaps }) => ({ removedSnaps: [...unionOf(removedSnaps, [snapid, 1])] }))
      else mon.editSnaps(({ snapSeq }) => ({ snapSeq: (snapid = snapSeq + 1) }))
      return { rc: 0, outs: '', out: utf8(JSON.stringify({ snapid })) }
    }
    const client = { monCommand, newestMap, env: this.env } as unknown as PoolClient
    return new RadosPoolIoCtx(client, this.objecter, new Options(), { id: POOL, name: 'data' }, '')
  }
  /** One operation on an object of the pool. */
  async op(name: string, ops: (Partial<pb.Op> & { code: number })[], data: Uint8Array[] = [], timeoutMs = 0) {
    return this.objecter.submit({
      target: { pool: POOL, name, namespace: '', snap: 0 },
      snapContext: { seq: 0, snaps: [] },
      ops,
      data,
      flags: 0,
      timeoutMs,
    })
  }
  async write(name: string, text: string, timeoutMs = 0): Promise<number> {
    const data = utf8(text)
    const { result } = await this.op(name, [{ code: OpCode.writeFull, dataLen: data.length }], [data], timeoutMs)
    return result
  }
  async read(name: string, timeoutMs = 0): Promise<string | number> {
    const { result, data } = await this.op(name, [{ code: OpCode.read }], [], timeoutMs)
    return result < 0 ? result : Buffer.from(data[0] as Uint8Array).toString()
  }
}
