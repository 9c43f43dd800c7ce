// Walks the keys and versions of the buckets in a backup, without a cluster.
import { pb } from '../../../proto/mod.ts'
import { SepiolaError } from '../../base/mod.ts'
import { type Bucket, clientVersionId, decodeRecord, splitBucketName } from '../../rgw/stored-format.ts'
import { lostIfDamaged } from '../errors.ts'
import { readAttributes } from '../pools/attributes.ts'
import { decodeValue, splitKey } from '../pools/records.ts'
import type { BackupRecord, Item, ReadContext, SectionReader } from '../section.ts'
import { bucketOf, HOLE, isHole, itemName, lostInGap, ONLY_VERSION, recordPrefix, savedBucket, selectedBuckets } from './bucket-section.ts'
import { savedMasterKeys } from './master-keys.ts'
import { SavedVersion } from './saved-version.ts'

export interface ListedVersion {
  readonly name: string
  /** The ID that clients see. */
  readonly id: string
  readonly isCurrent: boolean
  /** The entry in the key's history, if it has one. */
  readonly listed?: pb.RgwVersion
  /** Undefined for a delete marker. */
  readonly saved: SavedVersion | undefined
}
export interface SavedKey {
  readonly key: string
  /** Yields the versions, newest first. The damaged versions are reported as lost. */
  versions(): AsyncGenerator<ListedVersion>
}

/** Yields the selected keys of a bucket. */
export async function* savedKeys(context: ReadContext, section: SectionReader, { versioning }: Bucket): AsyncGenerator<SavedKey> {
  const bucket = bucketOf(section)
  const placeOf = (key: string, version: string) => ({ reader: context, find: section.get, key, version })
  async function* only(key: string, head: BackupRecord): AsyncGenerator<ListedVersion> {
    const name = itemName(bucket, key, versioning === '' ? undefined : 'null')
    const saved = await SavedVersion.of(placeOf(key, ONLY_VERSION), head).catch(lostIfDamaged(context, name))
    if (saved) yield { name, id: 'null', isCurrent: true, saved }
  }
  async function* inHistory(key: string, history: BackupRecord): AsyncGenerator<ListedVersion> {
    let isCurrent = true
    try {
      for await (const { omap } of readAttributes(context, decodeValue(pb.BackupRadosObject, history.value), history.chunks)) {
        for (const [, value] of omap.filter(([name]) => name.startsWith('v'))) {
          const listed = decodeRecord(pb.RgwVersion, value, 'a version')
          const id = clientVersionId(listed)
          const name = itemName(bucket, key, id)
          const open = async () => (await SavedVersion.find(placeOf(key, listed.id))) ?? Promise.reject(new SepiolaError('EBADMSG', HOLE))
          const saved = listed.marker ? undefined : await open().catch(lostIfDamaged(context, name))
          if (saved || listed.marker) yield { name, id, isCurrent, listed, saved }
          isCurrent = false
        }
      }
    } catch (error) {
      lostIfDamaged(context, itemName(bucket, key))(error)
    }
  }
  for await (const record of section.records(recordPrefix(context.selection), (gap) => context.lost(lostInGap(bucket, gap)))) {
    const [key = '', version, piece] = splitKey(record.key)
    if (version === ONLY_VERSION && piece === undefined) yield { key, versions: () => only(key, record) }
    else if (version === '' && !isHole(record)) yield { key, versions: () => inHistory(key, record) }
  }
}

export async function* s3Contents(context: ReadContext): AsyncGenerator<Item> {
  let masterKeys: Promise<ReadonlyMap<string, string>> | undefined
  async function* dataOf(saved: SavedVersion) {
    const key = saved.head.crypt ? saved.objectKey(await (masterKeys ??= savedMasterKeys(context))) : undefined
    let offset = 0
    for await (const data of saved.plain(key)) {
      yield { offset, data }
      offset += data.length
    }
  }
  async function* nothing() {}
  for (const section of selectedBuckets(context)) {
    const bucketName = itemName(bucketOf(section))
    const { bucket } = (await savedBucket(context, section).catch(lostIfDamaged(context, bucketName))) ?? {}
    if (!bucket) continue
    const { tenant, name: plain } = splitBucketName(bucketOf(section))
    const folder = tenant === '' ? plain : `${plain}@${tenant}`
    if (recordPrefix(context.selection).length === 0)
      yield { name: bucketName, type: 'directory', size: 0, modifiedMs: bucket.createdMs, path: ['s3', folder], data: nothing }
    for await (const { key, versions } of savedKeys(context, section, bucket)) {
      for await (const { name, id, isCurrent, saved } of versions()) {
        if (!saved) continue
        const { size, mtimeMs: modifiedMs } = saved.head
        const isFolder = isCurrent && size === 0 && key.endsWith('/')
        const names = (isFolder ? key.slice(0, -1) : isCurrent ? key : `${key}@${id}`).split('/')
        const path = [isCurrent ? 's3' : 's3-versions', folder, ...names]
        yield { name, type: isFolder ? 'directory' : 'object', size, modifiedMs, path, data: () => dataOf(saved) }
      }
    }
  }
}
