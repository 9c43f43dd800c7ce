// A client program that keeps an S3 endpoint under load. Each worker owns its keys, so every read has one correct result.
// Its argument is LoadSettings as JSON. To a number on stdin it replies with a LoadReport once that many MiB have been written. To `stop`
// it replies after it has read everything back.
import { readFileSync } from 'node:fs'
import type { LookupFunction } from 'node:net'
import { createInterface } from 'node:readline'
import { setTimeout as sleep } from 'node:timers/promises'
import { S3 } from '@aws-sdk/client-s3'

export interface LoadSettings {
  readonly endpoint: string
  readonly caFile?: string
  /** The IPv4 address of an HTTPS endpoint whose name does not resolve. */
  readonly address?: string
  /** Default: 1. */
  readonly maxAttempts?: number
  readonly credentials: { readonly accessKeyId: string; readonly secretAccessKey: string }
}
export interface LoadReport {
  readonly requests: number
  readonly slowestMs: number
  readonly failures: readonly string[]
}

const WORKERS = 2
const [LARGE, SMALL] = [256 << 10, 1000]

const { endpoint, caFile, address, credentials, maxAttempts = 1 } = JSON.parse(process.argv[2] as string) as LoadSettings
const lookup: LookupFunction | undefined = address ? (_name, _options, done) => done(null, [{ address, family: 4 }]) : undefined
const requestHandler = { httpsAgent: { ca: caFile && readFileSync(caFile, 'utf8'), lookup } }
const s3 = new S3({ endpoint, region: 'us-east-1', credentials, forcePathStyle: true, maxAttempts, requestHandler })
const report = { requests: 0, slowestMs: 0, failures: [] as string[] }
let [wantedBytes, writtenBytes, isStopped] = [0, 0, false]

async function request(what: string, send: () => Promise<unknown>): Promise<void> {
  const began = performance.now()
  if ((await send().catch((error) => void report.failures.push(`${what}: ${error}`))) === false)
    report.failures.push(`${what}: wrong result`)
  report.requests++
  report.slowestMs = Math.max(report.slowestMs, Math.round(performance.now() - began))
}

async function work(Bucket: string): Promise<void> {
  const model = new Map<string, { serial: number; size: number }>()
  const bodyOf = (Key: string): Buffer => Buffer.alloc(model.get(Key)?.size ?? 0, `${model.get(Key)?.serial};`)
  const put = (Key: string, serial: number, size: number): Promise<void> => {
    model.set(Key, { serial, size })
    writtenBytes += size
    return request(`PUT ${Key}`, () => s3.putObject({ Bucket, Key, Body: bodyOf(Key) }))
  }
  const get = (Key: string): Promise<void> =>
    request(`GET ${Key}`, async () =>
      bodyOf(Key).equals((await (await s3.getObject({ Bucket, Key })).Body?.transformToByteArray()) as Uint8Array),
    )
  const list = (): Promise<void> =>
    request(
      'LIST',
      async () => String((await s3.listObjectsV2({ Bucket })).Contents?.map(({ Key }) => Key)) === String([...model.keys()].sort()),
    )

  await request('CreateBucket', () => s3.createBucket({ Bucket }))
  for (let serial = 0; !isStopped; serial++) {
    if (writtenBytes < wantedBytes) {
      await put(`large${serial}`, serial, LARGE)
      continue
    }
    const Key = `small${serial % 8}`
    if (serial % 5 === 4 && model.delete(Key)) await request(`DELETE ${Key}`, () => s3.deleteObject({ Bucket, Key }))
    else await put(Key, serial, SMALL)
    await (serial % 10 === 9 ? list() : get([...model.keys()][(serial * 31) % model.size] as string))
    await sleep(100)
  }
  await list()
  for (const Key of model.keys()) await get(Key)
}

const workers = Promise.all(Array.from({ length: WORKERS }, (_, n) => work(`load${n}`)))
for await (const line of createInterface({ input: process.stdin })) {
  isStopped = line === 'stop'
  if (isStopped) await workers
  else for (wantedBytes = Number(line) * 2 ** 20; writtenBytes < wantedBytes; ) await sleep(50)
  console.log(JSON.stringify(report))
}
process.exit(0)
