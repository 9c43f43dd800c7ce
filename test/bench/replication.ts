// Replication with real processes: `npm run bench -- replication [OBJECTS]`. One bucket replicates to a second cluster over HTTPS, and to
// MinIO if it is installed. Gateways on both sides are killed while a client writes, and MinIO has an outage. The run then compares the
// buckets, and prints how fast the backlog drained.
import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { readdirSync, readFileSync } from 'node:fs'
import { type AddressInfo, connect, createServer, type Socket } from 'node:net'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { type ObjectVersion, S3 } from '@aws-sdk/client-s3'
import { forEachLimit, range } from '../../src/base/mod.ts'
import type { ReplicationStatus } from '../../src/rgw/service/admin/replication-status.ts'
import { type S3Keys, UpCluster } from '../support/program.ts'
import { hasMinio, startMinio } from '../support/s3-peers.ts'
import { startTlsProxy } from '../support/tls-proxy.ts'

const OBJECTS = Number(process.argv[2] ?? 2000)
const Bucket = 'data'
const ON = { Status: 'Enabled' } as const
const SMALL = ['--mons', '1', '--osds', '1', '--mds', '0']

await using cleanup = new AsyncDisposableStack()
const started = <T extends { stop(): Promise<void> }>(thing: T): T => cleanup.adopt(thing, () => thing.stop())
const clientOf = ({ endpoint, region, ...credentials }: S3Keys): S3 =>
  cleanup.adopt(new S3({ endpoint, region, credentials, forcePathStyle: true, maxAttempts: 10 }), (s3) => s3.destroy())

/** A TCP proxy whose connections can be cut. */
async function startSwitch(target: string): Promise<{ endpoint: string; set(isOn: boolean): void }> {
  const sockets = new Set<Socket>()
  let isOpen = true
  const server = createServer({ noDelay: true }, (client) => {
    if (!isOpen) return void client.destroy()
    const upstream = connect({ host: '127.0.0.1', port: Number(new URL(target).port), noDelay: true })
    for (const [from, to] of [
      [client, upstream],
      [upstream, client],
    ] as const) {
      sockets.add(from)
      from.on('error', () => {}).on('close', () => sockets.delete(from) && to.destroy())
      from.pipe(to)
    }
  })
  await once(server.listen(0, '127.0.0.1').unref(), 'listening')
  const set = (isOn: boolean): void => {
    isOpen = isOn
    for (const socket of sockets) socket.destroy()
  }
  return { endpoint: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, set }
}

/** Lists the versions and delete markers of each key, newest first. */
async function listing(s3: S3, isExact: boolean): Promise<Map<string, string[]>> {
  const keys = new Map<string, string[]>()
  for (let next: object | undefined = {}; next; ) {
    const page: Awaited<ReturnType<typeof list>> = await list(s3, next)
    for (const { Key = '', VersionId, LastModified, IsLatest, ...rest } of [...(page.Versions ?? []), ...(page.DeleteMarkers ?? [])]) {
      const { ETag, Size } = rest as ObjectVersion
      const content = ETag ? `${ETag} ${Size}` : 'marker'
      keys.set(Key, [...(keys.get(Key) ?? []), `${IsLatest} ${content} ${isExact ? `${VersionId} ${LastModified?.getTime()}` : ''}`])
    }
    next = page.IsTruncated ? { KeyMarker: page.NextKeyMarker, VersionIdMarker: page.NextVersionIdMarker } : undefined
  }
  return keys
}
const list = (s3: S3, from: object) => s3.listObjectVersions({ Bucket, ...from })

const [near, far, minio] = await Promise.all([
  UpCluster.start([...SMALL, '--rgw', '2']).then(started),
  UpCluster.start(SMALL).then(started),
  hasMinio ? startMinio().then(started) : undefined,
])
const [source, second, third] = [clientOf(near.s3), clientOf(far.s3), minio && clientOf(minio.s3)]
for (const s3 of [source, second, third]) await s3?.createBucket({ Bucket, ObjectLockEnabledForBucket: true })
const addTarget = (name: string, endpoint: string, { accessKeyId, secretAccessKey }: S3Keys, ...more: string[]) =>
  near.json<{ type: string }>(
    ...`replication target add --uid admin --target ${name} --endpoint ${endpoint}`.split(' '),
    ...[`--access-key=${accessKeyId}`, `--secret-key=${secretAccessKey}`, ...more],
  )
const tls = started(await startTlsProxy(far.s3.endpoint, far.dir))
await assert.rejects(addTarget('far', tls.endpoint, far.s3), /certificate/)
assert.equal((await addTarget('far', tls.endpoint, far.s3, '--ca-file', tls.caFile)).type, 'sepiola')
const link = minio && (await startSwitch(minio.s3.endpoint))
if (minio && link) assert.equal((await addTarget('minio', link.endpoint, minio.s3)).type, 'minio')
const Rules = ['far', ...(minio ? ['minio'] : [])].map((target) => ({
  ...ON,
  Filter: {},
  DeleteMarkerReplication: ON,
  Destination: { Bucket: `arn:aws:s3:::${target}/${Bucket}` },
}))
await source.putBucketReplication({ Bucket, ReplicationConfiguration: { Role: '', Rules } })

const status = (): Promise<ReplicationStatus[]> => near.json('replication', 'status')
async function drained(): Promise<void> {
  const deadline = performance.now() + 90_000 + 50 * OBJECTS
  for (let rows = await status(); rows.some(({ pending, scanning }) => pending > 0 || scanning); rows = await status()) {
    console.log(
      rows.map(({ destination, pending, lag_seconds, error = '' }) => `${destination}: ${pending}, ${lag_seconds} s ${error}`).join('; '),
    )
    assert(performance.now() < deadline, 'the backlog does not drain')
    await pause(1000)
  }
  assert.deepEqual(await near.json('replication', 'failures', '--bucket', Bucket), [])
}
const write = (from: number, to: number): Promise<void> =>
  forEachLimit(range(from, to), 8, (n) => {
    const Key = `dir/é ${n % Math.ceil(OBJECTS / 3)}`
    return n % 17 === 16 ? source.deleteObject({ Bucket, Key }) : source.putObject({ Bucket, Key, Body: randomBytes(4096) })
  })

const [Key, large] = ['large', randomBytes(11 << 20)]
const retention = { ObjectLockMode: 'GOVERNANCE', ObjectLockRetainUntilDate: new Date(Date.UTC(2099, 0)) } as const
const { UploadId } = await source.createMultipartUpload({ Bucket, Key, ...retention, Metadata: { a: 'b' }, Tagging: 'x=y' })
const Parts = []
for (const [n, Body] of [large.subarray(0, 6 << 20), large.subarray(6 << 20)].entries())
  Parts.push({ PartNumber: n + 1, ETag: (await source.uploadPart({ Bucket, Key, UploadId, PartNumber: n + 1, Body })).ETag })
await source.completeMultipartUpload({ Bucket, Key, UploadId, MultipartUpload: { Parts } })
await source.putObject({ Bucket, Key: 'encrypted', Body: 'secret', ServerSideEncryption: 'AES256' })

await write(0, OBJECTS >> 2)
link?.set(false)
await Promise.all([write(OBJECTS >> 2, OBJECTS >> 1), far.ok('cluster', 'kill', 'rgw.a')])
await write(OBJECTS >> 1, OBJECTS)
const TagSet = [{ Key: 'later', Value: '1' }]
await source.putObjectTagging({ Bucket, Key, Tagging: { TagSet } })
await source.putObjectLegalHold({ Bucket, Key, LegalHold: { Status: 'ON' } })
const backlog = await status()
console.log(backlog)
await far.ok('cluster', 'start', 'rgw.a')
link?.set(true)
const startedMs = performance.now()
await near.ok('cluster', 'kill', 'rgw.a')
await drained()
const seconds = (performance.now() - startedMs) / 1000
await near.ok('cluster', 'start', 'rgw.a')
await near.ok('replication', 'resync', '--bucket', Bucket)
await drained()

assert.deepEqual(await listing(second, true), await listing(source, true))
if (third) {
  const [own, copies] = [await listing(source, false), await listing(third, false)]
  let duplicates = 0
  // MinIO derives the ETag of an encrypted object in its own way, and omits a marker that would hide no object.
  const isObject = (version: string): boolean => !version.includes('marker')
  for (const [key, versions] of [...own].filter(([key, all]) => key !== 'encrypted' && all.some(isObject))) {
    const wanted = versions.filter((version) => isObject(version) || version.startsWith('true'))
    const missing = wanted.filter((version) => !copies.get(key)?.includes(version))
    assert.deepEqual({ key, missing }, { key, missing: [] })
    duplicates += (copies.get(key)?.filter(isObject).length ?? 0) - versions.filter(isObject).length
  }
  console.log(`MinIO has every version, and ${duplicates} duplicates`)
}
for (const s3 of third ? [second, third] : [second]) {
  const copy = await s3.getObject({ Bucket, Key })
  assert(large.equals((await copy.Body?.transformToByteArray()) as Uint8Array))
  assert.partialDeepStrictEqual(copy, { ...retention, ObjectLockLegalHoldStatus: 'ON', Metadata: { a: 'b' }, ReplicationStatus: 'REPLICA' })
  assert.deepEqual((await s3.getObjectTagging({ Bucket, Key })).TagSet, TagSet)
  assert.equal((await s3.headObject({ Bucket, Key: 'encrypted' })).ServerSideEncryption, 'AES256')
}
const logs = readdirSync(join(near.dir, 'log')).map((name) => readFileSync(join(near.dir, 'log', name), 'utf8'))
for (const secret of [far.s3, minio?.s3])
  assert(!secret || !logs.some((log) => log.includes(secret.secretAccessKey)), 'a log has a secret key')
const waiting = backlog.reduce((sum, { pending }) => sum + pending, 0)
console.log(`ok: ${waiting} changes drained in ${seconds.toFixed(1)} s, including the takeover from a killed gateway`)
