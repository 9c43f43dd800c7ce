// The section of a bucket in a backup, and the names of its items.
//
// The record keys are: (empty) the bucket; KEY, "" its history; KEY, VERSION its head; KEY, VERSION, PIECE, STRIPE a stripe.
// A record without a value is a hole. It stands for a RADOS object that the cluster could not read.
import { pb } from '../../../proto/mod.ts'
import { EMPTY_BYTES } from '../../base/mod.ts'
import { type Bucket, decodeRecord } from '../../rgw/stored-format.ts'
import { damaged } from '../errors.ts'
import { decodeValue, joinKey, splitKey } from '../pools/records.ts'
import type { BackupRecord, ChunkReader, Gap, Lost, ReadContext, SectionReader, Selection } from '../section.ts'

export const BUCKET_SECTION = 's3/bucket/'
export const BUCKET_KEY = joinKey('')
/** The version part of the record key for a key that has no history. */
export const ONLY_VERSION = 'only'
export const HOLE = 'the cluster could not read it when the backup was created'

const ordinal = (n: number): string => n.toString(16).padStart(8, '0')
export const stripeKey = (key: string, version: string, piece: number, stripe: number): Uint8Array =>
  joinKey(key, version, ordinal(piece), ordinal(stripe))

export const holeAt = (key: Uint8Array): BackupRecord => ({ key, value: EMPTY_BYTES, chunks: [] })
export const isHole = ({ value }: BackupRecord): boolean => value.length === 0

/** Returns the name that `damage ls` prints. S3 clients address the bucket of a tenant as TENANT:BUCKET. */
export const itemName = (bucket: string, key?: string, versionId?: string): string =>
  `s3://${bucket.replace('/', ':')}${key === undefined ? '' : `/${key}`}${versionId === undefined ? '' : `?versionId=${versionId}`}`
export const storedName = (bucket: string): string => bucket.replace(':', '/')
export const bucketOf = ({ name }: SectionReader): string => name.slice(BUCKET_SECTION.length)

export function selectedBuckets({ selection, sections }: ReadContext): SectionReader[] {
  const isSelected = (section: SectionReader): boolean => selection?.type === 'bucket' && bucketOf(section) === storedName(selection.name)
  return sections(BUCKET_SECTION).filter((section) => !selection || isSelected(section))
}

export function selectsItem(selection: Selection | undefined, name: string): boolean {
  if (selection?.type === 'users') return name.startsWith('S3 record ')
  if (selection?.type !== 'bucket') return false
  const { name: bucket, key, prefix = '' } = selection
  if (name === itemName(bucket)) return true
  if (key === undefined) return name.startsWith(itemName(bucket, prefix))
  return name === itemName(bucket, key) || name.startsWith(itemName(bucket, key, ''))
}

/** Returns the bytes with which the selected record keys begin. */
export function recordPrefix({ key, prefix = '' }: Pick<Selection, 'key' | 'prefix'> = {}): Uint8Array {
  return key === undefined ? joinKey(prefix).subarray(0, -2) : joinKey(key)
}

export function lostInGap(bucket: string, { from, to, error }: Gap): Lost {
  const [first = '', last] = [splitKey(from)[0], to && splitKey(to)[0]]
  return { name: `${itemName(bucket, first)} and the keys after it${last === undefined ? '' : `, up to '${last}'`}`, reason: error.message }
}

/** @returns the bucket's record, and the format of its cluster. @throws SepiolaError EBADMSG. */
export async function savedBucket(reader: ChunkReader, section: SectionReader): Promise<{ bucket: Bucket; format: number }> {
  const first = await section.get(BUCKET_KEY)
  const [chunk] = first?.chunks ?? []
  if (!first || !chunk) throw damaged('the backup', `it has no record of bucket '${bucketOf(section)}'`)
  const { format } = decodeValue(pb.BackupBucket, first.value)
  return { bucket: decodeRecord(pb.RgwBucket, await reader.get(chunk), 'a bucket record'), format }
}
