// Makes a bucket's policy apply to the bucket's new name.
import { fromUtf8, utf8 } from '../../base/mod.ts'
import { type Bucket, bucketArn, plainBucketName } from '../../rgw/stored-format.ts'

function renamedPolicy(document: Uint8Array, from: string, to: string): Uint8Array {
  const arnsOf = (stored: string): string[] => [bucketArn(stored), bucketArn(plainBucketName(stored))]
  const renamed = (_name: string, value: unknown): unknown => {
    if (typeof value !== 'string') return value
    const at = arnsOf(from).findIndex((arn) => value === arn || value === `${arn}*` || value.startsWith(`${arn}/`))
    return at < 0 ? value : arnsOf(to)[at] + value.slice(arnsOf(from)[at]?.length)
  }
  return utf8(JSON.stringify(JSON.parse(fromUtf8(document)), renamed))
}

export function withRenamedPolicy(bucket: Bucket, from: string, to: string): Bucket {
  const settings = bucket.settings.map((setting) =>
    setting.name === 'policy' && setting.document && from !== to
      ? { ...setting, document: renamedPolicy(setting.document, from, to) }
      : setting,
  )
  return { ...bucket, settings }
}
