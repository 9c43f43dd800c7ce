// The steps that the runs of all workloads share: drawing a plan from the seed, booting, injecting faults in lanes, healing, and the
// verdict.

import type { Fault, FaultContext } from '../../cluster/simulation/faults/context.ts'
import { SimCluster } from '../../cluster/simulation/sim-cluster.ts'
import { type LogSink, SimRandom } from '../../src/env/sim/mod.ts'
import type { Rados } from '../../src/librados/mod.ts'
import { cephClientsOf } from './clients/ceph-clients.ts'
import { chains } from './faults/chains.ts'
import { damagesData, drawnSingly, drawnTogether } from './faults/kinds.ts'
import { standstill } from './faults/maps.ts'
import { rotationOf } from './faults/rotation.ts'
import type { Plan } from './plan.ts'
import { themed } from './themes.ts'

type AdditionalKey =
  | 'rot'
  | 'osds'
  | 'rareSites'
  | 'everyOperation'
  | 'ring'
  | 'pools'
  | 'arrivals'
  | 'askers'
  | 'endsByPowerLoss'
  | 'changePgNum'
/** Draws the additions to the basic plan, from separate random streams. A plain run has none. */
function additionsOf(seed: number, plain: boolean): Pick<Plan, AdditionalKey | 'faults'> {
  if (plain)
    return {
      rot: false,
      osds: 3,
      rareSites: 0,
      everyOperation: false,
      ring: false,
      pools: false,
      arrivals: false,
      askers: false,
      endsByPowerLoss: false,
      changePgNum: false,
      faults: [],
    }
  const random = new SimRandom(seed, 'later')
  // Each kind has its own stream, so adding a kind changes only the seeds that draw it.
  const chosen = [...Object.keys(drawnSingly), ...FAVOURITES].filter((name) => new SimRandom(seed, `fault ${name}`).chance(FAULT_CHANCE))
  const askers = random.chance(0.25)
  // A separate stream does not disturb the other draws.
  const rot = new SimRandom(seed, 'rot').chance(0.15)
  return {
    rot,
    osds: random.chance(0.3) ? 4 + random.below(2) : 3,
    rareSites: random.chance(0.6) ? random.pick([0.2, 0.6]) : 0,
    everyOperation: random.chance(0.5),
    ring: random.chance(0.25),
    pools: random.chance(0.15),
    // The name of this stream was chosen so that the plans of the regression seeds do not change.
    arrivals: new SimRandom(seed, 'written once').chance(0.25),
    faults: [...chosen, ...(askers && !chosen.includes('monitorIsland') ? ['monitorIsland'] : [])],
    askers,
    changePgNum: new SimRandom(seed, 'pg_num').chance(0.25),
    endsByPowerLoss: random.chance(0.3),
  }
}

/** The probability of each additional fault. FAVOURITES, the basic kinds that find the most bugs, get this extra chance too. */
const FAULT_CHANCE = 0.13
const FAVOURITES = ['island', 'crashAfterAck', 'crashOsds']
const BOOT_MS_MAX = 60_000
const CLOCK_SKEW_MS_MAX = 120_000
export const CONVERGE_MS_MAX = 240_000

/**
 * Bit rot needs three replicas on block stores, and excludes the faults that permanently remove replicas. On other clusters it is dropped.
 */
function rotting({ store, size }: BasicPlan, names: readonly string[]): string[] {
  const possible = store === 'block' && size === 3
  return names.filter((name) => (possible ? name !== 'replaced' && name !== 'crush' : !damagesData(name)))
}

export interface PlanChoices {
  readonly snapshots: boolean
  readonly coordination: boolean
  readonly plain: boolean
  /** Forces pg_num changes, regardless of the seed. */
  readonly changePgNum: boolean
}
export function planOf(seed: number, random: SimRandom, { snapshots, coordination, plain, changePgNum }: PlanChoices): Plan {
  const later = additionsOf(seed, plain)
  const first = basicPlan(random, snapshots, coordination)
  const changes = changePgNum || later.changePgNum
  // Data moves either in steps or all together.
  const misplaced: Plan['options'] = changes ? { target_max_misplaced_ratio: seed % 2 === 0 ? 1 : 0.3 } : {}
  const options = { ...first.options, ...misplaced, ...(plain ? {} : rotationOf(seed)) }
  const names = [...first.faults, ...later.faults]
  const faults = names.some(damagesData) ? rotting(first, names) : names
  const plan = { ...first, ...later, options, changePgNum: changes, faults }
  return plain ? plan : themed(seed, plan)
}
type BasicPlan = Omit<Plan, AdditionalKey>
function basicPlan(random: SimRandom, snapshots: boolean, coordination: boolean): BasicPlan {
  const names = Object.keys(drawnTogether)
  return {
    store: random.chance(0.5) ? 'block' : 'memory',
    commitMs: random.pick([1, 3, 20]),
    pgNum: random.pick([1, 2, 4, 8]),
    size: random.chance(0.8) ? 3 : 2,
    objects: random.pick([2, 4, 6]),
    clients: 3,
    workloadMs: random.pick([4000, 10_000, 20_000]),
    operations: 60 + random.below(60),
    depth: random.pick([1, 1, 2, 4]),
    // A few kinds per run reach deeper states than all kinds together.
    faults: random.shuffle(names).slice(0, 1 + random.below(6)),
    faultLanes: 1 + random.below(2),
    snapshots,
    faultGapMsMax: random.pick([500, 2000, 5000]),
    coordination,
    options: {
      osd_pool_default_size: 3,
      // A short log turns log-based recovery into backfill.
      ...(random.chance(0.3) ? { osd_min_pg_log_entries: 10, osd_max_pg_log_entries: 20 } : {}),
      // Short timeouts make failovers happen within the run.
      ...(random.chance(0.6) ? { osd_heartbeat_interval_ms: 300, osd_heartbeat_grace_ms: 1500, osd_read_lease_ms: 1000 } : {}),
      ...(random.chance(0.2) ? { paxos_max_versions: 20 } : {}),
      ...(random.chance(0.3) ? { mon_osd_down_out_interval_ms: 5000 } : {}),
      ...(random.chance(0.3) ? { osd_max_backfills: 1, osd_recovery_max_active: 1 } : {}),
    },
  }
}

export function clusterOf(seed: number, plan: Plan, log: LogSink | undefined, mdss = 0): SimCluster {
  const { osds, store, commitMs, options, rareSites, logBytes } = plan
  const cluster = new SimCluster({ seed, mons: 3, osds, mdss, store, commitMs, options, rareSites, logBytes, log })
  if (new SimRandom(seed, 'object table').chance(0.25)) cluster.cachedObjectsPerPg = 2
  return cluster
}
export async function makePool(cluster: SimCluster, rados: Rados, name: string, { pgNum, size, minSize }: Plan): Promise<void> {
  await rados.createPool(name, { pgNum, size, ...(minSize ? { minSize } : {}) })
  cluster.pool = { id: (await rados.openPool(name)).poolId, name, pgNum, size }
}

/** The result that every run reports. */
export interface Verdict {
  readonly seed: number
  readonly ok: boolean
  /** The description of the failure, or '' if the run passed. */
  readonly report: string
  readonly traceHash: string
  readonly virtualMs: number
}

/** Returns a rejection handler for a promise that is not awaited. It reports the rejection as a violation. */
export const reportFailure =
  (cluster: SimCluster, what: string) =>
  (error: unknown): void =>
    cluster.violation(`${what} failed: ${(error as Error).stack ?? error}`)

/** Runs the scenario and returns its verdict. An exception or an unhandled rejection is a violation. `report` adds context to a failure. */
export async function runScenario(
  seed: number,
  cluster: SimCluster,
  scenario: () => Promise<void>,
  report: () => string,
): Promise<Verdict> {
  const onRejection = (error: unknown): void => cluster.violation(`unhandled rejection: ${(error as Error)?.stack ?? error}`)
  process.on('unhandledRejection', onRejection)
  try {
    await scenario()
  } catch (error) {
    cluster.violation((error as Error).stack ?? String(error))
  } finally {
    process.off('unhandledRejection', onRejection)
  }
  const { violations, world } = cluster
  const ok = violations.length === 0
  const wrong = violations.map(({ atMs, what }) => `at ${atMs.toFixed(3)} ms: ${what}`)
  return {
    seed,
    ok,
    report: ok ? '' : [...wrong, ...(cephClientsOf(cluster)?.waiting ?? []), report()].join('\n'),
    traceHash: world.traceHash,
    virtualMs: world.nowMs,
  }
}

/** Starts every daemon, creates what the workload needs, and waits for the cluster to converge. */
export async function boot(cluster: SimCluster, what: string, make: (rados: Rados) => Promise<unknown>): Promise<void> {
  cluster.startAll()
  let created = false
  const setUp = async (): Promise<void> => {
    const rados = await cluster.connect('client.setup')
    await make(rados)
    await rados.close()
    cluster.kill('client.setup')
    created = true
  }
  setUp().catch(reportFailure(cluster, `creating the ${what}`))
  await step(cluster, 'boot', () => created && cluster.unconverged === undefined, BOOT_MS_MAX)
}

/** Runs the simulation until the predicate holds. @throws Error at the first violation, or after `maxMs`. */
export async function step(cluster: SimCluster, what: string, until: () => boolean, maxMs: number): Promise<void> {
  const { world } = cluster
  const deadline = world.nowMs + maxMs
  while (cluster.violations.length === 0 && !until()) {
    if (world.nowMs >= deadline) {
      const clients = cluster.clients.filter((client) => world.alive(client))
      throw new Error(
        `timed out after ${maxMs} ms waiting for: ${what} (${cluster.unconverged ?? `the cluster has converged; running clients: ${clients}`})`,
      )
    }
    await world.run(50)
  }
  if (cluster.violations.length > 0) throw new Error(`stopped during ${what}`)
}

/** Like `step`, until the work has ended. A rejection is a violation. */
export function finish(cluster: SimCluster, what: string, work: Promise<unknown>, maxMs: number): Promise<void> {
  let isDone = false
  work.then(() => (isDone = true), reportFailure(cluster, what))
  return step(cluster, what, () => isDone, maxMs)
}

const everyFault: Readonly<Record<string, Fault>> = { ...drawnTogether, ...drawnSingly, ...chains, standstill }

/** Concurrent loops ("lanes") that inject faults until they are ended. */
export class FaultLanes {
  readonly context: FaultContext
  /** The number of times each kind of fault was started. */
  readonly counts: Record<string, number> = {}
  over = false
  #running = 0
  /** `hurry` is the factor by which faults and the gaps between them are shortened. */
  constructor(cluster: SimCluster, random: SimRandom, hurry = 1) {
    this.context = { cluster, random, sleep: (ms) => cluster.world.sleep(ms / hurry), busy: new Set(), beside: (work) => this.start(work) }
  }
  count(kind: string): void {
    this.context.cluster.countFault(this.counts, kind)
  }
  start(lane: () => Promise<void>): void {
    this.#running++
    lane()
      .catch(reportFailure(this.context.cluster, 'a fault'))
      .finally(() => this.#running--)
  }
  /** Starts a lane that injects random faults from `names`, one after another, with pauses. */
  startRandom(names: readonly string[], gapMsMax: number): void {
    const { random, sleep } = this.context
    this.start(async () => {
      while (!this.over) {
        await sleep(random.float() * gapMsMax)
        if (this.over) return
        const name = random.pick(names)
        this.count(name)
        await (everyFault[name] as Fault)(this.context)
      }
    })
  }
  /** Starts a lane that calls `work` at random intervals. */
  startEvery(gapMsMax: number, work: () => void): void {
    const { random, sleep } = this.context
    this.start(async () => {
      while (!this.over) {
        await sleep(random.float() * gapMsMax)
        work()
      }
    })
  }
  async end(): Promise<void> {
    this.over = true
    await step(this.context.cluster, 'end of faults', () => this.#running === 0, 60_000)
  }
}

async function undoFaults(cluster: SimCluster): Promise<void> {
  for (const command of cluster.undo) await cluster.insist(command, { mayBeGone: true })
}

/** Removes all faults and starts every daemon. */
export function heal(cluster: SimCluster): void {
  const { world } = cluster
  world.heal()
  world.network.links.clear()
  world.network.config = { ...world.network.config, resetChance: 0 }
  cluster.failing.clear()
  for (const daemon of cluster.daemons) {
    const machine = world.machine(daemon)
    machine.slowness = 1
    machine.full = false
    machine.errorChance.clear()
    machine.crashAtPoint = undefined
    world.resume(daemon)
    cluster.start(daemon)
    // Tickets tolerate a clock skew of at most five minutes, so a clock that has jumped by hours is corrected.
    const skewMs = world.clockSkewMs(daemon)
    if (Math.abs(skewMs) > CLOCK_SKEW_MS_MAX) world.jumpClock(daemon, -skewMs)
  }
  for (const id of cluster.osdIds) {
    cluster.command({ prefix: 'osd in', ids: [String(id)] })
    cluster.command({ prefix: 'osd reweight', id, weight: 1 })
  }
  cluster.command({ prefix: 'osd unset', key: 'noup' })
  world.network.slowLinks.clear()
  undoFaults(cluster).catch(reportFailure(cluster, 'undoing the changes of the faults'))
}
