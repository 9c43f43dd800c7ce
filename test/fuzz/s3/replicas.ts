// Replicas from another Sepiola: mutated records and framing. Whatever the gateway accepts must be readable and listable afterwards.
import { encodeReplica } from '../../../src/rgw/workers/replication/replica-record.ts'
import type { Target } from '../engine/target.ts'
import { mutateBytes } from '../mutate/bytes.ts'
import { mutateMessage } from '../mutate/protobuf.ts'
import { CONTENT, ETAG, sendRequest, startGateway } from './gateway.ts'
import { request, Signer } from './request.ts'

const checksum = { algorithm: 'CRC32', type: 'COMPOSITE', value: 'AAAAAA==-1' }
const object = { versionId: 'one', mtimeMs: 1e12, size: CONTENT.length, etag: ETAG.slice(1, -1) }
const samples = [
  { ...object, hasData: true },
  { ...object, versionId: 'parts', hasData: true, checksum, parts: [{ size: CONTENT.length, checksum: 'AAAAAA==' }] },
  { ...object, lock: { mode: 'GOVERNANCE', retainUntilMs: 1e12, legalHold: false } },
  { versionId: 'marker', mtimeMs: 1e12, marker: true, origin: 'source' },
  { versionId: 'marker', removal: true, origin: 'source' },
]

/** The input is the request's body, in base64. */
export const target: Target<string> = async (harness) => {
  const gateway = await startGateway(harness)
  const send = (...asked: Parameters<typeof request>) => sendRequest(gateway.port, new Signer().inHeader(request(...asked)))
  await send('PUT /replicas', { 'x-amz-bucket-object-lock-enabled': 'true' })
  let keys = 0
  return {
    ...gateway,
    generate(draw) {
      const sample = draw.pick(samples)
      const record = draw.chance(0.6) ? mutateMessage(draw, 'RgwReplica', sample) : sample
      const body = Buffer.concat([encodeReplica(record), Buffer.from('hasData' in sample ? CONTENT : '')])
      return (draw.chance(0.3) ? mutateBytes(draw, body, { isBigEndian: true }) : body).toString('base64')
    },
    async send(body) {
      const key = `key${Math.floor(keys++ / 8)}`
      const { ok } = await send(`PUT /replicas/${key}?replication`, {}, Buffer.from(body, 'base64'))
      const reads = [`/${key}`, `/${key}?partNumber=1`, `/${key}?retention`, `?versions&prefix=${key}`]
      if (ok) for (const read of reads) await send(`GET /replicas${read}`, { 'x-amz-checksum-mode': 'ENABLED' })
      return ok
    },
  }
}
