// A PG's list of unreadable objects, of which no intact replica is left. The list is part of the scrub history, so every member stores it.
// Each entry has its share of the PG's scrub errors, which therefore leave with the entry.
import type { pb } from '../../../proto/mod.ts'

export interface UnreadableObject {
  readonly oid: { readonly hash: number; readonly namespace: string; readonly name: string; readonly snap: number }
  /** The part of the data that contains all damage. A length of 0 means the whole object. */
  readonly offset: number
  readonly length: number
  readonly shallowErrors: number
  readonly deepErrors: number
}
export interface UnreadableList {
  readonly unreadable: UnreadableObject[]
  /** Whether objects were left out because the list was full. Only a deep scrub can find them again. */
  readonly unreadableOverflow: boolean
  /** Increases with every change of the list. */
  readonly unreadableRevision: number
  readonly shallowErrors: number
  readonly deepErrors: number
}

/** The limits of one list. They bound the PG's record and the peering messages. */
export const UNREADABLE_OBJECTS_MAX = 1000
const UNREADABLE_NAME_CHARS_MAX = 256 << 10

/** Returns the scrub errors that belong to these entries. */
export const errorsOf = (objects: readonly UnreadableObject[]): { shallow: number; deep: number } => ({
  shallow: objects.reduce((sum, { shallowErrors }) => sum + shallowErrors, 0),
  deep: objects.reduce((sum, { deepErrors }) => sum + deepErrors, 0),
})

/** Returns as many of the first entries as a list may hold. */
export function withinLimits(objects: readonly UnreadableObject[]): UnreadableObject[] {
  let chars = 0
  return objects
    .slice(0, UNREADABLE_OBJECTS_MAX)
    .filter(({ oid }) => (chars += oid.name.length + oid.namespace.length) <= UNREADABLE_NAME_CHARS_MAX)
}

/** Replaces the entries of a list, and adjusts the scrub errors. Entries beyond the limits are dropped, but their errors are counted. */
export function withUnreadable<List extends UnreadableList>(list: List, objects: readonly UnreadableObject[]): List {
  if (objects.length === 0 && list.unreadable.length === 0) return list
  const unreadable = withinLimits(objects)
  const [before, after] = [errorsOf(list.unreadable), errorsOf(objects)]
  return {
    ...list,
    unreadable,
    unreadableOverflow: list.unreadableOverflow || unreadable.length < objects.length,
    unreadableRevision: list.unreadableRevision + 1,
    shallowErrors: Math.max(0, list.shallowErrors - before.shallow) + after.shallow,
    deepErrors: Math.max(0, list.deepErrors - before.deep) + after.deep,
  }
}

export const unreadableFromPb = ({
  oid,
  offset,
  length,
  shallowErrors,
  deepErrors,
}: pb.UnreadableObject.$Properties): UnreadableObject => ({
  oid: { hash: (oid?.hash ?? 0) >>> 0, namespace: oid?.namespace ?? '', name: oid?.name ?? '', snap: oid?.snap ?? 0 },
  offset: offset ?? 0,
  length: length ?? 0,
  shallowErrors: shallowErrors ?? 0,
  deepErrors: deepErrors ?? 0,
})
