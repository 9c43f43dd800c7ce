// A gateway whose cluster refuses operations, because it is full or because the gateway's key lacks a capability.
import { expect, onTestFinished, test } from 'vitest'
import { type ErrorCode, negativeErrno, silentLogger } from '../../../../src/base/mod.ts'
import { openStore } from '../../../../src/rgw/mod.ts'
import { MemoryRados } from '../../../support/memory-ioctx.ts'
import { fail } from '../../../support/memory-state.ts'
import { startFixture } from '../harness.ts'

const Bucket = 'photos'

/** Restarts a gateway with one object, after which the cluster refuses every write. */
async function restartedWith(code: ErrorCode) {
  const rados = new MemoryRados()
  const first = await startFixture({ rados, rgw: { buckets: [Bucket] } })
  await first.s3.putObject({ Bucket, Key: 'key', Body: 'data' })
  await first.stop()
  rados.fault = ({ kind, oid }) => (kind === 'write' ? fail(code, oid) : undefined)
  const errors: unknown[] = []
  const log = { ...silentLogger, error: (fields: object) => void errors.push(fields) }
  const { s3, stop } = await startFixture({ rados, rgw: { buckets: [Bucket], log } })
  onTestFinished(stop)
  return { rados, s3, errors }
}

test.for([
  ['ENOSPC', 'The cluster is full'],
  ['EDQUOT', 'has reached its quota'],
  ['EROFS', 'Writes are refused'],
  ['EPERM', 'lacks a capability'],
] as const)('a gateway and the admin commands start and read while writes fail with %s', async ([code, message]) => {
  const { rados, s3, errors } = await restartedWith(code)
  expect(await (await s3.getObject({ Bucket, Key: 'key' })).Body?.transformToString()).toBe('data')
  await expect(s3.putObject({ Bucket, Key: 'new', Body: 'data' })).rejects.toThrow(message)
  expect(errors).toMatchObject([{ err: expect.not.stringContaining('\n') }])
  await (await openStore(rados.env, rados)).stop()
})

test('a key without access to the pools is told which capability it needs', async () => {
  const rados = new MemoryRados()
  rados.fault = ({ oid }) => fail('EPERM', oid)
  await expect(openStore(rados.env, rados)).rejects.toThrow("give it the osd capability 'allow rw tag rgw *=*'")
})

test('the log names the capability that encryption needs', async () => {
  const { rados, s3, errors } = await restartedWith('EPERM')
  rados.fault = undefined
  rados.monCommand = async () => ({ rc: negativeErrno('EACCES'), outs: 'access denied', out: new Uint8Array() })
  await expect(s3.putObject({ Bucket, Key: 'new', Body: 'data', ServerSideEncryption: 'AES256' })).rejects.toThrow('lacks a capability')
  expect(errors).toMatchObject([{ err: expect.stringContaining("a mon capability for 'config-key get'") }])
})

test.for([
  ['shard', (oid: string) => oid.startsWith('.dir.') && !oid.endsWith('.pending')],
  ['pending entries', (oid: string) => oid.endsWith('.pending')],
] as const)('a deletion whose %s could not be written does not keep its bucket from being deleted', async ([, isRefused]) => {
  const rados = new MemoryRados()
  const { s3, stop } = await startFixture({ rados, rgw: { buckets: [Bucket] } })
  onTestFinished(stop)
  await s3.putObject({ Bucket, Key: 'key', Body: 'data' })
  await s3.listObjectsV2({ Bucket })
  let isDeleted = false
  rados.fault = ({ kind, oid }) => {
    if (kind !== 'write') return
    if (isDeleted && isRefused(oid)) fail('ENOSPC', oid)
    isDeleted ||= oid.endsWith('_key')
  }
  await s3.deleteObject({ Bucket, Key: 'key' })
  await expect(s3.deleteBucket({ Bucket })).rejects.toThrow('The cluster is full')
  rados.fault = undefined
  await s3.deleteBucket({ Bucket })
  expect((await s3.listBuckets()).Buckets ?? []).toEqual([])
})
