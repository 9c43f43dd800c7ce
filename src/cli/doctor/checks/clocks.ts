// Checks that this machine's clock is not earlier than the stored data, and that the monitors' clocks agree with it and with each other.
import { statSync } from 'node:fs'
import { isExpected, isoStamp } from '../../../base/mod.ts'
import { daemonContents } from '../../../datadir/contents.ts'
import { daemonsOf, paths } from '../../../datadir/layout.ts'
import { surveyFolder } from '../../../env/node/mod.ts'
import { attempt, error, type Finding, ok, unchecked, warning } from '../finding.ts'
import type { Monitors } from '../monitors.ts'
import type { Folder } from '../subject.ts'

/** Leases use monotonic clocks, so a small difference only disorders timestamps. */
const NOTICEABLE_MS = 5000
/** The tolerance of the cluster's tickets. S3 refuses signatures at 15 minutes. */
const HARMFUL_MS = 300_000
const SYNCHRONISE = 'Synchronise the clock of every machine, for example with chrony or systemd-timesyncd.'

const problemAt = (differenceMs: number) => (differenceMs > HARMFUL_MS ? error : warning)
const secondsOf = (ms: number): number => Math.round(ms / 1000)

export function checkStoredTimes({ dir, cluster }: Folder): Finding[] {
  if (!cluster) return []
  const files = daemonsOf(cluster.layout).flatMap(({ name, kind }) => surveyFolder(paths.data(dir, name), daemonContents[kind]).files)
  const times = files.map((path) => statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0)
  const newestMs = times.reduce((a, b) => Math.max(a, b), Date.parse(cluster.layout.createdAt) || 0)
  const behindMs = newestMs - Date.now()
  if (behindMs <= NOTICEABLE_MS) return [ok('CLOCK_AFTER_DATA', "This machine's clock is not earlier than the stored data.")]
  const cause = `This machine's clock shows ${isoStamp(Date.now())}, but data was stored at ${isoStamp(newestMs)}.`
  const remedy =
    'Correct the clock, because retention periods and lifecycle rules depend on it. If it is correct now, it was ahead earlier.'
  return [problemAt(behindMs)('CLOCK_BEFORE_DATA', cause, remedy, { behind_seconds: secondsOf(behindMs) })]
}

/** The range in which a clock is ahead of this machine's. A slow reply widens the range, and so never looks like a skew. */
export interface Offset {
  readonly name: string
  readonly leastMs: number
  readonly mostMs: number
}

export function skewOf(monitors: readonly Offset[]): Finding {
  const all = [{ name: 'this machine', leastMs: 0, mostMs: 0 }, ...monitors]
  const ahead = all.reduce((a, b) => (b.leastMs > a.leastMs ? b : a))
  const behind = all.reduce((a, b) => (b.mostMs < a.mostMs ? b : a))
  const skewMs = ahead.leastMs - behind.mostMs
  if (skewMs <= NOTICEABLE_MS) return ok('CLOCKS_AGREE', `This machine's clock agrees with ${monitors.map(({ name }) => name).join(', ')}.`)
  const cause = `The clock of ${ahead.name} is ${secondsOf(skewMs)} seconds ahead of the clock of ${behind.name}.`
  return problemAt(skewMs)('CLOCK_SKEW', cause, SYNCHRONISE, { skew_seconds: secondsOf(skewMs) })
}

export async function checkSkew(monitors: Monitors): Promise<Finding[]> {
  const { monmap, quorum_names } = await monitors.quorum()
  const offsets = new Map<string, Offset>()
  const measure = async (id: string): Promise<Finding[]> => {
    const unread = (why: string, remedy: string) => [unchecked('CLOCK_UNREAD', `The clock of mon.${id} was not read: ${why}.`, remedy)]
    if (!quorum_names.includes(id)) return unread('it is not in the quorum', 'Start that monitor.')
    try {
      const [sentMs, timeMs, receivedMs] = [Date.now(), await monitors.timeOf(id), Date.now()]
      offsets.set(id, { name: `mon.${id}`, leastMs: timeMs - receivedMs, mostMs: timeMs - sentMs })
      return []
    } catch (thrown) {
      if (isExpected(thrown, 'EINVAL')) return unread('it runs an earlier release', 'Upgrade it, or compare the clocks yourself.')
      return unread((thrown as Error).message, 'Check that this machine can reach that monitor, and that the key may read from it.')
    }
  }
  const unread = await Promise.all(monmap.mons.map(({ name }) => attempt(() => measure(name))))
  const measured = monmap.mons.flatMap(({ name }) => offsets.get(name) ?? [])
  return [...(measured.length > 0 ? [skewOf(measured)] : []), ...unread.flat()]
}
