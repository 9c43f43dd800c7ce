// Clock faults: jumps and drift.
import type { Fault } from '../../../cluster/simulation/faults/context.ts'

/** Moves wall clocks by seconds or hours, and makes monotonic clocks drift within the bounds that leases allow for. */
export const clocks: Fault = async ({ cluster, random, sleep }) => {
  for (let i = 1 + random.below(4); i > 0; i--) {
    const process = random.pick([...cluster.daemons, ...cluster.clients])
    if (random.chance(0.5)) cluster.world.jumpClock(process, (random.float() - 0.5) * random.pick([2000, 120_000, 7_200_000]))
    else if (process.startsWith('client'))
      continue // the checks rely on the clients' monotonic clocks
    else cluster.world.setDrift(process, (random.float() - 0.5) * 2000)
    await sleep(random.float() * 2000)
  }
}
