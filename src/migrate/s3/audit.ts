// Compares a copy with its original by reading it back. Unlike the comparison of listings, this relies on nothing that the copier recorded.
import { createHash } from 'node:crypto'
import { metadataOf } from '../../rgw/for-migration.ts'
import type { HeaderValues } from '../../s3/client/mod.ts'
import { Refusal } from '../report.ts'
import { ChecksumCheck } from './checksums.ts'
import type { BucketReader } from './reader.ts'
import type { Target } from './target.ts'
import type { Copy, Job, Version } from './types.ts'

function fieldsOf(headers: HeaderValues): Map<string, unknown> {
  const { user, tags: _, ...standard } = metadataOf(new Map(Object.entries(headers)))
  const pairs = [...Object.entries(standard), ...(user ?? []).map(({ name, value }) => [`x-amz-meta-${name}`, value] as const)]
  return new Map(pairs.filter(([, value]) => value))
}

async function md5Of(body: AsyncIterable<Uint8Array>): Promise<string> {
  const md5 = createHash('md5')
  for await (const chunk of body) md5.update(chunk)
  return md5.digest('hex')
}

/** The original is downloaded only if the source states no checksum or MD5 of it. @throws Refusal or S3Error if the two differ. */
export async function audit(job: Job, source: BucketReader, { reader }: Target, version: Version, copy: Copy): Promise<void> {
  const [original, found] = await Promise.all([source.head(version), reader.head({ key: copy.key, id: copy.targetId })])
  if (original?.etag !== version.etag) throw new Refusal('it changed while it was being compared')
  if (!found) throw new Refusal('it is missing at the target')
  const kept = fieldsOf(found.headers)
  const lost = [...fieldsOf(original.headers)].find(([name, value]) => kept.get(name) !== value)
  if (lost) throw new Refusal(`its metadata differs at the target: ${lost[0]}`)
  const description = await source.describe(version, original.headers)
  const check = job.skipChecksums ? undefined : ChecksumCheck.of(description, version)
  const body = reader.read({ ...version, id: copy.targetId, etag: found.etag }, 0, version.size)
  const md5 = await md5Of(check?.verify(body) ?? body)
  const isEtagMd5 = description.isEtagOfData && !description.parts
  if (!check && md5 !== (isEtagMd5 ? version.etag : await md5Of(source.read(version, 0, version.size))))
    throw new Refusal('its data differs at the target')
}
