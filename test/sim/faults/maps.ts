// Map changes that administrators make on a running cluster: OSDs marked out and in, cluster flags, CRUSH weights and locations, and
// manually set acting sets and primaries.
import type { Fault } from '../../../cluster/simulation/faults/context.ts'

/** Sets a cluster flag or a per-OSD flag for a while. */
export const flags: Fault = async ({ cluster, random, sleep }) => {
  const osd = String(random.pick(cluster.osdIds))
  const ofMap = [
    'pause',
    'pauserd',
    'pausewr',
    'noup',
    'nodown',
    'noin',
    'noout',
    'nobackfill',
    'norecover',
    'norebalance',
    'nosnaptrim',
    'noscrub',
  ]
  const ofOne = ['noup', 'nodown', 'noin', 'noout']
  const key = random.pick(ofMap)
  const flag = random.pick(ofOne)
  const [on, off] = random.chance(0.7)
    ? [
        { prefix: 'osd set', key },
        { prefix: 'osd unset', key },
      ]
    : [
        { prefix: `osd add-${flag}`, ids: [osd] },
        { prefix: `osd rm-${flag}`, ids: [osd] },
      ]
  // A command can be lost with the monitor that received it, so healing unsets the flag again.
  cluster.undo.push(off)
  cluster.command(on)
  await sleep(random.float() * 4000)
  cluster.command(off)
}

/** Reads or writes are paused for a moment. */
export const standstill: Fault = async ({ cluster, random, sleep }) => {
  const key = random.pick(['pause', 'pauserd', 'pausewr'])
  const off = { prefix: 'osd unset', key }
  cluster.undo.push(off)
  cluster.command({ prefix: 'osd set', key })
  await sleep(random.float() * random.pick([100, 2000]))
  cluster.command(off)
}

/**
 * Sets pg_temp or primary_temp as a developer would, with a reordered or smaller acting set. The cluster must converge even if they are not
 * removed.
 */
export const temps: Fault = async ({ cluster, random, sleep }) => {
  const { pool } = cluster
  if (!pool) return
  const pgid = `${pool.id}.${random.below(pool.pgNum).toString(16)}`
  const osds = random.shuffle([...cluster.osdIds])
  if (random.chance(0.5))
    cluster.command({ prefix: 'osd pg-temp', pgid, id: osds.slice(0, random.chance(0.7) ? pool.size : 2).map(String) })
  else cluster.command({ prefix: 'osd primary-temp', pgid, id: String(osds[0]) })
  await sleep(random.float() * 3000)
  if (random.chance(0.5))
    for (const prefix of ['osd pg-temp', 'osd primary-temp']) cluster.command({ prefix, pgid, id: prefix === 'osd pg-temp' ? [] : '-1' })
}

/**
 * Moves data by changing CRUSH weights, locations, tunables, upmap entries, primary affinity or the pool's size. Healing undoes the change.
 */
export const crush: Fault = async (context) => {
  const { cluster, random, sleep } = context
  const { pool } = cluster
  if (!pool) return
  const osd = random.pick(cluster.osdIds)
  const host = `host-${osd}`
  const kinds: (() => [object[], object[]])[] = [
    () => [
      cluster.osdIds.map((id) => ({ prefix: 'osd crush reweight', name: `osd.${id}`, weight: String(random.pick([0.5, 1, 2])) })),
      cluster.osdIds.map((id) => ({ prefix: 'osd crush reweight', name: `osd.${id}`, weight: '1' })),
    ],
    () => [
      [
        { prefix: 'osd crush add-bucket', name: `rack-${osd}`, type: 'rack', args: ['root=default'] },
        { prefix: 'osd crush move', name: host, args: ['root=default', `rack=rack-${osd}`] },
      ],
      [{ prefix: 'osd crush move', name: host, args: ['root=default'] }],
    ],
    () => {
      const pgid = `${pool.id}.${random.below(pool.pgNum).toString(16)}`
      const to = random.pick(cluster.osdIds)
      return [[{ prefix: 'osd pg-upmap-items', pgid, id: [String(osd), String(to)] }], [{ prefix: 'osd rm-pg-upmap-items', pgid }]]
    },
    () => [
      [{ prefix: 'osd primary-affinity', id: String(osd), weight: String(random.pick([0, 0.3])) }],
      [{ prefix: 'osd primary-affinity', id: String(osd), weight: '1' }],
    ],
    () => [
      [{ prefix: 'osd crush tunables', profile: random.pick(['hammer', 'firefly', 'bobtail', 'legacy']) }],
      [{ prefix: 'osd crush tunables', profile: 'optimal' }],
    ],
    // The size of an erasure-coded pool cannot change.
    () =>
      pool.erasure
        ? [[], []]
        : [
            [{ prefix: 'osd pool set', pool: pool.name, var: 'size', val: String(random.pick([2, 3])) }],
            [{ prefix: 'osd pool set', pool: pool.name, var: 'size', val: String(pool.size) }],
          ],
  ]
  const [commands, undo] = random.pick(kinds)()
  cluster.undo.push(...undo)
  for (const command of commands) cluster.command(command)
  await sleep(random.float() * 5000)
  if (random.chance(0.5)) for (const command of undo) cluster.command(command)
}

export const admin: Fault = async ({ cluster, random, sleep }) => {
  const osd = random.pick(cluster.osdIds)
  const undo = random.pick([
    [
      { prefix: 'osd out', ids: [String(osd)] },
      { prefix: 'osd in', ids: [String(osd)] },
    ],
    [{ prefix: 'osd down', ids: [String(osd)] }],
    [
      { prefix: 'osd reweight', id: osd, weight: 0.5 },
      { prefix: 'osd reweight', id: osd, weight: 1 },
    ],
    [
      { prefix: 'osd set', key: 'noup' },
      { prefix: 'osd unset', key: 'noup' },
    ],
  ])
  for (const command of undo) {
    cluster.command(command)
    await sleep(random.float() * 5000)
  }
}
