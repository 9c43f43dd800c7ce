// The `poolsnaps` workload, on a pool with pool snapshots. Each client writes its own objects, creates and removes snapshots, copies
// between its objects on the server, and reads the objects of all clients at snapshots. A snapshot must show a version between the version that
// was current when the snapshot was requested and the last write that the client began before its map had the snapshot. All readers must see
// the same version.

import type { SimCluster } from '../../../cluster/simulation/sim-cluster.ts'
import { type LogSink, SimRandom } from '../../../src/env/sim/mod.ts'
import { isCode } from '../../../src/librados/mod.ts'
import { compareReplicas } from '../checks/invariants.ts'
import { admitCephClients, cephClientsOf, connectAnyProtocol } from '../clients/ceph-clients.ts'
import type { AnyIo } from '../clients/common-api.ts'
import type { Counts, RunOptions } from '../job.ts'
import { boot, CONVERGE_MS_MAX, clusterOf, FaultLanes, heal, makePool, planOf, runScenario, step, type Verdict } from '../scenario.ts'

const POOL = 'snapped'
const CLIENTS = 3
const OBJECTS = 3
const SNAPS_MAX = 5
const PAUSE_MS_MAX = 120

interface Version {
  readonly value: string | null
  /** Snapshots that the writer's map had when it began. */
  readonly known: ReadonlySet<number>
  readonly calledMs: number
  returnedMs: number
}
interface Snap {
  readonly id: number
  readonly name: string
  readonly calledMs: number
  removing: boolean
}
interface OwnObject {
  readonly oid: string
  readonly key: string
  /** Oldest first. The first version represents the object before it exists. */
  readonly versions: Version[]
  /** The value read at each snapshot once no write could change it any more. */
  readonly fixed: Map<number, string | null>
}

export interface PoolSnapsSeedResult extends Verdict {
  readonly operations: Counts
  readonly faultCounts: Counts
  readonly convergedAfterMs: number
}

export async function runPoolSnapsSeed(
  seed: number,
  { log, plain = false, ceph }: RunOptions & { log?: LogSink } = {},
): Promise<PoolSnapsSeedResult> {
  const random = new SimRandom(seed, 'plan')
  const plan = planOf(seed, random, { snapshots: true, coordination: false, changePgNum: false, plain })
  const cluster = clusterOf(seed, plan, log)
  if (ceph) admitCephClients(cluster, ceph)
  const run = new PoolSnapsRun(cluster, seed)
  const lanes = new FaultLanes(cluster, random)
  const { world } = cluster
  let convergedAfterMs = 0
  const scenario = async (): Promise<void> => {
    await cluster.mkfs()
    await boot(cluster, 'pool', (rados) => makePool(cluster, rados, POOL, plan))
    for (let n = 0; n < CLIENTS; n++) run.client(n)
    for (let n = 0; n < plan.faultLanes; n++) lanes.startRandom(plan.faults, plan.faultGapMsMax)
    const end = world.nowMs + plan.workloadMs
    await step(cluster, 'workload', () => world.nowMs >= end, plan.workloadMs + 1000)
    await lanes.end()
    heal(cluster)
    const healedAtMs = world.nowMs
    run.stopped = true
    await step(cluster, 'convergence', () => cluster.unconverged === undefined && run.running === 0, CONVERGE_MS_MAX)
    convergedAfterMs = world.nowMs - healedAtMs
    const rados = await world.run(cluster.connect('client.final'), 60_000)
    const io = await world.run(rados.openPool(POOL), 60_000)
    await world.run(run.checkAll(io), 120_000)
    await step(cluster, 'trimming', () => (rados.osdMap.poolByName(POOL)?.removedSnaps.length ?? 0) === 0, 60_000)
    await world.run(compareReplicas(cluster, run.removed), 60_000)
  }
  const verdict = await runScenario(seed, cluster, scenario, () => `faults ${plan.faults.join(' ')}\n${run.log.slice(-60).join('\n')}`)
  return { ...verdict, operations: { ...run.counts, ...cephClientsOf(cluster)?.counts }, faultCounts: lanes.counts, convergedAfterMs }
}

class PoolSnapsRun {
  readonly #cluster: SimCluster
  readonly #seed: number
  readonly #objects: OwnObject[] = []
  readonly #snaps: Snap[] = []
  readonly removed = new Set<number>()
  readonly log: string[] = []
  readonly counts: Record<string, number> = {}
  stopped = false
  running = 0
  #token = 0

  constructor(cluster: SimCluster, seed: number) {
    this.#cluster = cluster
    this.#seed = seed
  }
  get #nowMs(): number {
    return this.#cluster.world.nowMs
  }
  #note(what: string): void {
    this.log.push(`${this.#nowMs.toFixed(1)} ${what}`)
  }
  #count(what: string): void {
    this.counts[what] = (this.counts[what] ?? 0) + 1
  }

  client(n: number): void {
    this.running++
    const random = new SimRandom(this.#seed, `client ${n}`)
    const own = Array.from({ length: OBJECTS }, (_, i): OwnObject => {
      const nothing = { value: null, known: new Set<number>(), calledMs: 0, returnedMs: 0 }
      return { oid: `o${n}-${i}`, key: i === 2 ? `at-${n}` : '', versions: [nothing], fixed: new Map() }
    })
    this.#objects.push(...own)
    const life = async (): Promise<void> => {
      const rados = await connectAnyProtocol(this.#cluster, `client.owner${n}`)
      const io = await rados.openPool(POOL)
      while (!this.stopped) {
        await this.#step(io, own, random)
        await this.#cluster.world.sleep(random.float() * PAUSE_MS_MAX)
      }
      await rados.close()
      this.running--
    }
    life().catch((error) => this.#cluster.violation(`client.owner${n} failed: ${(error as Error).stack ?? error}`))
  }

  async #step(io: AnyIo, own: readonly OwnObject[], random: SimRandom): Promise<void> {
    const dice = random.float()
    if (dice < 0.06) await this.#makeSnap(io)
    else if (dice < 0.1) await this.#removeSnap(io, random)
    else if (dice < 0.4) await this.#readAt(io, random.pick(this.#objects), random)
    else await this.#change(io, random.pick(own), own, random)
  }

  async #makeSnap(io: AnyIo): Promise<void> {
    if (this.#snaps.filter(({ removing }) => !removing).length >= SNAPS_MAX) return
    const calledMs = this.#nowMs
    const name = `s${++this.#token}`
    try {
      const id = await io.snapCreate(name, { timeoutMs: 0 })
      this.#snaps.push({ id, name, calledMs, removing: false })
      this.#note(`created ${name} ${id}, requested at ${calledMs.toFixed(1)}`)
      this.#count('snapshots')
    } catch (error) {
      // The request was resent after a leader change. The snapshot exists, but the clients do not use it.
      if (!isCode(error, 'EEXIST', 'ETIMEDOUT')) throw error
    }
  }
  async #removeSnap(io: AnyIo, random: SimRandom): Promise<void> {
    const there = this.#snaps.filter(({ removing }) => !removing)
    if (there.length === 0) return
    const snap = random.pick(there)
    snap.removing = true
    this.removed.add(snap.id)
    this.#note(`removes ${snap.name}`)
    this.#count('removed')
    await io.snapRemove(snap.name, { timeoutMs: 0 }).catch((error) => {
      if (!isCode(error, 'ENOENT', 'ETIMEDOUT')) throw error
    })
  }

  #at(io: AnyIo, object: OwnObject): AnyIo {
    return object.key === '' ? io : io.withLocatorKey(object.key)
  }
  async #read(io: AnyIo, object: OwnObject, snap = 0): Promise<string | null> {
    try {
      return Buffer.from(await this.#at(io, object).withSnap(snap).read(object.oid, { timeoutMs: 0 })).toString()
    } catch (error) {
      if (isCode(error, 'ENOENT')) return null
      throw error
    }
  }
  /** Returns the values that an object may have at a snapshot, and whether the value can no longer change. */
  #allowed(object: OwnObject, snap: Snap): { values: Set<string | null>; isFixed: boolean } {
    const { versions } = object
    const low = versions.findLastIndex(({ returnedMs }) => returnedMs <= snap.calledMs)
    const high = Math.max(
      low,
      versions.findLastIndex(({ known }) => !known.has(snap.id)),
    )
    const isFixed = versions.some(({ known, returnedMs }) => known.has(snap.id) && returnedMs < this.#nowMs)
    return { values: new Set(versions.slice(low, high + 1).map(({ value }) => value)), isFixed }
  }
  async #readAt(io: AnyIo, object: OwnObject, random: SimRandom): Promise<void> {
    const there = this.#snaps.filter(({ removing }) => !removing)
    if (there.length > 0) await this.#check(io, object, random.pick(there))
  }
  async #check(io: AnyIo, object: OwnObject, snap: Snap): Promise<void> {
    const { isFixed } = this.#allowed(object, snap)
    const found = await this.#read(io, object, snap.id)
    if (snap.removing) return
    this.#count('readsAtSnapshots')
    const { values } = this.#allowed(object, snap)
    const fixed = object.fixed.get(snap.id)
    if (!values.has(found)) {
      this.#cluster.violation(`${object.oid} at ${snap.name} (${snap.id}) was ${found}, not one of ${[...values].join(' ')}`)
    } else if (fixed !== undefined && fixed !== found) {
      this.#cluster.violation(`${object.oid} at ${snap.name} was ${fixed}, and now is ${found}`)
    }
    if (isFixed) object.fixed.set(snap.id, found)
  }

  /** Makes one random change to an object. The object has a single writer, so the result is predictable. */
  async #change(io: AnyIo, object: OwnObject, own: readonly OwnObject[], random: SimRandom): Promise<void> {
    const { oid, versions } = object
    const now = (versions.at(-1) as Version).value
    const at = this.#at(io, object)
    const token = `<${this.#token++}>`
    const call = { timeoutMs: 0 }
    const kind = random.pick(['write', 'write', 'append', 'remove', 'copy', 'copy', 'rollback', 'guarded'])
    const known = new Set(io.snapList().map(({ id }) => id))
    const begin = (value: string | null): Version => {
      const version = { value, known, calledMs: this.#nowMs, returnedMs: Number.POSITIVE_INFINITY }
      versions.push(version)
      return version
    }
    this.#count(kind)
    const done = async (value: string | null, act: () => Promise<unknown>): Promise<void> => {
      const version = begin(value)
      await act()
      version.returnedMs = this.#nowMs
      this.#note(`${oid} ${kind} ${value}`)
    }
    const refusedWith = async (act: () => Promise<unknown>): Promise<string> => {
      try {
        await act()
        return 'nothing'
      } catch (error) {
        return isCode(error, 'ENOENT', 'ECANCELED') ? error.code : Promise.reject(error)
      }
    }
    if (kind === 'write')
      await done(token.repeat(1 + random.below(2000)), () => at.writeFull(oid, Buffer.from(versions.at(-1)?.value ?? ''), call))
    else if (kind === 'append')
      await done((now ?? '').slice(0, 5000) + token, () => at.writeFull(oid, Buffer.from((now ?? '').slice(0, 5000) + token), call))
    else if (kind === 'remove') {
      if (now !== null) await done(null, () => at.remove(oid, call))
    } else if (kind === 'copy') {
      const source = random.pick(own.filter((other) => other !== object))
      const value = (source.versions.at(-1) as Version).value
      if (value !== null) await done(value, () => at.copyFrom(oid, this.#at(io, source), source.oid, call))
      else {
        const refused = await refusedWith(() => at.copyFrom(oid, this.#at(io, source), source.oid, call))
        if (refused !== 'ENOENT')
          this.#cluster.violation(`copying the nonexistent ${source.oid} should fail with ENOENT, but failed with ${refused}`)
      }
    } else if (kind === 'rollback') await this.#rollBack(io, object, random, begin)
    else {
      const bytes = Buffer.from(token)
      const refused = await refusedWith(() => at.operate(oid, (op) => op.cmpExt(bytes, 0).writeFull(bytes), call))
      if (refused !== 'ECANCELED')
        this.#cluster.violation(`a write to ${oid} with a false guard should fail with ECANCELED, but failed with ${refused}`)
    }
    const found = await this.#read(io, object)
    const last = (versions.at(-1) as Version).value
    if (found !== last) this.#cluster.violation(`${oid} is ${found?.slice(0, 60)}, not ${last?.slice(0, 60)} after ${kind}`)
  }
  async #rollBack(io: AnyIo, object: OwnObject, random: SimRandom, begin: (value: string | null) => Version): Promise<void> {
    const there = this.#snaps.filter(({ id, removing }) => !removing && io.snapList().some((snap) => snap.id === id))
    if (there.length === 0) return
    const snap = random.pick(there)
    const { values } = this.#allowed(object, snap)
    // The resulting value is known only afterwards. Until then, another snapshot may show any of the candidates.
    const versions = [...values].map((value) => begin(value))
    try {
      await this.#at(io, object).rollback(object.oid, snap.id, { timeoutMs: 0 })
    } catch (error) {
      // Another client is removing the snapshot, so the rollback had no effect.
      if (!isCode(error, 'ENOENT') || !snap.removing) throw error
      object.versions.splice(object.versions.indexOf(versions[0] as Version), versions.length)
      return
    }
    const found = await this.#read(io, object)
    const version = versions.find(({ value }) => value === found)
    if (!version) {
      this.#cluster.violation(`${object.oid} was rolled back to ${snap.name} and is ${found}, not one of ${[...values].join(' ')}`)
      return
    }
    object.versions.splice(object.versions.indexOf(versions[0] as Version), versions.length, version)
    version.returnedMs = this.#nowMs
    this.#note(`${object.oid} rolled back to ${snap.name}: ${found}`)
  }

  async checkAll(io: AnyIo): Promise<void> {
    for (const object of this.#objects) {
      const found = await this.#read(io, object)
      const last = (object.versions.at(-1) as Version).value
      if (found !== last) this.#cluster.violation(`${object.oid} is ${found} at the end, not ${last}`)
      for (const snap of this.#snaps) if (!snap.removing) await this.#check(io, object, snap)
    }
  }
}
