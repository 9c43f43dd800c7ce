// Waits for a cluster to become clean or to reach a state of health, and explains a timeout. Real clusters, containers, simulations and the
// command line share these waits.

import { describeValue } from '../src/base/check-options.ts'
import { type AdminCommand, ask } from '../src/base/commands/ask.ts'
import { HEALTH_CODES, isHealthCode } from '../src/base/commands/health-codes.ts'
import { pgTablesOf } from '../src/base/commands/replies.ts'
import { type AbortOptions, checkFaultNames, checkOptions, literalOptions, nearestKey, SepiolaError } from '../src/base/mod.ts'
import { type Timers, withDeadline } from '../src/env/mod.ts'
import { refuseName } from './faults/misplaced-names.ts'
import { LAST_QUERY_MS } from './provision/deadline.ts'
import { allClean, type ClusterStatus, describe, hasState } from './startup/status.ts'

/** The options of `waitForClean`. */
export interface WaitOptions extends AbortOptions {
  /** The timeout in milliseconds. Default: 60,000. */
  readonly timeoutMs?: number | undefined
}

export type HealthStatus = 'HEALTH_OK' | 'HEALTH_WARN' | 'HEALTH_ERR'

/** The options of `waitForHealth`. All given conditions must hold at the same time. Without a condition, it waits for HEALTH_OK. */
export interface HealthOptions extends WaitOptions {
  /** The status that the cluster must have. */
  readonly status?: HealthStatus | undefined
  /** The codes of the health checks that must be present, such as 'OSD_DOWN'. */
  readonly with?: string | readonly string[] | undefined
  /** The codes of the health checks that must be absent. */
  readonly without?: string | readonly string[] | undefined
}

/** A cluster as a wait sees it. */
export interface ObservedCluster {
  readonly timers: Pick<Timers, 'after'>
  /** The time of `timers`, in milliseconds. */
  now(): number
  readonly pollMs: number
  readonly command: AdminCommand
  /** Whether a query that has failed in this way may succeed later. */
  isTransient(error: unknown): boolean
  /** Returns the number of OSDs that are running and not paused, and whether other machines may run more. */
  runningOsds(): Promise<{ readonly count: number; readonly mayBeMore: boolean }>
  /** Returns a line for each injected fault that is still active. */
  faults(): Promise<readonly string[]>
}

interface Goal {
  /** Begins the message of a timeout. */
  readonly failure: string
  /** Returns undefined if the goal has been reached, and otherwise what the status does not show, which may be ''. */
  obstacle(status: ClusterStatus): Promise<string | undefined>
}

export const WAIT_OPTIONS = { timeoutMs: 'number', signal: 'signal' } as const
const STATUSES: readonly string[] = ['HEALTH_OK', 'HEALTH_WARN', 'HEALTH_ERR']
const NO_REPLY = 'no reply from the monitors'
/** The number of PGs, and of details of each health check, that a timeout lists. */
const LISTED_MAX = 10

const listed = (items: readonly string[]): string[] =>
  items.length > LISTED_MAX ? [...items.slice(0, LISTED_MAX), `and ${items.length - LISTED_MAX} more`] : [...items]

/** Names the OSDs that are down, the PGs that are not clean with their OSDs, and the details of the health checks. */
async function troubleOf(command: AdminCommand): Promise<string[]> {
  const [map, dump, health] = await Promise.all([
    ask(command, { prefix: 'osd dump' }),
    ask(command, { prefix: 'pg dump', dumpcontents: ['pgs_brief'] }),
    ask(command, { prefix: 'health', detail: 'detail' }),
  ])
  const known = new Set(map.osds.map(({ osd }) => osd))
  const namesOf = (ids: readonly number[]): string => ids.flatMap((id) => (known.has(id) ? `osd.${id}` : [])).join(', ')
  const down = namesOf(map.osds.flatMap(({ osd, up }) => (up ? [] : osd)))
  const unclean = (pgTablesOf(dump).pg_stats ?? []).filter(({ state }) => !hasState(state, 'active') || !hasState(state, 'clean'))
  const details = Object.entries(health.checks).flatMap(([code, { summary, detail = [] }]) => [
    `${code}: ${summary.message}`,
    // The PGs are listed above.
    ...(code.startsWith('PG_') ? [] : listed(detail.map(({ message }) => message)).map((message) => `  ${message}`)),
  ])
  return [
    ...(down ? [`down: ${down}`] : []),
    ...listed(unclean.map(({ pgid, state, acting }) => `pg ${pgid} is ${state} on ${namesOf(acting) || 'no OSD'}`)),
    ...details,
  ]
}

/** @returns the status that reached the goal. @throws SepiolaError ETIMEDOUT, or the signal's reason. */
async function waitFor(cluster: ObservedCluster, goal: Goal, { timeoutMs, signal }: WaitOptions): Promise<ClusterStatus> {
  timeoutMs ??= 60_000
  if (!(timeoutMs >= 0)) throw new SepiolaError('EINVAL', `option 'timeoutMs' must be 0 or more milliseconds, not ${timeoutMs}`)
  const deadline = cluster.now() + timeoutMs
  let silence = NO_REPLY
  const query = <T>(ms: number, work: Promise<T>): Promise<T | undefined> =>
    withDeadline(cluster.timers, { ms: ms < 2 ** 31 ? ms : undefined, signal }, work).catch((error: unknown) => {
      if (signal?.aborted || !cluster.isTransient(error)) throw error
      silence = `${NO_REPLY} (${(error as Error).message})`
      return undefined
    })
  const look = async () => {
    const status = await ask(cluster.command, { prefix: 'status' })
    return { status, obstacle: await goal.obstacle(status) }
  }
  let last: string | undefined
  let isAnswering: boolean
  do {
    if (signal?.aborted) throw signal.reason
    const found = await query(Math.max(0, deadline - cluster.now()) + LAST_QUERY_MS, look())
    if (found && found.obstacle === undefined) return found.status
    if (found) last = `${describe(found.status)}${found.obstacle && `; ${found.obstacle}`}`
    isAnswering = found !== undefined
    await withDeadline(cluster.timers, { ms: cluster.pollMs, signal }, new Promise(() => {}))
  } while (cluster.now() < deadline)
  const state = isAnswering ? last : `${silence}${last === undefined ? '' : `; their last reply was ${last}`}`
  const more = await Promise.all(
    [isAnswering ? troubleOf(cluster.command) : Promise.resolve([]), cluster.faults()].map((lines) =>
      query<readonly string[]>(LAST_QUERY_MS, lines),
    ),
  )
  throw new SepiolaError(
    'ETIMEDOUT',
    [`${goal.failure} after ${timeoutMs} ms: ${state}`, ...more.flatMap((lines) => lines ?? [])].join('\n'),
  )
}

/** Directly after a fault, the status still shows the former state. Returns undefined if the OSDs that are up are the OSDs that run. */
async function unnoticed(cluster: ObservedCluster, { osdmap }: ClusterStatus): Promise<string | undefined> {
  const { count, mayBeMore } = await cluster.runningOsds()
  if (osdmap.num_up_osds === count || (osdmap.num_up_osds > count && mayBeMore)) return undefined
  return `${count} OSDs are running, but the monitors count ${osdmap.num_up_osds} as up`
}

/** @param more a further condition, which returns its obstacle. */
export async function waitForClean(
  cluster: ObservedCluster,
  options: WaitOptions = {},
  more: () => Promise<string | undefined> = async () => undefined,
): Promise<void> {
  const obstacle = async (status: ClusterStatus) => (await unnoticed(cluster, status)) ?? (allClean(status) ? more() : '')
  await waitFor(cluster, { failure: 'the cluster is not clean', obstacle }, checkOptions(options, WAIT_OPTIONS) ?? {})
}

/** @throws SepiolaError EINVAL if a condition is invalid, or can never hold. */
function conditionsOf(options: HealthOptions): { status: string | undefined; present: string[]; absent: string[] } {
  const present = [options.with ?? []].flat()
  const absent = [options.without ?? []].flat()
  const status = options.status ?? (present.length + absent.length === 0 ? 'HEALTH_OK' : undefined)
  if (status !== undefined && !STATUSES.includes(status))
    throw new SepiolaError('EINVAL', `invalid health status '${status}': expected HEALTH_OK, HEALTH_WARN or HEALTH_ERR`)
  const invalid = [...present, ...absent].find((code) => !isHealthCode(code))
  if (invalid !== undefined) {
    const example = nearestKey(invalid, HEALTH_CODES) ?? 'OSD_DOWN'
    throw new SepiolaError(
      'EINVAL',
      `invalid health check '${invalid}': expected a code that 'sepiola health detail' can show, such as ${example}`,
    )
  }
  const both = present.find((code) => absent.includes(code))
  if (both !== undefined) throw new SepiolaError('EINVAL', `the health check ${both} cannot be both present and absent`)
  return { status, present, absent }
}

/** @param wanted a status, the code of a check that must be present, or the options. */
export async function waitForHealth(
  cluster: ObservedCluster,
  wanted?: string | HealthOptions,
  more?: HealthOptions,
): Promise<ClusterStatus['health']> {
  if (Array.isArray(wanted) || !['string', 'object', 'undefined'].includes(typeof wanted))
    throw new SepiolaError(
      'EINVAL',
      `invalid health: expected a status, a check's code or options such as { with: [CODE, CODE] }, not ${describeValue(wanted)}`,
    )
  refuseName('waitForHealth', more)
  const types = { ...WAIT_OPTIONS, status: 'string', with: 'string|string[]', without: 'string|string[]' } as const
  const options: HealthOptions = { ...(typeof wanted === 'object' && literalOptions(wanted)), ...literalOptions(more) }
  // A condition that was ignored would let the wait end too early.
  checkFaultNames(options, types, 'option')
  const named =
    typeof wanted !== 'string'
      ? {}
      : /^HEALTH_/.test(wanted)
        ? { status: wanted as HealthStatus }
        : { with: [wanted, options.with ?? []].flat() }
  const { status, present, absent } = conditionsOf({ ...options, ...named })
  const conditions = [status ?? [], present.map((code) => `a state with ${code}`), absent.map((code) => `a state without ${code}`)].flat()
  const obstacle = async (found: ClusterStatus): Promise<string | undefined> => {
    const has = (code: string): boolean => Object.hasOwn(found.health.checks, code)
    if (found.health.status !== (status ?? found.health.status) || !present.every(has) || absent.some(has)) return ''
    // Good news counts only once the monitors know which OSDs run.
    return status === 'HEALTH_OK' || absent.includes('OSD_DOWN') ? unnoticed(cluster, found) : undefined
  }
  return (await waitFor(cluster, { failure: `the cluster has not reached ${conditions.join(' and ')}`, obstacle }, options)).health
}
