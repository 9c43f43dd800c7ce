// Wraps a run of `npm run sim`. The workloads import RBD, CephFS and S3, so they are loaded only when such a run is opened.
import { SimCluster } from '../../../../cluster/simulation/sim-cluster.ts'
import { type LabOrigin, LabRefusal } from '../../../../src/lab-contract/types.ts'
import type { Simulation } from './types.ts'

/** Matches the wall-clock time in a run's summary line, which would include the user's pauses here. */
const WALL_TIME = / in [\d.]+ s(?=,)/

export async function workloadOf(origin: LabOrigin & { kind: 'sim' }): Promise<Simulation> {
  const { mixed, replayOf, runJob, workloadNames } = await import('../../../../test/sim/workloads.ts')
  const workload = origin.workload === 'all' ? mixed(origin.seed) : workloadNames.find((name) => name === origin.workload)
  if (!workload) {
    throw new LabRefusal(
      `Unknown workload. The available workloads are: ${workloadNames.join(', ')}.`,
      `没有这种负载。可选：${workloadNames.join('、')}。`,
    )
  }
  const job = { ...origin, workload }
  return {
    isReady: true,
    async run(watch) {
      // Every workload creates its cluster before its first await.
      SimCluster.onMade = watch
      const running = runJob(job)
      SimCluster.onMade = undefined
      const { ok, line, report, traceHash } = await running
      return { ok, command: replayOf(job), line: line.replace(WALL_TIME, ''), report, traceHash }
    },
  }
}
