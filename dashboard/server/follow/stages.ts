// Places the events that OSDs recorded for one operation on the client's time axis. Each daemon has its own clock, so only durations are
// compared.
// The part of a round trip that was not spent at the remote end is split equally between the two directions.
import type { OpEvent } from '../../../src/osd/mod.ts'
import type { Stage } from '../../contract/follow.ts'

/** Returns no stages if no OSD reports that it replied. */
export function stagesOf(totalMs: number, byOsd: ReadonlyMap<number, readonly OpEvent[]>): Stage[] {
  const when = (osd: number, wanted: OpEvent['event']): number | undefined => byOsd.get(osd)?.findLast(({ event }) => event === wanted)?.ms
  const primary = [...byOsd.keys()].find((osd) => when(osd, 'done') !== undefined)
  if (primary === undefined) return []
  const done = when(primary, 'done') ?? 0
  const started = when(primary, 'started') ?? 0
  const ordered = when(primary, 'ordered')
  const travel = Math.max(0, totalMs - done) / 2
  /** `from` and `to` are on the primary's clock. */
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
