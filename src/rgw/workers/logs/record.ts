// Access log records: the 26 fields in S3's user guide ("Amazon S3 server access log format"), and the 8 fields of Ceph's journal.
import { qualifiedBucketName } from '../../access/accounts.ts'
import type { Bucket } from '../../storage/buckets/layout.ts'

/** A field that is undefined, empty or 0 is written as a dash. */
export interface LogRecord {
  readonly id: string
  readonly atMs: number
  /** Such as REST.PUT.OBJECT. */
  readonly operation: string
  /** URL-encoded. */
  readonly key: string
  readonly requester: string | undefined
  readonly address?: string | undefined
  readonly requestLine?: string | undefined
  readonly status?: number | undefined
  readonly errorCode?: string | number | undefined
  readonly sentBytes?: number | undefined
  readonly objectBytes?: string | number | undefined
  readonly tookMs?: number | undefined
  readonly referer?: string | undefined
  readonly userAgent?: string | undefined
  readonly versionId?: string | undefined
  readonly signatureVersion?: string | undefined
  readonly cipher?: string | undefined
  readonly authentication?: string | undefined
  readonly host?: string | undefined
  readonly tlsVersion?: string | undefined
  readonly aclRequired?: boolean | undefined
}

// Client input is escaped, so that it cannot end a field or a line.
const word = (value: string | number | undefined): string =>
  value
    ? String(value)
        .toWellFormed()
        .replace(/[^!#-~]+/gu, encodeURIComponent)
    : '-'
const phrase = (text: string | undefined): string => `"${text ? text.toWellFormed().replace(/[^ !#-~]+/gu, encodeURIComponent) : '-'}"`

function timeOf(ms: number): string {
  const [, day, month, year, time] = new Date(ms).toUTCString().split(' ')
  return `[${day}/${month}/${year}:${time} +0000]`
}

const startOf = (bucket: Bucket, atMs: number): string[] => [word(bucket.owner), word(qualifiedBucketName(bucket.name)), timeOf(atMs)]

export interface JournalRecord extends Pick<LogRecord, 'operation' | 'key' | 'versionId'> {
  readonly size?: number | null | undefined
  readonly etag?: string | null | undefined
}

export const journalLineOf = (bucket: Bucket, atMs: number, { operation, key, size, versionId, etag }: JournalRecord): string =>
  `${[...startOf(bucket, atMs), operation, word(key), size ?? '-', word(versionId), etag || '-'].join(' ')}\n`

export function lineOf(bucket: Bucket, record: LogRecord): string {
  const fields = [
    ...startOf(bucket, record.atMs),
    ...[record.address, record.requester, record.id, record.operation, record.key].map(word),
    phrase(record.requestLine),
    ...[record.status, record.errorCode, record.sentBytes, record.objectBytes].map(word),
    record.tookMs ?? '-',
    record.tookMs ?? '-',
    phrase(record.referer),
    phrase(record.userAgent),
    ...[record.versionId, record.id, record.signatureVersion, record.cipher, record.authentication, record.host].map(word),
    word(record.tlsVersion && `TLSv${record.tlsVersion}`),
    '-', // access point
    record.aclRequired ? 'Yes' : '-',
  ]
  return `${fields.join(' ')}\n`
}
