// A part that arrives while its upload ends is refused or collected, never left behind.

import { expect, test } from 'vitest'
import { uploadsOf } from '../../../../src/rgw/service/admin/usage.ts'
import { HOUR, put, scene, stripes, uploadOf } from '../crashes.ts'
import { holdBefore } from '../harness.ts'

test.each(['aborted', 'completed'])('at any step at which the upload is %s', async (end) => {
  for (let n = 1, overtaken = true; overtaken; n++) {
    const { rados, store, bucket, now } = await scene()
    const other = await scene(rados)
    const id = await store.multipart.create(bucket, 'k', put)
    const putPart = (number: number) => other.store.multipart.putPart(bucket, 'k', id, number, uploadOf(Buffer.from('part')))
    const parts = [{ number: 1, etag: (await putPart(1)).etag, checksums: new Map() }]
    await new Promise((resolve) => setImmediate(resolve))
    const { held, release } = holdBefore(rados, n)
    const ending = end === 'aborted' ? store.multipart.abort(bucket, 'k', id) : store.multipart.complete(bucket, 'k', id, parts, {})
    overtaken = await Promise.race([held.then(() => true), ending.then(() => false)])
    rados.delay = undefined
    await putPart(2).catch((error) => expect(error).toMatchObject({ code: 'NoSuchUpload' }))
    release()
    await ending
    await store.gc.process(now + 24 * HOUR)
    expect(stripes(rados)).toHaveLength(end === 'aborted' ? 0 : 1)
    await Promise.all([store.stop(), other.store.stop()])
  }
})

test('a completed upload stays listed for as long as its record is there', async () => {
  const { rados, store, bucket } = await scene()
  const uploadId = await store.multipart.create(bucket, 'k', put)
  const { etag } = await store.multipart.putPart(bucket, 'k', uploadId, 1, uploadOf(Buffer.from('part')))
  rados.fault = ({ pool, kind }) => {
    if (kind === 'write' && pool.endsWith('non-ec')) throw new Error('the record stays')
    return undefined
  }
  await expect(store.multipart.complete(bucket, 'k', uploadId, [{ number: 1, etag, checksums: new Map() }], {})).rejects.toThrow('stays')
  await store.stop()
  expect((await uploadsOf(store, bucket).next()).value).toMatchObject({ uploadId })
})
