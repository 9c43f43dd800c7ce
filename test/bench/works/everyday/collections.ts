// Counts the full garbage collections of all of a server's threads while 16 clients transfer objects of 8 MiB. Buffers that are not reused
// cause such collections, and their number depends less on the machine than a rate does. The server must log its collections.
import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { crc32 } from 'node:zlib'
import { isSepiola } from '../../sides/side.ts'
import type { SingleServer } from '../../sides/single-server.ts'
import { type KeySet, pathOf, send, visit } from '../s3-requests.ts'
import { type Figure, LARGE_KEYS } from '../work.ts'
import { copy } from './copies.ts'
import { everyday, GIB, inParallel, LARGE_BYTES, newBucket, newKeys, sendXml, storedKeys } from './load.ts'

const CLIENTS = 16
const CHUNK_BYTES = 64 << 10
const TRAITS = { appliesTo: isSepiola, isHeavy: true }

/** `transfer` moves each object of the set once. */
async function collectionsOf(server: SingleServer, set: KeySet, transfer: () => Promise<unknown>): Promise<Figure> {
  const count = (): number => server.log.split(' ms: Mark-Compact ').length - 1
  const before = count()
  await transfer()
  const during = count() - before
  assert.ok(server.log.includes(' ms: Scavenge '), "the server's log has no garbage collection in a known form")
  await visit(server.s3, 'head', set)
  return { value: (during * GIB) / (set.keys * set.bytes) }
}

async function encryptedBucket(server: SingleServer): Promise<string> {
  const bucket = await newBucket(server)
  const rule = '<Rule><ApplyServerSideEncryptionByDefault><SSEAlgorithm>AES256</SSEAlgorithm></ApplyServerSideEncryptionByDefault></Rule>'
  await sendXml(server, 'PUT', `/${bucket}?encryption=`, `<ServerSideEncryptionConfiguration>${rule}</ServerSideEncryptionConfiguration>`)
  assert.equal((await send(server.s3, 'PUT', `/${bucket}/probe`, 'text')).headers['x-amz-server-side-encryption'], 'AES256')
  return bucket
}

const putAndGet = (kind: 'http' | 'https' | 'sse') =>
  everyday<string>(
    [`gc-${kind}-put`, `gc-${kind}-get`],
    async (server, { largeKeys = LARGE_KEYS }) => {
      const set = newKeys(largeKeys, LARGE_BYTES, kind === 'sse' ? await encryptedBucket(server) : undefined)
      const put = await collectionsOf(server, set, () => visit(server.s3, 'put', set))
      return {
        [`gc-${kind}-put`]: async () => put,
        [`gc-${kind}-get`]: () => collectionsOf(server, set, () => visit(server.s3, 'get', set)),
      }
    },
    TRAITS,
  )

/** An upload as AWS's SDKs stream it: in chunks, and with a checksum in a trailer. */
function chunkedUpload(data: Buffer): { body: Buffer; headers: Record<string, string> } {
  const pieces: (Buffer | string)[] = []
  for (let at = 0; at < data.length; at += CHUNK_BYTES)
    pieces.push(`${CHUNK_BYTES.toString(16)}\r\n`, data.subarray(at, at + CHUNK_BYTES), '\r\n')
  const checksum = Buffer.alloc(4)
  checksum.writeUInt32BE(crc32(data))
  pieces.push(`0\r\nx-amz-checksum-crc32:${checksum.toString('base64')}\r\n\r\n`)
  const headers = {
    'content-encoding': 'aws-chunked',
    'x-amz-content-sha256': 'STREAMING-UNSIGNED-PAYLOAD-TRAILER',
    'x-amz-decoded-content-length': String(data.length),
    'x-amz-trailer': 'x-amz-checksum-crc32',
  }
  return { body: Buffer.concat(pieces.map((piece) => Buffer.from(piece))), headers }
}

const chunked = everyday(
  ['gc-chunked'],
  async (server, { largeKeys = LARGE_KEYS }) => {
    const set = newKeys(largeKeys, LARGE_BYTES)
    const { body, headers } = chunkedUpload(randomBytes(LARGE_BYTES))
    const upload = (n: number) => send(server.s3, 'PUT', pathOf(set, n), body, headers)
    return { 'gc-chunked': () => collectionsOf(server, set, () => inParallel(set.keys, CLIENTS, upload)) }
  },
  TRAITS,
)

const copies = everyday(
  ['gc-copy-plain', 'gc-copy-sse'],
  async (server, { largeKeys = LARGE_KEYS }) => {
    const sources = await storedKeys(server, CLIENTS, LARGE_BYTES)
    function copyTo(bucket: string): Promise<Figure> {
      const set = newKeys(largeKeys, LARGE_BYTES, bucket)
      return collectionsOf(server, set, () =>
        inParallel(set.keys, CLIENTS, (n) => copy(server, pathOf(sources, n % CLIENTS), pathOf(set, n))),
      )
    }
    return {
      'gc-copy-plain': async () => copyTo(await newBucket(server)),
      'gc-copy-sse': async () => copyTo(await encryptedBucket(server)),
    }
  },
  TRAITS,
)

export const collectionWorks = [putAndGet('http'), putAndGet('sse'), chunked, copies]
export const httpsCollectionWork = putAndGet('https')
