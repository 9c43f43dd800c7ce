// Finds the S3 objects among the RADOS objects of a stopped cluster. The heads and the version histories decide what exists. The bucket
// indexes only serve as a second opinion: they reveal a head that is missing or outdated.
import { pb } from '../../../proto/mod.ts'
import { SepiolaError } from '../../base/mod.ts'
import type { Kv } from '../../env/mod.ts'
import type { Catalog, StoredObject } from '../../osd/mod.ts'
import {
  clientVersionId,
  decodeRecord,
  FROZEN_XATTR,
  gatewayPoolNames,
  HEAD_XATTR,
  type Head,
  headName,
  headOf,
  historyName,
  keyOfHead,
  splitTagged,
} from '../../rgw/stored-format.ts'

const POOLS = gatewayPoolNames('sepiola')
const BUCKET_LIST = '/buckets'
/** The length of the stamp before an index entry, in a hashed shard and in any other shard. */
const [HASHED_STAMP_BYTES, STAMP_BYTES] = [8, 14]

/** One version of an S3 object. */
export interface Version {
  readonly bucketId: string
  /** The bucket's stored name, or its ID if the name is lost. */
  readonly bucket: string
  readonly key: string
  readonly versionId?: string
  readonly isCurrent: boolean
}
export interface ReadableVersion extends Version {
  readonly object: StoredObject
  readonly head: Head
  /** Why the version may be outdated or deleted. */
  readonly doubt: string | undefined
}
export interface LostVersion extends Version {
  readonly error: string
}

/** What an index says about the current version of a key. */
interface Listed {
  readonly mtimeMs: number
  readonly etag: string
  readonly isMarker: boolean
}

/** Splits ID_REST. */
const bucketIdOf = (name: string): string => name.slice(0, Math.max(0, name.indexOf('_')))

export class Buckets {
  /** The stored names by bucket ID. */
  readonly names = new Map<string, string>()
  /** Losses that concern no single key. */
  readonly losses: string[] = []
  readonly #catalog: Catalog
  /** The index entries that no head has matched yet, and the heads that a history has named. */
  readonly #notes: Kv
  readonly #hasLosses: boolean

  /** @param hasLosses records may be missing, so a head that no history names is not necessarily garbage. */
  constructor(catalog: Catalog, notes: Kv, hasLosses: boolean) {
    this.#catalog = catalog
    this.#notes = notes
    this.#hasLosses = hasLosses
  }

  async *versions(): AsyncGenerator<ReadableVersion | LostVersion> {
    await this.#readNames()
    await this.#readIndexes()
    for await (const history of this.#catalog.list(POOLS.index, '', '.ver.')) yield* this.#versionsIn(history)
    for await (const object of this.#catalog.list(POOLS.data, '', '')) yield* this.#withoutHistory(object)
    for await (const [name, value] of this.#notes.iterate({ gte: Buffer.from('["listed"'), lt: Buffer.from('["listed"~') })) {
      const [, bucketId, key] = JSON.parse(`${Buffer.from(name)}`) as [string, string, string]
      const { isMarker } = JSON.parse(`${Buffer.from(value)}`) as Listed
      if (!isMarker) yield { ...this.#where(bucketId, key), isCurrent: true, error: 'the bucket index lists it, but its record is lost' }
    }
  }

  #where(bucketId: string, key: string): Omit<Version, 'isCurrent'> {
    return { bucketId, bucket: this.names.get(bucketId) ?? bucketId, key }
  }
  #note(name: readonly string[], value: unknown): Promise<void> {
    const key = Buffer.from(JSON.stringify(name))
    return this.#notes.batch(
      [value === undefined ? { type: 'del', key } : { type: 'put', key, value: Buffer.from(JSON.stringify(value)) }],
      { sync: false },
    )
  }
  #noted<T>(...name: string[]): T | undefined {
    const bytes = this.#notes.get(Buffer.from(JSON.stringify(name)))
    return bytes && JSON.parse(`${Buffer.from(bytes)}`)
  }

  /** A bucket's name is in its record, and in its owner's list of buckets. */
  async #readNames(): Promise<void> {
    for await (const list of this.#catalog.list(POOLS.meta, 'users.uid', '')) {
      if (!list.name.endsWith(BUCKET_LIST)) continue
      await attempt(async () => {
        for await (const [name, value] of list.omap('')) this.names.set(decodeRecord(pb.RgwUserBucket, value, 'a list of buckets').id, name)
      })
    }
    for await (const record of this.#catalog.list(POOLS.meta, 'root', '')) {
      const error = await attempt(async () => {
        const { id, name, renamedTo } = decodeRecord(pb.RgwBucket, await record.read(0, record.size), 'a bucket record')
        this.names.set(id, renamedTo || name)
      })
      if (error !== undefined && !this.names.values().some((name) => name === record.name))
        this.losses.push(`the record of the bucket ${record.name} is unreadable, so its folder is named after its ID: ${error}`)
    }
  }

  /** An index that cannot be read loses no object, so its errors are ignored. */
  async #readIndexes(): Promise<void> {
    const pending: StoredObject[] = []
    const partsOf = ({ name }: StoredObject): [bucketId: string, suffix: string] => [
      name.slice('.dir.'.length, name.lastIndexOf('.')),
      name.slice(name.lastIndexOf('.') + 1),
    ]
    for await (const shard of this.#catalog.list(POOLS.index, '', '.dir.')) {
      const [bucketId, suffix] = partsOf(shard)
      if (suffix === 'pending') pending.push(shard)
      else if (suffix !== 'shards')
        await attempt(() => this.#readShard(shard, bucketId, suffix.length <= 2 ? HASHED_STAMP_BYTES : STAMP_BYTES))
    }
    // The index may lag behind the head of such a key.
    for (const entries of pending) {
      await attempt(async () => {
        for await (const [name] of entries.omap('p')) await this.#note(['listed', partsOf(entries)[0], splitTagged(name).key], undefined)
      })
    }
  }
  async #readShard(shard: StoredObject, bucketId: string, stampBytes: number): Promise<void> {
    if (await shard.attribute(FROZEN_XATTR)) return
    for (const kind of ['k', 'o']) {
      for await (const [name, value] of shard.omap(kind)) {
        const { mtimeMs, etag, marker } = decodeRecord(pb.RgwDirEntry, value.subarray(stampBytes), 'an index entry')
        if (mtimeMs >= (this.#noted<Listed>('listed', bucketId, name.slice(1))?.mtimeMs ?? 0))
          await this.#note(['listed', bucketId, name.slice(1)], { mtimeMs, etag, isMarker: marker } satisfies Listed)
      }
    }
  }

  /** Reads a head, and compares a current version with the index. */
  async #open(version: Version, object: StoredObject | undefined, doubt: string | undefined): Promise<ReadableVersion | LostVersion> {
    const listed = version.isCurrent ? this.#noted<Listed>('listed', version.bucketId, version.key) : undefined
    if (listed) await this.#note(['listed', version.bucketId, version.key], undefined)
    const head = object && (await headIn(object))
    if (!object || !head || typeof head === 'string') return { ...version, error: typeof head === 'string' ? head : 'its record is lost' }
    const isOlder = listed && listed.mtimeMs > head.mtimeMs && (listed.isMarker || listed.etag !== head.etag)
    return { ...version, object, head, doubt: isOlder ? 'the bucket index lists a newer version or a deletion, which is lost' : doubt }
  }

  async *#versionsIn(history: StoredObject): AsyncGenerator<ReadableVersion | LostVersion> {
    const bucketId = bucketIdOf(history.name.slice('.ver.'.length))
    const where = this.#where(bucketId, history.name.slice(historyName(bucketId, '').length))
    let isCurrent = true
    try {
      for await (const [, bytes] of history.omap('v')) {
        const record = decodeRecord(pb.RgwVersion, bytes, 'a version')
        const version = { ...where, versionId: clientVersionId(record), isCurrent }
        isCurrent = false
        if (record.marker) continue
        const name = headOf(bucketId, where.key, record)
        await this.#note(['named', name], true)
        // The data of a version never changes, so only its place in the history can be outdated.
        yield await this.#open(version, await this.#catalog.find(POOLS.data, '', name), version.isCurrent ? history.doubt : undefined)
      }
      await this.#note(['history', bucketId, where.key], isCurrent ? 'empty' : 'read')
    } catch (error) {
      if (!(error instanceof SepiolaError)) throw error
      this.losses.push(`the list of the versions of ${where.bucket}/${where.key} is unreadable: ${error.message}`)
      await this.#note(['history', bucketId, where.key], 'damaged')
    }
  }

  /** Yields the version in a head that no history names. */
  async *#withoutHistory(object: StoredObject): AsyncGenerator<ReadableVersion | LostVersion> {
    const bucketId = bucketIdOf(object.name)
    if (bucketId === '' || this.#noted('named', object.name)) return
    const [, tag, versionedKey] = /^__ver_([0-9a-f]+)_(.*)$/s.exec(object.name.slice(bucketId.length)) ?? []
    const key = versionedKey ?? keyOfHead(bucketId, object.name)
    if (key === undefined) return
    const head = await headIn(object)
    if (head === undefined || (typeof head === 'string' && !bucketId.startsWith('default.'))) return
    const history = this.#noted<string>('history', bucketId, key)
    const listed = this.#noted<Listed>('listed', bucketId, key)
    const isListed = typeof head !== 'string' && listed?.mtimeMs === head.mtimeMs && listed.etag === head.etag
    const isUnversioned = history === undefined && object.name === headName(bucketId, key)
    const where = this.#where(bucketId, key)
    if (isUnversioned || (isListed && history !== 'read')) yield await this.#open({ ...where, isCurrent: true }, object, object.doubt)
    else if (this.#hasLosses || history === 'damaged')
      yield await this.#open(
        { ...where, versionId: tag ?? 'null', isCurrent: false },
        object,
        'no list of versions names it, so it may have been deleted',
      )
  }
}

/** @returns the message of the damage that stopped the work. */
async function attempt(work: () => Promise<void>): Promise<string | undefined> {
  try {
    await work()
    return undefined
  } catch (error) {
    if (!(error instanceof SepiolaError) || error.code !== 'EIO') throw error
    return error.message
  }
}

/** @returns undefined if the object is not a head, and a message if it is unreadable. */
async function headIn(object: StoredObject): Promise<Head | string | undefined> {
  let head: Head | undefined
  const error = await attempt(async () => {
    const bytes = await object.attribute(HEAD_XATTR)
    head = bytes && decodeRecord(pb.RgwHead, bytes, 'an object head')
  })
  return error ?? head
}
