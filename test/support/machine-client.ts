// A client program for a separate host. It writes to a cluster continuously, through librados and S3, and records the acknowledged writes.
// Its argument is ClientSettings as JSON. It replies to each line on stdin with a line of JSON: to `write N` once N more writes of each
// kind are acknowledged, and to `check` after reading everything back.
import { readFileSync } from 'node:fs'
import { createInterface } from 'node:readline'
import { setTimeout as sleep } from 'node:timers/promises'
import { CreateBucketCommand, GetObjectCommand, PutObjectCommand, S3Client } from '@aws-sdk/client-s3'
import type * as librados from '../../src/librados/mod.ts'

export interface ClientSettings {
  readonly monHosts: readonly string[]
  readonly key: string
  readonly caFile: string
  readonly endpoints: readonly string[]
  readonly credentials: { readonly accessKeyId: string; readonly secretAccessKey: string }
}
export interface ClientAnswer {
  readonly acknowledged: number
  /** The acknowledged writes that did not read back correctly. */
  readonly lost: readonly string[]
}

const { monHosts, key, caFile, endpoints, credentials } = JSON.parse(process.argv[2] as string) as ClientSettings
const ca = readFileSync(caFile, 'utf8')
const { Rados }: typeof librados = await import(new URL('../../dist/librados.js', import.meta.url).href)
const rados = await Rados.connect({ monHosts, key, tls: { ca } })
await rados.createPool('data', { pgNum: 8 })
const io = await rados.openPool('data')

const requestHandler = { httpsAgent: { ca }, connectionTimeout: 2000 }
const gateways = endpoints.map(
  (endpoint) => new S3Client({ endpoint, region: 'us-east-1', credentials, forcePathStyle: true, maxAttempts: 1, requestHandler }),
)
let turn = 0
/** Tries the gateways in turn until one responds, as a load balancer would. */
async function byAnyGateway<T>(call: (s3: S3Client, options: { abortSignal: AbortSignal }) => Promise<T>): Promise<T> {
  for (; ; await sleep(100)) {
    try {
      return await call(gateways[turn++ % gateways.length] as S3Client, { abortSignal: AbortSignal.timeout(4000) })
    } catch (error) {
      const status = (error as { $metadata?: { httpStatusCode?: number } }).$metadata?.httpStatusCode ?? 500
      if (status < 500) throw error
    }
  }
}
const Bucket = 'data'
await byAnyGateway((s3, options) => s3.send(new CreateBucketCommand({ Bucket }), options))

const bodyOf = (name: string): string => name.repeat(100)
const ways = [
  {
    written: [] as string[],
    write: (name: string) => io.writeFull(name, Buffer.from(bodyOf(name))),
    read: async (name: string) => Buffer.from(await io.read(name)).toString(),
  },
  {
    written: [] as string[],
    write: (Key: string) => byAnyGateway((s3, options) => s3.send(new PutObjectCommand({ Bucket, Key, Body: bodyOf(Key) }), options)),
    read: (Key: string) =>
      byAnyGateway(async (s3, options) => (await s3.send(new GetObjectCommand({ Bucket, Key }), options)).Body?.transformToString()),
  },
]
for (const [n, way] of ways.entries()) {
  void (async () => {
    for (; ; await sleep(400)) {
      const name = `way${n}-${way.written.length}`
      await way.write(name)
      way.written.push(name)
    }
  })()
}

for await (const line of createInterface({ input: process.stdin })) {
  const [verb, count] = line.split(' ')
  const lost: string[] = []
  await Promise.all(
    ways.map(async ({ written, read }) => {
      for (const wanted = written.length + Number(count ?? 0); written.length < wanted; ) await sleep(50)
      const check = async (name: string): Promise<void> => {
        if ((await read(name).catch(String)) !== bodyOf(name)) lost.push(name)
      }
      if (verb === 'check') await Promise.all(written.map(check))
    }),
  )
  console.log(JSON.stringify({ acknowledged: ways.reduce((sum, { written }) => sum + written.length, 0), lost }))
}
process.exit(0)
