// Damage at the source fails only the version that it touches, and the version is sent when it has been repaired.
import { afterAll, beforeAll, expect, test } from 'vitest'
import { RadosError } from '../../../../src/librados/mod.ts'
import { bucketPair, OFF, ON, ruleTo, type Site, setRules, startSites, untilStatus, versionsIn } from './harness.ts'

let [here, there] = [] as unknown as [Site, Site]
beforeAll(async () => {
  ;[here, there] = await startSites()
})
afterAll(() => Promise.all([here.stop(), there.stop()]))

const Key = 'key'

/** Makes the reads of some RADOS objects fail. @returns the repair. */
function damage(oids: readonly string[], code: 'ENOENT' | 'EIO'): () => void {
  here.rados.fault = ({ oid }) => {
    if (oids.includes(oid)) throw new RadosError(code, `cannot read ${oid}`)
  }
  return () => (here.rados.fault = undefined)
}

const CASES = ['other', 'plain', ''].flatMap((target) => (['ENOENT', 'EIO'] as const).map((code) => ({ target, code })))
test.each(CASES)('a stripe with $code does not block later versions to the target $target', async ({ target, code }) => {
  const { s3, rgw, rados } = here
  const { Bucket, copy, far, destination } = await bucketPair([here, there], target)
  // A part is stored in stripes, however small it is.
  const { UploadId } = await s3.createMultipartUpload({ Bucket, Key })
  const Parts = [{ PartNumber: 1, ETag: (await s3.uploadPart({ Bucket, Key, UploadId, PartNumber: 1, Body: 'old' })).ETag }]
  const old = await s3.completeMultipartUpload({ Bucket, Key, UploadId, MultipartUpload: { Parts } })
  const { ETag } = await s3.putObject({ Bucket, Key, Body: 'new' })
  const { pieces } = await rgw.store.objects.open(await rgw.store.buckets.get(Bucket), Key, undefined, undefined, old.VersionId)
  const stripes = rados.names('default.rgw.buckets.data').filter((name) => pieces.some(({ tag }) => tag && name.includes(tag)))
  expect(stripes).toHaveLength(1)
  const repair = damage(
    stripes.map((name) => name.slice('/'.length)),
    code,
  )
  await setRules(s3, Bucket, [ruleTo(destination, { ExistingObjectReplication: ON })])
  await untilStatus(here, Bucket, { pending: 0, failed: 1, scanning: false })
  expect(await versionsIn(far, copy, ['ETag'])).toEqual([[ETag]])
  repair()
  await untilStatus(here, Bucket, { pending: 0, failed: 0 })
  expect(await versionsIn(far, copy, ['ETag', 'IsLatest'])).toEqual(
    expect.arrayContaining([
      [ETag, true],
      [old.ETag, false],
    ]),
  )
})

test.each(['ENOENT', 'EIO'] as const)('a scan lists a head with %s, and applies a tag filter after the repair', async (code) => {
  const { s3, rgw } = here
  const { Bucket, copy, far, destination } = await bucketPair([here, there], 'other')
  const oids: string[] = []
  for (const [Key, Tagging] of Object.entries({ selected: 't=1', skipped: 't=2' })) {
    await s3.putObject({ Bucket, Key, Body: 'x', Tagging })
    oids.push((await rgw.store.objects.open(await rgw.store.buckets.get(Bucket), Key, undefined)).oid)
  }
  await s3.putObject({ Bucket, Key: 'whole', Body: 'x', Tagging: 't=1' })
  const repair = damage(oids, code)
  const Filter = { Tag: { Key: 't', Value: '1' } }
  await setRules(s3, Bucket, [ruleTo(destination, { Filter, DeleteMarkerReplication: OFF, ExistingObjectReplication: ON })])
  await untilStatus(here, Bucket, { pending: 0, failed: 2, scanning: false })
  await here.admin.run(`replication retry --bucket ${Bucket}`)
  await untilStatus(here, Bucket, { pending: 0, failed: 2 })
  repair()
  await untilStatus(here, Bucket, { pending: 0, failed: 0 })
  expect(await versionsIn(far, copy, ['Key'])).toEqual([['selected'], ['whole']])
})
