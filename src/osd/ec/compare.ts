// Comparison of the shards of one object. Object infos and attributes are compared as for replicas. Data is checked with digests that
// satisfy the erasure code (digest.ts). With k + 2 shards, the digests identify a bad shard. With k + 1, they only show that some shard is
// bad. The object is then read and checked against the whole-object digest in its object info, if there is one.

import type { PgInterval } from '../common/interval.ts'
import {
  badMembers,
  compareCopies,
  Digest,
  infoOf,
  type LoggedObject,
  type ObjectInfo,
  type ObjectKey,
  type ObjectVerdict,
  type PgCore,
  type ScrubCopy,
  shardOf,
} from '../core/mod.ts'
import type { ErasureCode } from './codec/reed-solomon.ts'
import { digestChunk } from './digest.ts'
import type { PgShards } from './shards.ts'

/** The maximum number of readable but corrupt shards that can be identified in one object. */
const WRONG_MAX = 2
const PIECE_BYTES = 1 << 20

type Digests = ReadonlyMap<number, number>

/** Returns the shards whose digest differs from the value computed from the `right` shards, of which there must be at least k. */
export function inconsistentShards(code: ErasureCode, digests: Digests, right: ReadonlySet<number>): number[] {
  const all = [...digests.keys()]
  const chunks = new Map([...digests].filter(([shard]) => right.has(shard)).map(([shard, value]) => [shard, digestChunk(value)]))
  const basis = new Map([...chunks].sort(([a], [b]) => a - b).slice(0, code.k))
  const made = code.decode(basis, all)
  return all.filter((shard) => !digestChunk(digests.get(shard) as number).every((byte, i) => byte === made.get(shard)?.[i]))
}

function* subsets(items: readonly number[], size: number, from = 0): Generator<number[]> {
  if (size === 0) yield []
  else for (let i = from; i < items.length; i++) for (const rest of subsets(items, size - 1, i + 1)) yield [items[i] as number, ...rest]
}
/**
 * Returns the bad shards, such that more than k others remain and are consistent. Returns undefined if the bad shards cannot be identified.
 */
export function wrongShards(code: ErasureCode, digests: Digests): number[] | undefined {
  const all = [...digests.keys()]
  if (all.length <= code.k) return []
  for (let count = 0; count <= WRONG_MAX && all.length - count > code.k; count++) {
    for (const out of subsets(all, count)) {
      const left = new Set(all.filter((shard) => !out.includes(shard)))
      if (inconsistentShards(code, digests, left).every((shard) => out.includes(shard))) return out
    }
  }
  return undefined
}

/** `copies` has an entry for every acting member, the primary first. Returns undefined if there is no error. */
export async function compareShards(
  core: PgCore,
  shards: PgShards,
  oid: ObjectKey,
  copies: ReadonlyMap<number, ScrubCopy | undefined>,
  logged: LoggedObject | undefined,
  interval: PgInterval,
): Promise<ObjectVerdict | undefined> {
  const { code, layout } = shards
  // Every shard has different data, so the data digests are checked with the erasure code below.
  const bare = new Map([...copies].map(([member, copy]) => [member, copy && { ...copy, dataDigest: undefined }]))
  const found = compareCopies(oid, bare, {
    upTo: core.info.lastUpdate,
    logged,
    doubtful: core.doubtful,
    storedSize: (size) => layout.shardSize(size),
  })
  if (found?.removed || found?.lost || found?.doubtful) return found
  const bad = new Set(found && badMembers(found))
  const good = new Map([...copies.keys()].filter((member) => !bad.has(member)).map((member) => [shardOf(member), member]))
  const digests = new Map<number, number>()
  for (const [shard, member] of good) {
    const digest = copies.get(member)?.dataDigest
    if (digest !== undefined) digests.set(shard, digest)
  }
  const info = found ? found.info : infoOf([...copies.values()][0])
  const wrong = wrongShards(code, digests) ?? (info && (await wrongByRecord(core, shards, oid, info, good, digests, interval)))
  if (!found && wrong?.length === 0) return undefined
  const wrongMembers = wrong?.map((shard) => good.get(shard)) ?? []
  const verdicts = found?.shards ?? [...copies.keys()].map((member) => ({ member, errors: [] }))
  // If the bad shard cannot be identified, trust the data shards, so that what clients read does not change.
  const data = new Set([...digests.keys()].filter((shard) => shard < code.k))
  const doubtful = wrong ?? (data.size === code.k ? inconsistentShards(code, digests, data) : [...digests.keys()])
  for (const shard of doubtful) good.delete(shard)
  return {
    oid,
    authoritative: found && found.authoritative === undefined ? undefined : [...good.values()][0],
    contested: (found?.contested ?? false) || wrong === undefined,
    info,
    errors: [...(found?.errors ?? []), ...(wrong ? [] : (['data_digest_mismatch'] as const))],
    shards: verdicts.map(({ member, errors }) => ({
      member,
      copy: copies.get(member),
      errors: wrongMembers.includes(member) ? [...errors, 'ec_hash_mismatch'] : errors,
    })),
    remade: !info || good.size < code.k ? [] : [...copies.keys()].filter((member) => good.get(shardOf(member)) !== member),
  }
}

/** Identifies the bad shards with the whole-object digest in the object info. This requires that digest and at most one bad data shard. */
async function wrongByRecord(
  core: PgCore,
  { code, layout, reads }: PgShards,
  oid: ObjectKey,
  { version, size, dataDigest }: ObjectInfo,
  good: ReadonlyMap<number, number>,
  digests: Digests,
  interval: PgInterval,
): Promise<number[] | undefined> {
  if (dataDigest === undefined) return undefined
  const wanted = Array.from({ length: code.k }, (_, shard) => shard)
  const step = Math.max(1, Math.floor(PIECE_BYTES / layout.width)) * layout.width
  const digestFrom = async (right: ReadonlySet<number>): Promise<number> => {
    const without = new Set(core.now.acting.filter((member) => !(right.has(shardOf(member)) && good.get(shardOf(member)) === member)))
    const digest = new Digest()
    for (let at = 0; at < size; at += step) {
      const piece = new Uint8Array(Math.min(step, size - at))
      const chunks = await reads.pieces(oid, version, layout.shardSize(at), layout.shardSize(piece.length), wanted, interval, without)
      layout.join(chunks, at, piece, at)
      digest.update(piece)
    }
    return digest.value
  }
  for (const out of [undefined, ...wanted]) {
    const right = new Set([...digests.keys()].filter((shard) => shard !== out))
    if (right.size < code.k) continue
    if ((await digestFrom(right)) === dataDigest) return inconsistentShards(code, digests, right)
  }
  return undefined
}
