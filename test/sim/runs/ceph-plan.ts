// The plan of a run in which clients of Ceph's protocol run alongside Sepiola's own. It adds more of the events that make them resend.
import { SimRandom } from '../../../src/env/sim/mod.ts'
import type { Plan } from '../plan.ts'

/** These runs have more clients than others, and should not take longer. */
const WORKLOAD_MS_MAX = 10_000

export function forCeph(seed: number, plan: Plan, erasure: boolean): Plan {
  const random = new SimRandom(seed, 'for Ceph')
  const workloadMs = Math.min(plan.workloadMs, WORKLOAD_MS_MAX)
  return {
    ...plan,
    workloadMs,
    operations: (plan.operations * workloadMs) / plan.workloadMs,
    faults: [...plan.faults, ...['standstill', 'resets', 'temps'].filter(() => random.chance(0.3))],
    coordination: plan.coordination || (random.chance(0.3) && !erasure),
    arrivals: plan.arrivals || random.chance(0.2),
    changePgNum: plan.changePgNum || random.chance(0.2),
    options: {
      // An exceeded quota is then detected within the run.
      osd_stats_interval_ms: 1000,
      // Requests queue at the OSD's admission gate, with backoff acknowledgements queued after them.
      ...(random.chance(0.25) ? { osd_client_message_cap: random.pick([1, 4]) } : {}),
      ...plan.options,
    },
  }
}
