// The check of an object's clones against the snapset of its head (Ceph's scrub_snapshot_metadata). It also counts their objects and bytes.
import type { ObjectInfo } from './object-info.ts'
import { clonedBytes } from './snapset.ts'
import { keyOf, type ObjectKey } from './types.ts'

type SnapsetError = 'headless' | 'clone_missing' | 'extra_clones' | 'size_mismatch'
export interface SnapsetVerdict {
  /** The head, or a clone without a head. */
  readonly oid: ObjectKey
  readonly errors: readonly SnapsetError[]
  /** `missing` lists clones that are in the snapset but do not exist. `extra` lists clones that exist but are not in the snapset. */
  readonly missing: readonly number[]
  readonly extra: readonly number[]
}
export interface ScrubbedObject {
  readonly oid: ObjectKey
  /** The authoritative object info, or undefined if no replica is intact. */
  readonly info: ObjectInfo | undefined
}
export interface SnapsetCheck {
  readonly verdicts: readonly SnapsetVerdict[]
  readonly objects: number
  readonly bytes: number
  /** Whether the counts are unreliable because some object has no intact replica. */
  readonly uncertain: boolean
}

/** `objects` must be in listing order, with each head after all its clones. */
export function checkSnapsets(objects: readonly ScrubbedObject[]): SnapsetCheck {
  const verdicts: SnapsetVerdict[] = []
  const sums = { objects: 0, bytes: 0 }
  let uncertain = false
  let clones: ScrubbedObject[] = []
  const orphans = (): void => {
    for (const { oid } of clones) verdicts.push({ oid, errors: ['headless'], missing: [], extra: [] })
    clones = []
  }
  for (const object of objects) {
    const { oid, info } = object
    const last = clones[0]
    if (last && keyOf({ ...last.oid, snap: 0 }) !== keyOf({ ...oid, snap: 0 })) orphans()
    if (oid.snap !== 0) {
      clones.push(object)
      continue
    }
    if (!info) {
      uncertain = true
      // The clones may be correct, so do not report them.
      clones = []
      continue
    }
    const set = info.snapshots ?? { seq: 0, clones: [] }
    const named = new Set(set.clones.map(({ id }) => id))
    const there = new Map(clones.map((clone) => [clone.oid.snap, clone]))
    const missing = [...named].filter((id) => !there.has(id))
    const extra = [...there.keys()].filter((id) => !named.has(id))
    const sizes = set.clones.some(({ id, size }) => there.get(id)?.info !== undefined && there.get(id)?.info?.size !== size)
    const errors: SnapsetError[] = [
      ...(missing.length > 0 ? (['clone_missing'] as const) : []),
      ...(extra.length > 0 ? (['extra_clones'] as const) : []),
      ...(sizes ? (['size_mismatch'] as const) : []),
    ]
    if (errors.length > 0) verdicts.push({ oid, errors, missing, extra })
    sums.objects += set.clones.length + (info.whiteout ? 0 : 1)
    sums.bytes += clonedBytes(set) + (info.whiteout ? 0 : info.size)
    clones = []
  }
  orphans()
  return { verdicts, ...sums, uncertain }
}
