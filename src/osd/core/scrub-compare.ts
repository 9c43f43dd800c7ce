// Comparison of the replicas of one object. Finds the errors in each replica, selects the authoritative one and reports how the others
// differ from it. The error names are Ceph's (`rados list-inconsistent-obj`). Pure.
//
// The authoritative replica is self-consistent (readable, with the size and digest in its object info), has the newest version among the
// self-consistent replicas, and agrees with the majority of those. In a tie, no replica is marked as bad.
//
// The members' logs decide whether the object should exist (scrub-logged.ts). An object that the logs show as deleted is not restored. If
// the logs have a later version than any replica, no replica is authoritative. An object that is older than the logs is ambiguous if at
// least half of the members lack it (scrub-ambiguous.ts).
import { compareEversion, type Eversion, ZERO_VERSION } from '../../base/mod.ts'
import type { ObjectInfo } from './object-info.ts'
import type { LoggedObject } from './scrub-logged.ts'
import type { ObjectKey } from './types.ts'

/** One member's replica. The data and omap digests are present after a deep scrub that could read them. */
export interface ScrubCopy {
  readonly oid: ObjectKey
  readonly size: number
  readonly record: ObjectInfo | 'missing' | 'corrupted'
  readonly recordDigest: number
  /** The digests of all attributes except the object info. */
  readonly attrs: ReadonlyMap<string, number>
  readonly dataDigest: number | undefined
  readonly omapDigest: number | undefined
  /** Set by a deep scrub. */
  readonly omapBytes: number
  readonly omapKeys: number
  readonly statError: boolean
  readonly readError: boolean
}

/** The ways in which replicas can differ. */
type ObjectError =
  | 'object_info_inconsistency'
  | 'snapset_inconsistency'
  | 'data_digest_mismatch'
  | 'omap_digest_mismatch'
  | 'size_mismatch'
  | 'attr_value_mismatch'
  | 'attr_name_mismatch'
/** An error in one replica, found either by itself or by comparison with the authoritative replica. */
export type ShardError =
  | 'missing'
  | 'stat_error'
  | 'read_error'
  | 'info_missing'
  | 'info_corrupted'
  | 'obj_size_info_mismatch'
  | 'data_digest_mismatch_info'
  | 'ec_hash_mismatch'
  /** Specific to Sepiola: the log has since deleted the object, or has a later version of it. */
  | 'removed_in_log'
  | 'older_than_log'
  | ObjectError

interface ShardVerdict {
  readonly member: number
  readonly copy: ScrubCopy | undefined
  readonly errors: readonly ShardError[]
}
export interface ObjectVerdict {
  readonly oid: ObjectKey
  /** The member with the authoritative replica, or undefined if there is none. */
  readonly authoritative: number | undefined
  /** Whether the vote was tied. The authoritative replica is then merely the primary's, or the first. */
  readonly contested: boolean
  readonly info: ObjectInfo | undefined
  readonly errors: readonly ObjectError[]
  readonly shards: readonly ShardVerdict[]
  /** For an erasure-coded object: the members whose shards a repair rebuilds. The other shards are sufficient for that. */
  readonly remade?: readonly number[]
  /** The version at which the object was deleted. Any existing replicas are leftovers. */
  readonly removed?: Eversion
  /** A logged version that no member has any more. */
  readonly lost?: Eversion
  /** Set if the replicas and logs do not show whether the object was deleted or lost. */
  readonly doubtful?: true
}

/** The errors that can be found without reading the data or the omap. */
const SHALLOW: ReadonlySet<ShardError> = new Set<ShardError>([
  'missing',
  'stat_error',
  'info_missing',
  'info_corrupted',
  'obj_size_info_mismatch',
  'object_info_inconsistency',
  'snapset_inconsistency',
  'size_mismatch',
  'attr_value_mismatch',
  'attr_name_mismatch',
  'removed_in_log',
  'older_than_log',
])
const isShallow = (error: ShardError): boolean => SHALLOW.has(error)

/** Returns the members whose replica must be replaced with the authoritative one, or removed. */
export const badMembers = ({ authoritative, contested, shards, remade, removed, doubtful }: ObjectVerdict): readonly number[] => {
  if (doubtful) return []
  if (removed) return shards.filter(({ copy }) => copy).map(({ member }) => member)
  if (remade) return remade
  if (authoritative === undefined) return []
  const right = shards.find(({ member }) => member === authoritative)?.copy
  return shards
    .filter(
      ({ member, copy, errors }) => member !== authoritative && (errors.length > 0 || (contested && differences(copy, right).length > 0)),
    )
    .map(({ member }) => member)
}

export const infoOf = (copy: ScrubCopy | undefined): ObjectInfo | undefined =>
  copy && typeof copy.record === 'object' ? copy.record : undefined

/** Returns the errors that a replica shows without comparison to the others. */
function ownErrors(copy: ScrubCopy | undefined, upTo: Eversion, storedSize: (size: number) => number): ShardError[] {
  if (!copy) return ['missing']
  const errors: ShardError[] = []
  if (copy.statError) errors.push('stat_error')
  if (copy.readError) errors.push('read_error')
  if (copy.record === 'missing' && !copy.statError) errors.push('info_missing')
  if (copy.record === 'corrupted') errors.push('info_corrupted')
  const info = infoOf(copy)
  if (!info || copy.statError) return errors
  // A version later than the PG's last update is invalid.
  if (compareEversion(info.version, upTo) > 0) errors.push('info_corrupted')
  if (storedSize(info.size) !== copy.size) errors.push('obj_size_info_mismatch')
  if (info.dataDigest !== undefined && copy.dataDigest !== undefined && info.dataDigest !== copy.dataDigest)
    errors.push('data_digest_mismatch_info')
  return errors
}

function differences(copy: ScrubCopy | undefined, right: ScrubCopy | undefined): ObjectError[] {
  if (!copy || !right || copy.statError || right.statError) return []
  const errors: ObjectError[] = []
  const [mine, theirs] = [infoOf(copy), infoOf(right)]
  if (mine && theirs && copy.recordDigest !== right.recordDigest) {
    errors.push('object_info_inconsistency')
    if (JSON.stringify(mine.snapshots) !== JSON.stringify(theirs.snapshots)) errors.push('snapset_inconsistency')
  }
  const differ = (a: number | undefined, b: number | undefined): boolean => a !== undefined && b !== undefined && a !== b
  if (differ(copy.dataDigest, right.dataDigest)) errors.push('data_digest_mismatch')
  if (differ(copy.omapDigest, right.omapDigest)) errors.push('omap_digest_mismatch')
  if (copy.size !== right.size) errors.push('size_mismatch')
  const names = new Set([...copy.attrs.keys(), ...right.attrs.keys()])
  let [value, name] = [false, false]
  for (const attr of names) {
    if (!copy.attrs.has(attr) || !right.attrs.has(attr)) name = true
    else if (copy.attrs.get(attr) !== right.attrs.get(attr)) value = true
  }
  if (value) errors.push('attr_value_mismatch')
  if (name) errors.push('attr_name_mismatch')
  return errors
}

interface Candidate {
  readonly member: number
  readonly copy: ScrubCopy
  readonly info: ObjectInfo
}

interface Group {
  readonly members: readonly Candidate[]
  readonly votes: number
}
/** Groups identical replicas, with the most votes first. Groups with equal votes keep the order of their first members. */
function grouped(candidates: readonly Candidate[], doubtful: readonly number[]): Group[] {
  const groups: Candidate[][] = []
  for (const one of candidates) {
    const group = groups.find(([first]) => differences(one.copy, (first as Candidate).copy).length === 0)
    if (group) group.push(one)
    else groups.push([one])
  }
  const mayVote = candidates.some(({ member }) => !doubtful.includes(member))
  return groups
    .map((members) => ({ members, votes: mayVote ? members.filter(({ member }) => !doubtful.includes(member)).length : members.length }))
    .sort((a, b) => b.votes - a.votes)
}

export interface CompareContext {
  /** The PG's last update. */
  readonly upTo: Eversion
  /** The object's last log entry, or undefined if no member's log reaches back to it. */
  readonly logged: LoggedObject | undefined
  /** The members whose OSDs have lost records. Their replicas have no vote against other replicas. */
  readonly doubtful?: readonly number[]
  /** Returns the size that one member stores for an object of the given size. */
  readonly storedSize?: (size: number) => number
}
type Copies = ReadonlyMap<number, ScrubCopy | undefined>

const versionOf = (copy: ScrubCopy | undefined): Eversion | undefined => (copy?.statError ? undefined : infoOf(copy)?.version)
const isNewer = (version: Eversion | undefined, than: Eversion): boolean => version !== undefined && compareEversion(version, than) > 0

/** The verdict for an object that was deleted and not re-created. Every existing replica is an error. */
function leftOver(oid: ObjectKey, copies: Copies, removed: Eversion, own: ReadonlyMap<number, ShardError[]>): ObjectVerdict | undefined {
  const shards = [...copies].map(([member, copy]): ShardVerdict => {
    return { member, copy, errors: copy ? [...(own.get(member) ?? []), 'removed_in_log'] : [] }
  })
  if (shards.every(({ copy }) => !copy)) return undefined
  return { oid, authoritative: undefined, contested: false, info: undefined, errors: [], shards, removed }
}
/** The verdict when no readable replica has the logged version. The object is lost unless an unreadable replica may have that version. */
function noneUpToDate(oid: ObjectKey, copies: Copies, logged: Eversion, own: ReadonlyMap<number, ShardError[]>): ObjectVerdict {
  const shards = [...copies].map(([member, copy]): ShardVerdict => {
    const version = versionOf(copy)
    const outdated = version && isNewer(logged, version)
    return { member, copy, errors: [...(own.get(member) ?? []), ...(outdated ? (['older_than_log'] as const) : [])] }
  })
  const lost = shards.every(({ copy, errors }) => !copy || errors.includes('older_than_log'))
  return { oid, authoritative: undefined, contested: false, info: undefined, errors: [], shards, ...(lost ? { lost: logged } : {}) }
}

/** `copies` has an entry for every acting member, the primary first. Returns undefined if all replicas are intact and identical. */
export function compareCopies(
  oid: ObjectKey,
  copies: Copies,
  { upTo, logged, doubtful: unsure = [], storedSize = (size) => size }: CompareContext,
): ObjectVerdict | undefined {
  const own = new Map([...copies].map(([member, copy]) => [member, ownErrors(copy, upTo, storedSize)] as const))
  if (logged?.removed && ![...copies.values()].some((copy) => isNewer(versionOf(copy), logged.version)))
    return leftOver(oid, copies, logged.version, own)
  const whole: Candidate[] = []
  for (const [member, copy] of copies) {
    const info = infoOf(copy)
    if (copy && info && own.get(member)?.length === 0) whole.push({ member, copy, info })
  }
  const newest = whole.reduce<Candidate | undefined>(
    (best, one) => (best && compareEversion(best.info.version, one.info.version) >= 0 ? best : one),
    undefined,
  )
  if (logged && !logged.removed && isNewer(logged.version, newest?.info.version ?? ZERO_VERSION))
    return noneUpToDate(oid, copies, logged.version, own)
  const groups = grouped(
    whole.filter(({ info }) => newest && compareEversion(info.version, newest.info.version) === 0),
    unsure,
  )
  const [first, second] = groups
  const contested = first !== undefined && second !== undefined && first.votes === second.votes
  const right = first?.members[0]
  const errors = new Set<ObjectError>()
  const shards = [...copies].map(([member, copy]): ShardVerdict => {
    const mine = own.get(member) ?? []
    const against = right ? differences(copy, right.copy) : []
    for (const error of against) errors.add(error)
    const tied = contested && groups.some(({ members, votes }) => votes === first.votes && members.some((one) => one.member === member))
    return { member, copy, errors: [...mine, ...(tied ? [] : against)] }
  })
  if (errors.size === 0 && shards.every((shard) => shard.errors.length === 0)) return undefined
  const without = shards.filter(({ copy }) => !copy).length
  const doubtful = !logged && without > 0 && without >= shards.length - without
  return {
    oid,
    authoritative: right?.member,
    contested,
    info: right?.info,
    errors: [...errors],
    shards,
    ...(doubtful ? { doubtful } : {}),
  }
}

/** Counts the bad replicas as shallow or deep errors. An inconsistent object without a bad replica counts as one error. */
export function countErrors({ shards, errors, authoritative }: ObjectVerdict): { shallow: number; deep: number } {
  const count = { shallow: 0, deep: 0 }
  for (const shard of shards) if (shard.errors.length > 0) count[shard.errors.some(isShallow) ? 'shallow' : 'deep']++
  if (count.shallow + count.deep === 0) count[errors.some(isShallow) || authoritative === undefined ? 'shallow' : 'deep']++
  return count
}
