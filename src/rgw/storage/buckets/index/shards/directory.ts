// The directory of a bucket index, which divides the keys into ranges and names the shard of each range.
//
// The range of a shard never changes. A shard is frozen before the directory drops it, and it is never thawed. A shard that is not frozen
// is therefore current, however old the copy of the directory that named it.
//
// The last range of a bucket from before format 3 is hashed: its keys are spread over 11 objects. Such a bucket has no directory until its
// conversion begins.
// A gateway reads the whole directory again after each split.
import { compareUtf8, fromUtf8, range, SepiolaError } from '../../../../../base/mod.ts'
import { isCode } from '../../../../common/errors.ts'
import type { StoreContext } from '../../context.ts'
import { directoryName, FROZEN_XATTR, HASHED_SHARDS, indexObjectName, shardOf, sortable } from '../../layout.ts'

export interface Shard {
  /** The range begins after this key, and ends with the `low` of the next shard. */
  readonly low: string
  readonly id: string
  /** For the hashed range, the number of the conversion step that will replace it. Otherwise 0. */
  readonly step: number
}
export interface ShardList {
  /** In key order. Never empty. */
  readonly shards: readonly Shard[]
  /** The RADOS version of the directory. Undefined if the bucket has none. */
  readonly version: number | undefined
}

const HASHED = 'hashed.'
export const hashedShard = (low: string, step: number): Shard => ({ low, id: HASHED + step, step })
export const directoryKey = ({ low }: Pick<Shard, 'low'>): string => `s${low}`

/** The last parts of the names of a shard's objects. */
export const suffixesOf = ({ id, step }: Shard): string[] => (step === 0 ? [id] : [...range(0, HASHED_SHARDS)].map(String))
export const objectsOf = (bucketId: string, shard: Shard): string[] => suffixesOf(shard).map((suffix) => indexObjectName(bucketId, suffix))
export const allObjects = (bucketId: string, { shards }: ShardList): string[] => shards.flatMap((shard) => objectsOf(bucketId, shard))
export const objectOf = (bucketId: string, { id, step }: Shard, key: string): string =>
  indexObjectName(bucketId, step === 0 ? id : String(shardOf(key, HASHED_SHARDS)))

/** A shard is frozen once its objects have at least this value in FROZEN_XATTR. The hashed objects are frozen again by each step. */
export const frozenMark = ({ step }: Shard): string => sortable(Math.max(1, step))
export const textXattr = (xattrs: ReadonlyMap<string, Uint8Array>, name: string): string => fromUtf8(xattrs.get(name) ?? new Uint8Array(0))
export const isFrozen = (shard: Shard, xattrs: ReadonlyMap<string, Uint8Array>): boolean =>
  textXattr(xattrs, FROZEN_XATTR) >= frozenMark(shard)

function lastWhere({ shards }: ShardList, isBefore: (low: string) => boolean): number {
  let [from, to] = [0, shards.length - 1]
  while (from < to) {
    const middle = (from + to + 1) >>> 1
    if (isBefore((shards[middle] as Shard).low)) from = middle
    else to = middle - 1
  }
  return from
}
/** Returns the position of the shard that holds a key. */
export const positionOf = (list: ShardList, key: string): number => lastWhere(list, (low) => compareUtf8(low, key) < 0)
/** Returns the position of the shard that holds the keys directly after a key. */
export const positionAfter = (list: ShardList, key: string): number => lastWhere(list, (low) => compareUtf8(low, key) <= 0)
export const shardFor = (list: ShardList, key: string): Shard => list.shards[positionOf(list, key)] as Shard
export const includes = (list: ShardList, { low, id }: Shard): boolean => list.shards[positionAfter(list, low)]?.id === id

async function readList({ pools }: StoreContext, bucketId: string): Promise<ShardList> {
  let shards: Shard[] = []
  for (let version: number | undefined; ; ) {
    const last = shards.at(-1)
    const [stat, { entries, more }] = await pools.index.operateRead(directoryName(bucketId), (op) =>
      op.stat().omapGet({ prefix: 's', after: last && directoryKey(last), max: 1000 }),
    )
    if (last && stat.version !== version) {
      shards = []
      continue
    }
    version = stat.version
    for (const [name, value] of entries) {
      const id = fromUtf8(value)
      shards.push({ low: name.slice(1), id, step: id.startsWith(HASHED) ? Number(id.slice(HASHED.length)) : 0 })
    }
    if (more) continue
    if (shards[0]?.low === '') return { shards, version }
    throw new SepiolaError('EIO', `the index of the bucket ${bucketId} has lost records; run 'sepiola bucket check --check-objects --fix'`)
  }
}

/** A gateway's copy of one directory. */
export class Directory {
  readonly context: StoreContext
  readonly bucketId: string
  #list: Promise<ShardList> | undefined

  constructor(context: StoreContext, bucketId: string) {
    this.context = context
    this.bucketId = bucketId
  }

  /** The result may be out of date. */
  get(): Promise<ShardList> {
    return this.#list ?? this.reload()
  }

  reload(): Promise<ShardList> {
    const list = readList(this.context, this.bucketId).catch((error: unknown) => {
      if (isCode(error, 'ENOENT')) return { shards: [hashedShard('', 1)], version: undefined }
      if (this.#list === list) this.#list = undefined
      throw error
    })
    this.#list = list
    return list
  }
}
