// The resolution of ambiguous objects at the end of a repair, based on the PG's counts. Each object is locked, scanned again and repaired
// according to its current state.

import type { PgInterval } from '../common/interval.ts'
import { type ObjectVerdict, resolveByCounts } from '../core/mod.ts'
import { assumed, membersOf } from './chunk.ts'
import { compareObject } from './compare-object.ts'
import { SharedLocks } from './gate.ts'
import type { RepairHost } from './host.ts'
import { repairReplicas } from './repair.ts'

export interface Resolution {
  /** The objects that are now intact or deleted. */
  readonly settled: ReadonlySet<ObjectVerdict>
  /** The amounts to add to the scrub's totals. Undefined if they are unknown, for example because clients changed some of the objects. */
  readonly counts: { readonly objects: number; readonly bytes: number } | undefined
}
const sizeOf = ({ info }: ObjectVerdict): number => info?.size ?? 0

/** `left` is the PG's counts minus all unambiguous objects. */
export async function resolveAmbiguous(
  pg: RepairHost,
  doubts: readonly ObjectVerdict[],
  left: { objects: number; bytes: number },
  interval: PgInterval,
): Promise<Resolution> {
  const answer = resolveByCounts(
    doubts.map((verdict) => {
      const without = verdict.shards.filter(({ copy }) => !copy).length
      return { oid: verdict.oid, bytes: sizeOf(verdict), mostLackIt: without * 2 > verdict.shards.length }
    }),
    left,
  )
  const settled = new Set<ObjectVerdict>()
  let untouched = answer !== undefined
  for (const doubt of answer ? doubts : []) {
    if (interval !== pg.interval) break
    const { oid } = doubt
    const locks = new SharedLocks([pg.objects.get(oid)])
    try {
      await locks.held
      if (interval !== pg.interval) break
      const look = async (): Promise<ObjectVerdict | undefined> => {
        const maps = await pg.scrubber.exchange.ask({ range: { after: undefined, until: undefined }, objects: [oid], deep: true }, interval)
        const copies = maps?.copies.values().next().value ?? new Map()
        const logged = maps?.logged.values().next().value
        if (logged) untouched = false
        return compareObject(pg, oid, membersOf(pg), copies, logged ?? assumed(oid, copies.values(), answer === 'removed'), interval)
      }
      const verdict = await look()
      if (interval !== pg.interval) break
      if (verdict) {
        await repairReplicas(pg, [verdict], interval)
        if (interval !== pg.interval || (await look())) continue
      }
      settled.add(doubt)
    } finally {
      if (interval === pg.interval) locks.release()
    }
  }
  const there = answer === 'there' ? [...settled] : []
  const counts = { objects: there.length, bytes: there.reduce((sum, verdict) => sum + sizeOf(verdict), 0) }
  return { settled, counts: untouched && settled.size === doubts.length ? counts : undefined }
}
