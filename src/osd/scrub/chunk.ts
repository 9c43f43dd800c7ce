// The comparison of one scrub chunk. Each object's replicas are compared with each other and with the logs, and totals are collected for
// the check of the PG's counts.
import { compareEversion, type Eversion, ZERO_VERSION } from '../../base/mod.ts'
import type { PgInterval } from '../common/interval.ts'
import {
  compareStored,
  infoOf,
  keyOf,
  type LoggedObject,
  type ObjectInfo,
  type ObjectKey,
  type ObjectVerdict,
  type ScrubbedObject,
  type ScrubCopy,
} from '../core/mod.ts'
import { compareObject } from './compare-object.ts'
import type { ScrubMaps } from './exchange.ts'
import type { RepairHost } from './host.ts'

export interface ComparedChunk {
  readonly verdicts: ObjectVerdict[]
  /** The objects that are known to exist. */
  readonly objects: ScrubbedObject[]
  /** The ambiguous heads, for which the chunk does not show whether they were deleted or lost. */
  readonly doubts: ObjectVerdict[]
  /** The omap totals of the authoritative replicas. */
  readonly omapBytes: number
  readonly omapKeys: number
  /** The omaps that exceed the large omap thresholds. */
  readonly largeOmaps: readonly LargeOmap[]
}
export interface LargeOmap {
  readonly oid: ObjectKey
  readonly keys: number
  readonly bytes: number
}

const newestOf = (copies: Iterable<ScrubCopy>): Eversion =>
  [...copies].map((copy) => infoOf(copy)?.version ?? ZERO_VERSION).reduce((a, b) => (compareEversion(a, b) >= 0 ? a : b), ZERO_VERSION)
/** Builds the log entry that an object would have if it had not been trimmed. */
export const assumed = (oid: ObjectKey, copies: Iterable<ScrubCopy>, removed: boolean): LoggedObject => ({
  oid,
  version: newestOf(copies),
  removed,
})
export const membersOf = ({ core }: RepairHost): number[] => [core.whoami, ...core.now.acting.filter((member) => member !== core.whoami)]

export async function compareChunk(pg: RepairHost, { copies: found, logged }: ScrubMaps, interval: PgInterval): Promise<ComparedChunk> {
  const members = membersOf(pg)
  const oids = new Map<string, ObjectKey>()
  for (const [key, copies] of found) for (const { oid } of copies.values()) oids.set(key, oid)
  // An object that is in the logs but on no member has been lost by all of them.
  for (const [key, { oid, removed }] of logged) if (!removed) oids.set(key, oid)
  const verdicts: ObjectVerdict[] = []
  const objects: ScrubbedObject[] = []
  const doubts: ObjectVerdict[] = []
  const heads = new Map<string, ObjectInfo | undefined>()
  let [omapBytes, omapKeys] = [0, 0]
  const largeOmaps: LargeOmap[] = []
  const { options } = pg.host
  const keysMax = options.get('osd_deep_scrub_large_omap_object_key_threshold')
  const bytesMax = options.get('osd_deep_scrub_large_omap_object_value_sum_threshold')
  // Process heads first, because their snapsets show which clones should exist.
  for (const [key, oid] of [...oids].sort(([, a], [, b]) => Number(a.snap !== 0) - Number(b.snap !== 0))) {
    const copies = found.get(key) ?? new Map<number, ScrubCopy>()
    let verdict = await compareObject(pg, oid, members, copies, logged.get(key), interval)
    if (verdict?.doubtful && oid.snap !== 0) {
      const head = heads.get(keyOf({ ...oid, snap: 0 }))
      const named = head?.snapshots?.clones.some(({ id }) => id === oid.snap) ?? false
      if (head) verdict = await compareObject(pg, oid, members, copies, assumed(oid, copies.values(), !named), interval)
    }
    if (verdict) verdicts.push(verdict)
    if (verdict?.removed) continue
    if (verdict?.doubtful && oid.snap === 0 && verdict.info && !verdict.info.snapshots) {
      doubts.push(verdict)
      continue
    }
    const [one] = copies.values()
    const info = verdict ? (verdict.doubtful ? undefined : verdict.info) : infoOf(one)
    if (oid.snap === 0) heads.set(key, info)
    objects.push({ oid, info })
    const right = verdict?.shards.find(({ member }) => member === verdict.authoritative)?.copy ?? one
    const [bytes, keys] = [right?.omapBytes ?? 0, right?.omapKeys ?? 0]
    omapBytes += bytes
    omapKeys += keys
    if (keys > keysMax || bytes > bytesMax) largeOmaps.push({ oid, keys, bytes })
  }
  return { verdicts, objects: objects.sort((a, b) => compareStored(a.oid, b.oid)), doubts, omapBytes, omapKeys, largeOmaps }
}
