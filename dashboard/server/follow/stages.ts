// Lays the events that OSDs have noted of one operation on the client's time line. Each has a clock of its own, so only durations are compared:
// what a round trip took beyond the work at its far end is halved between the way there and the way back.
import type { OpEvent } from '../../../src/osd/mod.ts'
import type { Stage } from '../../contract/follow.ts'

/** None, if no OSD tells that it has answered. */
export function stagesOf(totalMs: number, byOsd: ReadonlyMap<number, readonly OpEvent[]>): Stage[] {
  const when = (osd: number, wanted: OpEvent['event']): number | undefined => byOsd.get(osd)?.findLast(({ event }) => event === wanted)?.ms
  const primary = [...byOsd.keys()].find((osd) => when(osd, 'done') !== undefined)
  if (primary === undefined) return []
  const done = when(primary, 'done') ?? 0
  const started = when(primary, 'started') ?? 0
  const ordered = when(primary, 'ordered')
  const travel = Math.max(0, totalMs - done) / 2
  /** By the primary's clock. */
  const stage = (what: Stage['what'], osd: number | undefined, from: number, to: number): Stage => ({
    what,
    osd,
    fromMs: travel + from,
    ms: Math.max(0, to - from),
  })
  const commits = (byOsd.get(primary) ?? []).flatMap(({ event, osd, ms: heard }) => {
    if (event !== 'commit_rec' || osd === undefined || ordered === undefined) return []
    const worked = osd === primary ? undefined : when(osd, 'commit_sent')
    if (worked === undefined) return [stage('commit', osd, ordered, heard)]
    const hop = Math.max(0, heard - ordered - worked) / 2
    return [
      stage('forward', osd, ordered, ordered + hop),
      stage('commit', osd, ordered + hop, heard - hop),
      stage('ack', osd, heard - hop, heard),
    ]
  })
  return [
    stage('request', undefined, -travel, 0),
    stage('queue', primary, 0, started),
    ordered === undefined ? stage('read', primary, started, done) : stage('prepare', primary, started, ordered),
    ...commits,
    stage('reply', undefined, done, done + travel),
  ]
}
