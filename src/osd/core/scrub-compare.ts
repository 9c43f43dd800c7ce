// Compares the copies of one object: finds what is wrong with each by itself, which one is authoritative, and in what the others differ from
// it. Words are Ceph's (`rados list-inconsistent-obj`). Pure.
//
// The authoritative copy is one that is whole by itself (readable, of the size and digest that its record says), of the newest version among
// those, and like most of those. Where as many are one way as another, nothing tells which is right: then no copy is blamed.
//
// Whether an object should be there at all, the members' logs tell (scrub-logged.ts): what they say was removed is not brought back, and where they
// know of a later version than any copy has, no copy is right. Of an object that the logs do not reach back to, a copy that no more members have than
// lack it is in doubt (scrub-ambiguous.ts).
import { compareEversion, type Eversion, ZERO_VERSION } from '../../base/mod.ts'
import type { ObjectInfo } from './object-info.ts'
import type { LoggedObject } from './scrub-logged.ts'
import type { ObjectKey } from './types.ts'

/** One member's copy. Digests of data and omap are there after a deep look that could read them. */
export interface ScrubCopy {
  readonly oid: ObjectKey
  readonly size: number
  readonly record: ObjectInfo | 'missing' | 'corrupted'
  readonly recordDigest: number
  /** Of every attribute but the record. */
  readonly attrs: ReadonlyMap<string, number>
  readonly dataDigest: number | undefined
  readonly omapDigest: number | undefined
  /** Of a deep look. */
  readonly omapBytes: number
  readonly omapKeys: number
  readonly statError: boolean
  readonly readError: boolean
}

/** In what copies differ. */
export type ObjectError =
  | 'object_info_inconsistency'
  | 'snapset_inconsistency'
  | 'data_digest_mismatch'
  | 'omap_digest_mismatch'
  | 'size_mismatch'
  | 'attr_value_mismatch'
  | 'attr_name_mismatch'
/** What is wrong with one copy: by itself, or against the authoritative one. */
export type ShardError =
  | 'missing'
  | 'stat_error'
  | 'read_error'
  | 'info_missing'
  | 'info_corrupted'
  | 'obj_size_info_mismatch'
  | 'data_digest_mismatch_info'
  | 'ec_hash_mismatch'
  /** Our own words: the log has removed it since; the log knows of a later version. */
  | 'removed_in_log'
  | 'older_than_log'
  | ObjectError

export interface ShardVerdict {
  readonly member: number
  readonly copy: ScrubCopy | undefined
  readonly errors: readonly ShardError[]
}
export interface ObjectVerdict {
  readonly oid: ObjectKey
  /** Whose copy is right; undefined: nobody's. */
  readonly authoritative: number | undefined
  /** As many copies are one way as another: the authoritative one is only the primary's, or the first. */
  readonly contested: boolean
  readonly info: ObjectInfo | undefined
  readonly errors: readonly ObjectError[]
  readonly shards: readonly ShardVerdict[]
  /** Of an erasure-coded object: whose shards a repair makes anew. The others are enough for it. */
  readonly remade?: readonly number[]
  /** It was removed at this version: copies that are there are left over. */
  readonly removed?: Eversion
  /** This version was logged, and no member has it any more. */
  readonly lost?: Eversion
  /** Whether it was removed or lost nothing tells by itself. */
  readonly doubtful?: true
}

/** Found without reading data and omap: counted as shallow. */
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

/** Copies to be replaced by the authoritative one, or to be removed. */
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

/** What a copy contradicts itself with. */
function ownErrors(copy: ScrubCopy | undefined, upTo: Eversion, storedSize: (size: number) => number): ShardError[] {
  if (!copy) return ['missing']
  const errors: ShardError[] = []
  if (copy.statError) errors.push('stat_error')
  if (copy.readError) errors.push('read_error')
  if (copy.record === 'missing' && !copy.statError) errors.push('info_missing')
  if (copy.record === 'corrupted') errors.push('info_corrupted')
  const info = infoOf(copy)
  if (!info || copy.statError) return errors
  // A version that the PG has not reached is no version.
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
/** Those that are alike, the largest group first; groups as large come as their first members do. */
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
  /** undefined: no member's log reaches back to the object's last change. */
  readonly logged: LoggedObject | undefined
  /** Members whose OSDs have lost records: against others their copies have no vote. */
  readonly doubtful?: readonly number[]
  /** What a member keeps of an object of so many bytes. */
  readonly storedSize?: (size: number) => number
}
type Copies = ReadonlyMap<number, ScrubCopy | undefined>

const versionOf = (copy: ScrubCopy | undefined): Eversion | undefined => (copy?.statError ? undefined : infoOf(copy)?.version)
const isNewer = (version: Eversion | undefined, than: Eversion): boolean => version !== undefined && compareEversion(version, than) > 0

/** The object was removed, and not made anew since: whoever has it is wrong. */
function leftOver(oid: ObjectKey, copies: Copies, removed: Eversion, own: ReadonlyMap<number, ShardError[]>): ObjectVerdict | undefined {
  const shards = [...copies].map(([member, copy]): ShardVerdict => {
    return { member, copy, errors: copy ? [...(own.get(member) ?? []), 'removed_in_log'] : [] }
  })
  if (shards.every(({ copy }) => !copy)) return undefined
  return { oid, authoritative: undefined, contested: false, info: undefined, errors: [], shards, removed }
}
/** No copy that can be read is of the version that was logged. It is lost unless one that cannot be read may be of it. */
function noneUpToDate(oid: ObjectKey, copies: Copies, logged: Eversion, own: ReadonlyMap<number, ShardError[]>): ObjectVerdict {
  const shards = [...copies].map(([member, copy]): ShardVerdict => {
    const version = versionOf(copy)
    const outdated = version && isNewer(logged, version)
    return { member, copy, errors: [...(own.get(member) ?? []), ...(outdated ? (['older_than_log'] as const) : [])] }
  })
  const lost = shards.every(({ copy, errors }) => !copy || errors.includes('older_than_log'))
  return { oid, authoritative: undefined, contested: false, info: undefined, errors: [], shards, ...(lost ? { lost: logged } : {}) }
}

/** `copies`: of every acting member, the primary first. undefined: all are whole and alike. */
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

/** Errors as they are counted: bad copies, shallow and deep; an object that no copy is blamed for counts once. */
export function countErrors({ shards, errors, authoritative }: ObjectVerdict): { shallow: number; deep: number } {
  const count = { shallow: 0, deep: 0 }
  for (const shard of shards) if (shard.errors.length > 0) count[shard.errors.some(isShallow) ? 'shallow' : 'deep']++
  if (count.shallow + count.deep === 0) count[errors.some(isShallow) || authoritative === undefined ? 'shallow' : 'deep']++
  return count
}
