// The `objects` and `erasure` workloads. A run boots the cluster, runs clients under faults, heals the faults, waits for convergence and
// checks the result. The seed determines everything.

import { READER } from '../../../cluster/simulation/faults/context.ts'
import type { SimCluster } from '../../../cluster/simulation/sim-cluster.ts'
import { type LogSink, SimRandom } from '../../../src/env/sim/mod.ts'
import { checkOsds, checkStores, repairAll, scrubAll } from '../checks/end-checks.ts'
import { compareReplicas, Watch } from '../checks/invariants.ts'
import { checkLinearizable } from '../checks/linearizability.ts'
import { describeOperations, snapshotModel } from '../checks/object-model.ts'
import { compareShards, createErasurePool, erasurePlanOf } from '../checks/shards.ts'
import { inVersionOrder } from '../checks/version-order.ts'
import { admitCephClients, cephClientsOf } from '../clients/ceph-clients.ts'
import type { Companion } from '../clients/companion.ts'
import { Coordination } from '../clients/coordination.ts'
import { Monitors } from '../clients/monitors.ts'
import { Pipelines } from '../clients/pipelines.ts'
import { Pools } from '../clients/pools.ts'
import { Ring } from '../clients/ring.ts'
import { POOL, Workload } from '../clients/workload.ts'
import { WriteOnceClients } from '../clients/write-once.ts'
import { damagesData } from '../faults/kinds.ts'
import type { Counts, RunOptions } from '../job.ts'
import type { Plan } from '../plan.ts'
import { boot, CONVERGE_MS_MAX, clusterOf, FaultLanes, heal, makePool, planOf, runScenario, step, type Verdict } from '../scenario.ts'
import { BitRot, withRot } from './bit-rot.ts'
import { forCeph } from './ceph-plan.ts'
import { changePgNum } from './pg-num.ts'

export interface SeedResult extends Verdict {
  readonly events: number
  readonly operations: number
  readonly convergedAfterMs: number
  /** The counters of the companion clients. */
  readonly companions: Counts
  readonly rare: Counts
  readonly plan: Plan
  readonly faultCounts: Counts
  readonly operationCounts: Counts
  readonly epochs: number
}

const LOOK_EVERY_MS = 100
const READER_PAUSE_MS_MAX = 400
/** The maximum pauses of the clients that query the monitors. An expired lease is detected only if a query arrives at the right moment. */
const [OFTEN_MS, SELDOM_MS] = [60, 600]
/** Above this number of objects, the reader reads each object less often. */
const READ_AT_A_TIME = 6

/**
 * Runs one seed. If `snapshots` is not given, the seed decides whether clients take snapshots. The rest of the plan does not depend on
 * that.
 */
export async function runSeed(
  seed: number,
  { log, snapshots, plain = false, pgNum = false, erasure = false, ceph }: RunOptions & { log?: LogSink } = {},
): Promise<SeedResult> {
  const random = new SimRandom(seed, 'plan')
  const snapRandom = new SimRandom(seed, 'snapshots')
  const chosen = snapRandom.chance(0.6)
  // The name of this stream was chosen so that the plans of the regression seeds do not change.
  const coordination = new SimRandom(seed, 'holders b').chance(0.25)
  const shards = erasure ? erasurePlanOf(seed) : undefined
  const drawn = planOf(seed, random, { snapshots: snapshots ?? chosen, coordination: coordination && !erasure, plain, changePgNum: pgNum })
  const mixed = ceph ? forCeph(seed, drawn, erasure) : drawn
  const rotting = mixed.rot ? withRot(mixed) : mixed
  const plan = shards ? { ...rotting, osds: shards.osds, size: shards.k + shards.m } : rotting
  const cluster = clusterOf(seed, plan, log)
  if (ceph) admitCephClients(cluster, ceph)
  cluster.mayFailReads = plan.faults.includes('unreadable') || plan.faults.some(damagesData)
  // With one coding shard, an object written while a shard was down has no redundancy.
  if (plan.faults.some(damagesData) && shards?.m !== 1) cluster.rotten = `osd.${new SimRandom(seed, 'rotten').pick(cluster.osdIds)}`
  const { world } = cluster
  const watch = new Watch(cluster)
  const workload = new Workload(
    cluster,
    new SimRandom(seed, 'workload'),
    Array.from({ length: plan.objects }, (_, i) => `object-${i}`),
    {
      snapRandom: plan.snapshots ? snapRandom : undefined,
      moreRandom: plan.everyOperation ? new SimRandom(seed, 'every operation') : undefined,
      patience: plan.patienceMs ? { random: new SimRandom(seed, 'patience'), ms: plan.patienceMs } : undefined,
      omap: shards === undefined,
    },
  )
  const companions: Companion[] = []
  if (plan.coordination) companions.push(new Coordination(cluster, new SimRandom(seed, 'coordination')))
  if (plan.ring) companions.push(new Ring(cluster, new SimRandom(seed, 'ring')))
  if (plan.askers) companions.push(new Monitors(cluster, new SimRandom(seed, 'askers'), plan.theme === 'monitors' ? OFTEN_MS : SELDOM_MS))
  if (plan.pools) companions.push(new Pools(cluster, new SimRandom(seed, 'pools')))
  if (plan.arrivals) companions.push(new WriteOnceClients(cluster, new SimRandom(seed, 'arriving')))
  if (ceph) companions.push(new Pipelines(cluster, new SimRandom(seed, 'pipelines')))
  const rot = plan.rot ? new BitRot(cluster, new SimRandom(seed, 'rotten'), plan.store) : undefined
  const lanes = new FaultLanes(cluster, random, plan.hurry)
  let convergedAfterMs = -1
  const scenario = async (): Promise<void> => {
    for (const daemon of cluster.daemons) {
      if (random.chance(0.5)) {
        cluster.setClock(daemon, { clockSkewMs: (random.float() - 0.5) * 60_000, clockDriftPpm: (random.float() - 0.5) * 1000 })
      }
    }
    await cluster.mkfs()
    const looking = (): void => {
      watch.look()
      world.scheduler.after(LOOK_EVERY_MS, undefined, 'world', looking)
    }
    looking()
    await boot(cluster, 'pool', (rados) =>
      shards ? createErasurePool(cluster, rados, POOL, plan.pgNum, shards) : makePool(cluster, rados, POOL, plan),
    )
    if (plan.changePgNum) changePgNum(lanes, new SimRandom(seed, 'changes of pg_num'), new SimRandom(seed, 'chases'))
    if (rot) lanes.startEvery(plan.faultGapMsMax, () => rot.rot())
    await underFaults(cluster, plan, lanes, workload, companions)
    const healedAtMs = world.nowMs
    const idle = (): boolean => workload.running.size === 0 && companions.every(({ running }) => running.size === 0)
    heal(cluster)
    await step(cluster, 'convergence', () => cluster.unconverged === undefined && idle(), CONVERGE_MS_MAX)
    convergedAfterMs = world.nowMs - healedAtMs
    // If a block could not be read during a partial overwrite, the rest of it stays damaged until a repair.
    if (cluster.mayFailReads) await world.run(repairAll(cluster), 240_000)
    await rot?.check()
    if (!rot && !cluster.rotten) await world.run(scrubAll(cluster), 240_000)
    await finalChecks(cluster, workload, watch, companions)
    if (plan.store === 'block' && cluster.violations.length === 0)
      await world.run(checkStores(cluster, plan.endsByPowerLoss, plan.faults.includes('badRun')), 60_000)
  }
  return {
    ...(await runScenario(seed, cluster, scenario, () => report(cluster, plan, workload, companions))),
    events: world.scheduler.delivered,
    operations: workload.done,
    convergedAfterMs,
    companions: Object.assign({}, ...companions.map(({ done }) => done), rot?.done, cephClientsOf(cluster)?.counts) as Counts,
    plan,
    faultCounts: lanes.counts,
    operationCounts: workload.counts,
    rare: world.rareCounts,
    epochs: watch.newestEpoch,
  }
}

async function underFaults(
  cluster: SimCluster,
  plan: Plan,
  lanes: FaultLanes,
  workload: Workload,
  companions: readonly Companion[],
): Promise<void> {
  const { world } = cluster
  for (let i = 0; i < plan.clients; i++) {
    const name = `client.${i}`
    cluster.clients.push(name)
    workload.client(name, (2 * plan.workloadMs * plan.depth) / plan.operations, plan.depth)
  }
  cluster.clients.push(READER)
  workload.reader(READER, READER_PAUSE_MS_MAX * Math.max(1, plan.objects / READ_AT_A_TIME))
  for (const companion of companions) companion.start(lanes.context)
  for (let i = 0; i < plan.faultLanes; i++) lanes.startRandom(plan.faults, plan.faultGapMsMax)
  const end = world.nowMs + plan.workloadMs
  await step(cluster, 'workload', () => world.nowMs >= end, plan.workloadMs + 1000)
  workload.stop()
  for (const companion of companions) companion.stop()
  await lanes.end()
}

async function finalChecks(cluster: SimCluster, workload: Workload, watch: Watch, companions: readonly Companion[]): Promise<void> {
  const { world } = cluster
  const rados = await world.run(cluster.connect('client.final'), 60_000)
  watch.hasMap('client.final', rados.osdMap)
  const io = await world.run(rados.openPool(POOL), 60_000)
  await world.run(workload.readAll('client.final', io), 60_000)
  for (const companion of companions) await world.run(companion.check(io, rados), 60_000)
  let health = ''
  const healthy = async (): Promise<void> => {
    while (health !== 'HEALTH_OK') {
      const { out } = await rados.monCommand({ prefix: 'health', format: 'json' })
      const parsed = JSON.parse(new TextDecoder().decode(out)) as { status: string; checks: object }
      health = parsed.status
      if (health !== 'HEALTH_OK') {
        health += ` ${JSON.stringify(parsed)}`
        // This warning stays until an operator clears it.
        if ('OSD_TOO_MANY_REPAIRS' in parsed.checks)
          for (const { id } of cluster.osds.values()) await rados.tellOsd(id, { prefix: 'clear_shards_repaired' })
        await world.sleep(500)
      }
    }
  }
  await world.run(healthy(), 60_000).catch((error) => cluster.violation(`the cluster did not reach HEALTH_OK: ${health} ${error}`))
  await world.run(compareReplicas(cluster, workload.gone), 60_000)
  await world.run(compareShards(cluster, workload.gone), 60_000)
  await world.run(checkOsds(cluster), 120_000)
  watch.look()
  const model = snapshotModel(workload.removedSnaps)
  for (const [oid, history] of workload.histories) {
    const verdict = checkLinearizable(history, inVersionOrder(model, history), 3_000_000)
    if (!verdict.ok) {
      cluster.violation(
        `${oid} is not linearizable; this operation cannot be ordered:\n${describeOperations([verdict.stuckAt])}\nafter these operations:\n${describeOperations(verdict.longest.slice(-5))}\nfull history:\n${describeOperations(history)}`,
      )
    }
  }
}

function report(cluster: SimCluster, plan: Plan, workload: Workload, companions: readonly Companion[]): string {
  return [
    `plan: ${JSON.stringify(plan)}`,
    `clients still waiting: ${workload.waiting || 'none'}; ${companions.flatMap(({ running }) => [...running]).join(', ') || 'none'}`,
    cluster.describe(),
    'last log lines:',
    ...cluster.world.logLines.slice(-40),
  ].join('\n')
}
