// Partitions the network of a running cluster, cuts its links and heals them. `Cluster` and the command line share these functions.
import { ask } from '../src/base/commands/ask.ts'
import { SepiolaError } from '../src/base/mod.ts'
import { type ClusterLayout, daemonsOf, isAmongOthers } from '../src/datadir/layout.ts'
import type { Runner } from './daemons/runner.ts'
import { directionsOf, type Partition, withCuts, withoutCuts } from './faults/links.ts'

const ENDS = 'a daemon such as osd.0, or a client such as client.admin'
const LOOKUP_MS = 3000

export interface LinkHost {
  readonly dir: string
  readonly layout: ClusterLayout
  readonly runner: Runner
  /** Prevents the change if it aborts while the names are being checked. */
  readonly signal?: AbortSignal | undefined
}

/** Whether the monitors know a user, or a daemon of another machine. Undefined if they do not answer, or refuse to tell. */
async function isKnown(dir: string, layout: ClusterLayout, name: string): Promise<boolean | undefined> {
  const { openSession, ownCaller } = await import('./machines/session.ts')
  const limit = AbortSignal.timeout(LOOKUP_MS)
  try {
    await using session = await openSession(layout.monHosts, ownCaller(dir, layout), LOOKUP_MS, limit)
    if (name.startsWith('mon.')) return (await ask(session.command, { prefix: 'mon dump' })).mons.some((mon) => `mon.${mon.name}` === name)
    await ask(session.command, { prefix: 'auth get', entity: name.startsWith('rgw.') ? `client.${name}` : name })
    return true
  } catch (error) {
    const code = error instanceof SepiolaError ? error.code : undefined
    if (code === 'ENOENT') return false
    if (limit.aborted || code === 'ETIMEDOUT' || code === 'EACCES' || code === 'EPERM') return undefined
    throw error
  }
}

/**
 * Checks the names in a partition or a link. A test must be able to cut a link without a quorum, so a name that only the monitors know is
 * accepted if they do not answer.
 * @param isLink whether the names are the two ends of one link. A local daemon can enforce that alone, so the other end may be on another
 * machine.
 * @throws SepiolaError EINVAL, ENOENT.
 */
async function checkEnds(dir: string, layout: ClusterLayout, names: readonly string[], isLink: boolean): Promise<void> {
  const local = daemonsOf(layout).map(({ name }) => name)
  const mayBeRemote = isLink && names.some((name) => local.includes(name))
  for (const name of new Set(names.filter((one) => !local.includes(one)))) {
    const user = /^(client\.[^\s/,]+)(?:\/\d+)?$/.exec(name)?.[1]
    if (user === undefined && !/^(mon|osd|mds|rgw)\.[\w-]{1,64}$/.test(name))
      throw new SepiolaError('EINVAL', `invalid name '${name}': expected ${ENDS}`)
    if (user === 'client.admin') continue
    const isKnownToMonitors = await isKnown(dir, layout, user ?? name)
    if (user !== undefined) {
      if (isKnownToMonitors !== false) continue
      throw new SepiolaError('ENOENT', `the user ${user} does not exist in this cluster: 'sepiola auth ls' lists the users`)
    }
    // The directory learns of a new machine a moment after the monitors do.
    const isRemote = isKnownToMonitors ?? isAmongOthers(dir, layout)
    if (isRemote && mayBeRemote) continue
    const place = isRemote ? 'on this machine' : 'in this cluster'
    throw new SepiolaError('ENOENT', `${name} does not exist ${place}; its daemons are ${local.join(', ')}`)
  }
}

export async function partitionNetwork({ dir, layout, runner, signal }: LinkHost, groups: Partition): Promise<void> {
  await checkEnds(dir, layout, groups.flat(), false)
  await runner.partition(groups, signal)
}

export async function cutLink({ dir, layout, runner, signal }: LinkHost, from: string, to: string, isOneWay?: boolean): Promise<void> {
  const directions = directionsOf(from, to, isOneWay)
  await checkEnds(dir, layout, [from, to], true)
  await runner.setCuts(withCuts(runner.cuts(), directions), signal)
}

export async function healLink({ dir, layout, runner, signal }: LinkHost, from: string, to: string, isOneWay?: boolean): Promise<void> {
  const directions = directionsOf(from, to, isOneWay)
  // A daemon or a user may have been removed since its link was cut.
  if (!runner.cuts().some((cut) => cut.includes(from) && cut.includes(to))) await checkEnds(dir, layout, [from, to], true)
  await runner.setCuts(withoutCuts({ partition: runner.partitioned(), cuts: runner.cuts() }, directions), signal)
}
