// Monitor faults: leaders that change in quick succession, are partitioned, or wrongly believe that they still lead.
import { type Fault, NETWORK, withNetwork } from '../../../cluster/simulation/faults/context.ts'

/** Isolates a monitor, usually the leader, together with some clients that query it. It must not serve them stale data. */
const monitorIsland: Fault = (context) =>
  withNetwork(context, async () => {
    const { cluster, random, sleep } = context
    const leader = [...cluster.monitors].find(([, monitor]) => monitor.isLeader)?.[0]
    const name = leader && random.chance(0.6) ? leader : random.pick(cluster.monNames)
    const inside = [`mon.${name}`, ...cluster.clients.filter((client) => client.includes('asker') && random.chance(0.7))]
    cluster.world.partition([inside, [...cluster.daemons, ...cluster.clients].filter((p) => !inside.includes(p))])
    await sleep(random.float() * 15_000)
    cluster.world.heal()
  })

/** Kills the leader as soon as an OSD has seen a change, and starts a monitor that took no part in that change. */
const leaderRelay: Fault = async ({ cluster, random, sleep, busy }) => {
  const mons = cluster.monNames.map((name) => `mon.${name}`)
  if (mons.some((mon) => busy.has(mon)) || busy.has('links')) return
  for (const what of [...mons, 'links']) busy.add(what)
  const [first, ...others] = mons as [string, ...string[]]
  const leading = (): string | undefined =>
    [...cluster.monitors].map(([name, m]) => (m.isLeader ? `mon.${name}` : '')).find((name) => others.includes(name))
  cluster.kill(first)
  for (let i = 0; i < 100 && !leading(); i++) await sleep(100)
  const leader = leading()
  if (leader) {
    const { slowLinks: slow } = cluster.world.network
    for (const mon of others) if (mon !== leader) slow.set(`${leader}>${mon}`, 100)
    const epoch = (): number => Math.max(0, ...[...cluster.osds.values()].map(({ daemon }) => daemon.epoch))
    const before = epoch()
    cluster.command({ prefix: 'osd down', ids: [String(random.pick(cluster.osdIds))] })
    for (let i = 0; i < 2000 && epoch() === before; i++) await sleep(1)
    cluster.kill(leader)
    slow.clear()
    cluster.start(first)
    await sleep(1000 + random.float() * 5000)
    cluster.start(leader)
  } else cluster.start(first)
  for (const what of [...mons, 'links']) busy.delete(what)
}

/** Keeps a minority of the monitors down until healing. */
const monitorAway: Fault = async ({ cluster, random, busy }) => {
  const mons = cluster.daemons.filter((daemon) => daemon.startsWith('mon.'))
  const away = [...busy].filter((what) => what.startsWith('away ')).length
  const free = mons.filter((mon) => !busy.has(mon))
  if (free.length === 0 || away + 1 > (mons.length - 1) / 2) return
  const mon = random.pick(free)
  busy.add(mon)
  busy.add(`away ${mon}`)
  cluster.kill(mon)
}

/** Isolates a monitor with some clients that query it, and restarts another to force an election before the isolated monitor can notice. */
const hastyElection: Fault = async ({ cluster, random, sleep, busy }) => {
  const mons = cluster.monNames.map((name) => `mon.${name}`)
  if (mons.some((mon) => busy.has(mon)) || busy.has(NETWORK)) return
  for (const what of [...mons, NETWORK]) busy.add(what)
  for (let rounds = 1 + random.below(3); rounds > 0; rounds--) {
    const [alone, restarted] = random.shuffle(mons) as [string, string]
    const inside = [alone, ...cluster.clients.filter((client) => client.includes('asker') && random.chance(0.5))]
    cluster.world.partition([inside, [...cluster.daemons, ...cluster.clients].filter((p) => !inside.includes(p))])
    cluster.kill(restarted)
    cluster.start(restarted)
    await sleep(500 + random.float() * 4000)
    cluster.world.heal()
    await sleep(random.float() * 3000)
  }
  for (const what of [...mons, NETWORK]) busy.delete(what)
}

export const monitorFaults: Readonly<Record<string, Fault>> = { monitorAway, monitorIsland, leaderRelay, hastyElection }
