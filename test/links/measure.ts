// Applies one fault to a new cluster for a fixed time, and measures what its clients and its operator see.
import { loadavg } from 'node:os'
import { setTimeout as pause } from 'node:timers/promises'
import type { Fault } from './faults.ts'
import type { StartSystem } from './system.ts'
import { type Health, Testbed } from './testbed.ts'

const HEALTH_TIMEOUT_MS = 10_000
const HEALTH_PAUSE_MS = 2000
/** A request that has waited this long counts as stalled. */
const STALLED_MS = 10_000

/** All counts and stalls cover the time from the start of the fault until the cluster is healthy again. */
export interface Measurement {
  readonly faultSeconds: number
  /** The longest request of each load, including its retries. */
  readonly stallSeconds: Readonly<Record<string, number>>
  readonly requests: number
  /** The failed attempts. */
  readonly errors: readonly string[]
  readonly wrongReads: readonly string[]
  readonly elections: number
  readonly osdMaps: number
  readonly markedDown: readonly string[]
  /** The queries of the health during the fault. */
  readonly health: {
    readonly asked: number
    readonly answered: number
    readonly okWhileStalled: number
    /** The last check that named both ends of the link. */
    readonly link: string | undefined
    readonly lastChecks: readonly string[]
  }
  readonly secondsToHealthOk: number
  /** The load average of the real machine at the end of the fault. */
  readonly loadAverage: number
}

export async function measure(startSystem: StartSystem, fault: Fault, seconds: number): Promise<Measurement> {
  await using testbed = await Testbed.start(startSystem)
  const before = { quorum: await testbed.quorum(), osdMap: await testbed.osdMap(), events: testbed.events.length }
  const faultSeconds = fault.seconds ?? seconds
  const repair = await fault.begin(testbed.roles)
  const startMs = Date.now()
  const endMs = startMs + faultSeconds * 1000
  const queries: { askedMs: number; answeredMs: number; health: Health | undefined }[] = []
  const asking = (async () => {
    for (await pause(HEALTH_PAUSE_MS); Date.now() < endMs; await pause(HEALTH_PAUSE_MS)) {
      const askedMs = Date.now()
      const health = await testbed.health(HEALTH_TIMEOUT_MS).catch(() => undefined)
      // A query that the repair has helped says nothing.
      if (Date.now() < endMs) queries.push({ askedMs, answeredMs: Date.now(), health })
    }
  })()
  await pause(endMs - Date.now())
  const [loadAverage = 0] = loadavg()
  await repair()
  const repairedMs = Date.now()
  await testbed.untilClean()
  const secondsToHealthOk = (Date.now() - repairedMs) / 1000
  await Promise.all([asking, testbed.untilServed(10)])

  const requestsOf = (load: string) => testbed.requestsOf(load).filter(({ toMs }) => toMs > startMs)
  const longestOf = (load: string): number => Math.max(...requestsOf(load).map(({ fromMs, toMs }) => toMs - fromMs)) / 1000
  const requests = testbed.loads.flatMap(requestsOf)
  const answers = queries.flatMap(({ health }) => health ?? [])
  const okWhileStalled = queries.filter(
    ({ askedMs, answeredMs, health }) =>
      health?.status === 'HEALTH_OK' && requests.some(({ fromMs, toMs }) => fromMs + STALLED_MS < askedMs && toMs > answeredMs),
  )
  const { epoch, osds } = await testbed.osdMap()
  return {
    faultSeconds,
    stallSeconds: Object.fromEntries(testbed.loads.map((load) => [load, longestOf(load)])),
    requests: requests.length,
    errors: testbed.events.slice(before.events).flatMap((event) => ('error' in event ? [`${event.load}: ${event.error}`] : [])),
    wrongReads: testbed.wrongReads,
    // The epoch is odd during an election, and even after it.
    elections: Math.ceil(((await testbed.quorum()).election_epoch - before.quorum.election_epoch) / 2),
    osdMaps: epoch - before.osdMap.epoch,
    markedDown: osds.filter(({ down_at }) => down_at > before.osdMap.epoch).map(({ osd }) => `osd.${osd}`),
    health: {
      asked: queries.length,
      answered: answers.length,
      okWhileStalled: okWhileStalled.length,
      link: answers.map((health) => testbed.linkIn(health)).findLast(Boolean) ?? answers.map(otherLinkIn).findLast(Boolean),
      lastChecks: Object.keys(answers.at(-1)?.checks ?? {}),
    },
    secondsToHealthOk,
    loadAverage,
  }
}

/** The OSDs of a machine that reaches no monitor cannot report their links, and a client's link is not between two OSDs. */
function otherLinkIn({ checks }: Health): string | undefined {
  const check = checks['MON_NETSPLIT'] ?? checks['CLIENT_NETSPLIT']
  return check && JSON.stringify(check)
}
