// Network faults: links that are cut in one or both directions, slowed down, or reset.
import { defaultNetwork } from '../../../src/env/sim/mod.ts'
import { type Fault, markDown, READER, withNetwork } from './context.ts'

export const partition: Fault = (context) =>
  withNetwork(context, async () => {
    const { cluster, random, sleep } = context
    const everyone = random.shuffle([...cluster.daemons, ...cluster.clients])
    const cut = 1 + random.below(everyone.length - 1)
    // Half of the time, isolate a single daemon.
    const [first] = random.shuffle(cluster.daemons)
    const groups = random.chance(0.5)
      ? [everyone.slice(0, cut), everyone.slice(cut)]
      : [[first as string], everyone.filter((p) => p !== first && (random.chance(0.7) || cluster.daemons.includes(p)))]
    cluster.world.partition(groups)
    await sleep(random.chance(0.4) ? random.float() * 1500 : random.float() * 12_000)
    cluster.world.heal()
  })

/** Isolates an OSD together with some clients. If it keeps serving them after another primary has taken over, they read stale data. */
export const island: Fault = (context) =>
  withNetwork(context, async () => {
    const { cluster, random, sleep } = context
    const id = random.pick(cluster.osdIds)
    const osd = `osd.${id}`
    const inside = [osd, READER, ...random.shuffle(cluster.clients).slice(0, random.below(3))]
    cluster.world.partition([inside, [...cluster.daemons, ...cluster.clients].filter((p) => !inside.includes(p))])
    if (random.chance(0.5)) {
      // Mark it down early, so that the new primary must wait for its read lease to expire.
      await sleep(random.float() * 800)
      markDown(cluster, osd)
    }
    await sleep(3000 + random.float() * 12_000)
    cluster.world.heal()
  })

export const oneWay: Fault = (context) =>
  withNetwork(context, async () => {
    const { cluster, random, sleep } = context
    const everyone = [...cluster.daemons, ...cluster.clients]
    const links = Array.from({ length: 1 + random.below(5) }, () => [random.pick(cluster.daemons), random.pick(everyone)] as const)
    cluster.world.cutLinks(links.filter(([from, to]) => from !== to))
    await sleep(random.float() * 10_000)
    cluster.world.heal()
  })

/** Links are cut one by one in a random order, and healed one by one in another. */
export const swizzle: Fault = (context) =>
  withNetwork(context, async () => {
    const { cluster, random, sleep } = context
    const everyone = [...cluster.daemons, ...cluster.clients]
    const [victim] = random.shuffle(cluster.daemons) as [string]
    const pairs = random
      .shuffle(everyone.filter((other) => other !== victim))
      .slice(0, 2 + random.below(6))
      .flatMap((other): [string, string][] =>
        random.pick<[string, string][]>([
          [[victim, other]],
          [[other, victim]],
          [
            [victim, other],
            [other, victim],
          ],
        ]),
      )
    const cut: [string, string][] = []
    for (const link of random.shuffle(pairs)) {
      cut.push(link)
      cluster.world.cutLinks(cut)
      await sleep(random.float() * 1500)
    }
    await sleep(random.float() * 3000)
    for (const link of random.shuffle(pairs)) {
      cut.splice(cut.indexOf(link), 1)
      cluster.world.cutLinks(cut)
      await sleep(random.float() * 1500)
    }
    cluster.world.heal()
  })

export const resets: Fault = async ({ cluster, random, sleep }) => {
  const { network } = cluster.world
  if (random.chance(0.5)) {
    network.config = { ...network.config, resetChance: 0.002 + random.float() * 0.03 }
    await sleep(random.float() * 5000)
    network.config = { ...network.config, resetChance: 0 }
    return
  }
  for (let i = random.below(20); i > 0; i--) {
    network.breakOne(random.pick([...cluster.daemons, ...cluster.clients]))
    await sleep(random.float() * 200)
  }
}

export const slowNetwork: Fault = async ({ cluster, random, sleep }) => {
  const { network } = cluster.world
  network.config = {
    ...network.config,
    tailChance: 0.1 + random.float() * 0.4,
    tailMs: [5, 20 + random.float() * 500],
    fragmentChance: 0.3,
  }
  await sleep(random.float() * 6000)
  const { tailChance, tailMs, fragmentChance } = defaultNetwork
  network.config = { ...network.config, tailChance, tailMs, fragmentChance }
}

/** Delays some links, each direction separately. Messages stay in order within a session, but not across sessions. */
export const slowLinks: Fault = async ({ cluster, random, sleep, busy }) => {
  if (busy.has('links')) return
  busy.add('links')
  const { slowLinks: slow } = cluster.world.network
  const everyone = [...cluster.daemons, ...cluster.clients]
  for (let i = 1 + random.below(8); i > 0; i--) {
    const [from, to] = random.shuffle(everyone) as [string, string]
    slow.set(`${from}>${to}`, random.pick([50, 400, 2500]))
  }
  await sleep(1000 + random.float() * 8000)
  slow.clear()
  busy.delete('links')
}
