// Faults in which OSDs take over from one another so that none has seen every write: they run in turns, or a primary fails with writes half
// done.
import { type Fault, markDown, NETWORK } from '../../../cluster/simulation/faults/context.ts'

/** Runs changing subsets of the OSDs in turn. Consecutive subsets need not have an OSD in common. */
export const succession: Fault = async ({ cluster, random, sleep, busy }) => {
  const osds = cluster.osdIds.map((id) => `osd.${id}`)
  if (osds.some((osd) => busy.has(osd))) return
  for (const osd of osds) busy.add(osd)
  let alone: string | undefined
  for (let rounds = 2 + random.below(4); rounds > 0; rounds--) {
    // Half of the time one OSD runs alone, followed by all the others without it.
    const running: readonly string[] = alone
      ? osds.filter((osd) => osd !== alone)
      : random.chance(0.5)
        ? [(alone = random.pick(osds))]
        : random.shuffle(osds).slice(0, 1 + random.below(osds.length))
    if (running.length !== 1) alone = undefined
    // The OSD learns that it is alone but cannot reach the monitors. They record nothing about its interval, so later peering does not
    // query it.
    const mute = alone !== undefined && random.chance(0.6) && !busy.has(NETWORK)
    if (mute) {
      busy.add(NETWORK)
      cluster.world.cutLinks(cluster.monNames.map((name) => [alone as string, `mon.${name}`] as const))
    }
    for (const osd of random.shuffle(osds)) {
      if (running.includes(osd)) cluster.start(osd)
      else if (cluster.world.alive(osd)) {
        cluster.kill(osd, { powerLoss: random.chance(0.5) })
        markDown(cluster, osd)
      }
      if (random.chance(0.3)) await sleep(random.float() * 300)
    }
    await sleep(300 + random.float() * 3000)
    if (mute) {
      cluster.kill(alone as string, { powerLoss: random.chance(0.5) })
      markDown(cluster, alone as string)
      cluster.world.heal()
      busy.delete(NETWORK)
    }
  }
  for (const osd of random.shuffle(osds)) {
    cluster.start(osd)
    busy.delete(osd)
    if (random.chance(0.5)) await sleep(random.float() * 2000)
  }
}

/**
 * A primary orders writes that reach only some replicas, or reach them late, and then crashes or is marked down. The other OSDs continue
 * without those writes until it returns. Its replies are delayed too, so the clients have already resent their requests to the new primary.
 */
export const halfDone: Fault = async ({ cluster, random, sleep, busy }) => {
  const osds = random.shuffle(cluster.osdIds.map((id) => `osd.${id}`).filter((osd) => !busy.has(osd)))
  const [primary, ...others] = osds
  if (!primary || others.length === 0 || busy.has('links')) return
  busy.add(primary)
  busy.add('links')
  const { slowLinks: slow } = cluster.world.network
  const lateMs = random.pick([1000, 5000])
  for (const other of [...others, ...cluster.clients]) if (random.chance(0.7)) slow.set(`${primary}>${other}`, lateMs)
  await sleep(100 + random.float() * 600)
  const dies = random.chance(0.6)
  if (dies) cluster.kill(primary, { powerLoss: random.chance(0.3) })
  markDown(cluster, primary)
  slow.clear()
  busy.delete('links')
  await sleep(random.float() * 4000)
  if (dies) cluster.start(primary)
  busy.delete(primary)
}
