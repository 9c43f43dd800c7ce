// `npm run bench -- migrate [--objects N --large SIZE --factor N --osds N]` moves small and then large objects from MinIO into a new
// cluster, with `sepiola migrate` and with `rclone sync`. It then measures peak memory at N and at N times the factor objects, from a source
// that generates them. It exits with status 1 if a target is missed.
import { spawn } from 'node:child_process'
import { hash, randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { readFile } from 'node:fs/promises'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { parseArgs } from 'node:util'
import { forEachLimit, parseSize, range } from '../../src/base/mod.ts'
import { createNodeEnv } from '../../src/env/node/mod.ts'
import { listObjects, S3Client, textIn } from '../../src/s3/client/mod.ts'
import { xmlDocument } from '../../src/s3/xml/mod.ts'
import { useReservedPorts } from '../support/ports.ts'
import { exited, program, type S3Keys, UpCluster } from '../support/program.ts'
import { startMinio } from '../support/s3-peers.ts'

const option = (value: string) => ({ type: 'string', default: value }) as const
const { values } = parseArgs({ options: { objects: option('100000'), large: option('5G'), factor: option('10'), osds: option('1') } })
const [objects, largeBytes, factor] = [Number(values.objects), parseSize('--large', values.large, 'B'), Number(values.factor)]
const SMALL = randomBytes(4096)
const PART = randomBytes(16 << 20)
const PARTS_PER_OBJECT = 16
const MEMORY_MAX_MIB = 300
/** Memory counts as flat if it grows by at most this factor. */
const GROWTH_MAX = 1.25

const clientOf = (keys: S3Keys): S3Client =>
  new S3Client(createNodeEnv(), { url: keys.endpoint, accessKey: keys.accessKeyId, secretKey: keys.secretAccessKey })
const keyOf = (n: number): string => `${String(Math.floor(n / 1000)).padStart(5, '0')}/${String(n).padStart(8, '0')}`

async function fill(client: S3Client): Promise<{ small: number; large: number }> {
  for (const bucket of ['small', 'large']) await client.send({ method: 'PUT', bucket })
  await forEachLimit(range(0, objects), 32, (n) => client.send({ method: 'PUT', bucket: 'small', key: keyOf(n), body: SMALL }))
  const parts = Math.ceil(largeBytes / PART.length)
  const large = Math.ceil(parts / PARTS_PER_OBJECT)
  await forEachLimit(range(0, large), 2, async (n) => {
    const object = { bucket: 'large', key: keyOf(n) }
    const begun = await client.document('InitiateMultipartUploadResult', { ...object, method: 'POST', query: { uploads: '' } })
    const uploadId = textIn(begun, 'UploadId')
    const Part = []
    for (const PartNumber of range(1, 1 + Math.min(PARTS_PER_OBJECT, parts - n * PARTS_PER_OBJECT))) {
      const { headers } = await client.send({ ...object, method: 'PUT', query: { uploadId, partNumber: String(PartNumber) }, body: PART })
      Part.push({ PartNumber, ETag: headers['etag'] })
    }
    await client.send({ ...object, method: 'POST', query: { uploadId }, body: xmlDocument('CompleteMultipartUpload', { Part }) })
  })
  return { small: objects, large }
}

type Command = (cluster: UpCluster) => [file: string, args: string[], env: NodeJS.ProcessEnv]
const migrate =
  (source: S3Keys, bucket: string): Command =>
  ({ dir }) => [
    process.execPath,
    [program, 'migrate', `${source.endpoint}/${bucket}`, 's3://', '--dir', dir],
    { AWS_ACCESS_KEY_ID: source.accessKeyId, AWS_SECRET_ACCESS_KEY: source.secretAccessKey },
  ]
/** For small objects, rclone gets the concurrency that `sepiola migrate` has by default. */
const rclone =
  (source: S3Keys, bucket: string): Command =>
  ({ s3 }) => {
    const remote = (name: string, { endpoint, accessKeyId, secretAccessKey }: S3Keys) =>
      Object.entries({
        TYPE: 's3',
        PROVIDER: 'Minio',
        ENDPOINT: endpoint,
        ACCESS_KEY_ID: accessKeyId,
        SECRET_ACCESS_KEY: secretAccessKey,
      }).map(([field, value]) => [`RCLONE_CONFIG_${name}_${field}`, value])
    const tuning = bucket === 'small' ? ['--transfers', '64', '--checkers', '64'] : []
    const env = Object.fromEntries([...remote('FROM', source), ...remote('TO', s3)])
    return ['rclone', ['sync', `from:${bucket}`, `to:${bucket}`, '--config', '/dev/null', ...tuning], env]
  }

/** Runs a command against a new cluster, and checks that the bucket then has this many objects. */
async function measure(title: string, command: Command, bucket: string, count: number): Promise<{ seconds: number; peakMiB: number }> {
  const cluster = await UpCluster.start(['--mons', '1', '--osds', values.osds])
  const client = clientOf(cluster.s3)
  try {
    const [file, args, env] = command(cluster)
    const startedMs = performance.now()
    const child = spawn(file, args, { env: { PATH: process.env['PATH'], ...env }, stdio: ['ignore', 'ignore', 'inherit'] })
    let peakMiB = 0
    const note = (status: string): number => (peakMiB = Math.max(peakMiB, Number(/VmHWM:\s+(\d+)/.exec(status)?.[1] ?? 0) / 1024))
    const watch = setInterval(() => readFile(`/proc/${child.pid}/status`, 'utf8').then(note, () => {}), 50)
    const code = await exited(child)
    const seconds = (performance.now() - startedMs) / 1000
    clearInterval(watch)
    let found = 0
    for await (const _ of listObjects(client, bucket, '')) found++
    if (code !== 0 || found !== count) throw new Error(`${title} exited with ${code}, and copied ${found} of ${count} objects`)
    console.log(`${title.padEnd(48)} ${seconds.toFixed(1).padStart(7)} s ${peakMiB.toFixed(0).padStart(5)} MiB`)
    return { seconds, peakMiB }
  } finally {
    client.close()
    await cluster.stop()
  }
}

/** Serves the bucket 'n-COUNT', whose objects have 16 bytes each. Storing a million objects in MinIO would take longer than migrating them. */
const generated = createServer((request, response) => {
  const body = SMALL.subarray(0, 16)
  const ETag = `"${hash('md5', body)}"`
  const { pathname, searchParams: query } = new URL(request.url ?? '', 'http://source')
  const [, count, key] = /^\/n-(\d+)\/?(.*)$/.exec(pathname) ?? []
  if (key) return void response.writeHead(200, { etag: ETag, 'content-length': body.length }).end(body)
  if (!query.has('list-type')) return void response.writeHead(501).end(xmlDocument('Error', { Code: 'NotImplemented' }))
  const from = Number(query.get('continuation-token'))
  const to = Math.min(Number(count), from + Number(query.get('max-keys')))
  const Contents = [...range(from, to)].map((n) => ({ Key: keyOf(n), LastModified: '2020-01-01T00:00:00Z', ETag, Size: body.length }))
  response.end(xmlDocument('ListBucketResult', { IsTruncated: to < Number(count), NextContinuationToken: to, Contents }))
})

await useReservedPorts()
const missed: string[] = []
const minio = await startMinio()
const source = clientOf(minio.s3)
try {
  for (const [bucket, count] of Object.entries(await fill(source))) {
    const what = bucket === 'small' ? `${count} objects of 4 KiB` : `${values.large} in ${count} objects`
    const ours = await measure(`${what}, sepiola migrate`, migrate(minio.s3, bucket), bucket, count)
    const theirs = await measure(`${what}, rclone sync`, rclone(minio.s3, bucket), bucket, count)
    if (ours.seconds > theirs.seconds) missed.push(`${what}: slower than rclone`)
    if (ours.peakMiB >= MEMORY_MAX_MIB) missed.push(`${what}: more than ${MEMORY_MAX_MIB} MiB`)
  }
} finally {
  source.close()
  await minio.stop()
}
if (factor > 1) {
  await once(generated.listen(0, '127.0.0.1').unref(), 'listening')
  const keys = { ...minio.s3, endpoint: `http://127.0.0.1:${(generated.address() as AddressInfo).port}` }
  const peakAt = async (count: number): Promise<number> =>
    (await measure(`${count} generated objects, sepiola migrate`, migrate(keys, `n-${count}`), `n-${count}`, count)).peakMiB
  const [few, many] = [await peakAt(objects), await peakAt(objects * factor)]
  if (many > GROWTH_MAX * few || many >= MEMORY_MAX_MIB) missed.push('memory grows with the number of objects')
}
console.log(missed.length > 0 ? `missed: ${missed.join('; ')}` : 'all targets are met')
process.exitCode = missed.length > 0 ? 1 : 0
