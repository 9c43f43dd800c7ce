// Clocks that jump, and clocks that run at another rate.
import type { Fault } from '../../../cluster/simulation/faults/context.ts'

/** Wall clocks are set, by seconds or by hours; the monotonic ones begin to run at another rate, within what leases allow for. */
export const clocks: Fault = async ({ cluster, random, sleep }) => {
  for (let i = 1 + random.below(4); i > 0; i--) {
    const process = random.pick([...cluster.daemons, ...cluster.clients])
    if (random.chance(0.5)) cluster.world.jumpClock(process, (random.float() - 0.5) * random.pick([2000, 120_000, 7_200_000]))
    else if (process.startsWith('client'))
      continue // the checks go by their clocks
    else cluster.world.setDrift(process, (random.float() - 0.5) * 2000)
    await sleep(random.float() * 2000)
  }
}
