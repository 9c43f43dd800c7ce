// POST /bucket/key?select: answers a query in SQL on an object, to whoever may GET that object.
import { readDocument } from '../body.ts'
import { cryptHeaders, objectKey } from './encryption.ts'
import { openData } from './object-data.ts'
import { type Operation, ownBucket } from './operation.ts'
import { checkReadable } from './restore-object.ts'
import { versionHeaders } from './version-ids.ts'

/** Room for the longest expression with every character escaped. */
const DOCUMENT_MAX_BYTES = 2 << 20

/** The memory that is reserved for a running query: the record being read, and rows that wait to be sent. */
const QUERY_BYTES = 512 << 10

export const selectObjectContent: Operation = async (call) => {
  const { id, store, signal } = call
  const { env, log } = store.context
  const bucket = await ownBucket(call)
  // With all data of the head, which a PUT replaces at once.
  const data = await openData(call, bucket, { offset: 0 })
  const { opened } = data
  data.keep()
  checkReadable(call, opened.head)
  const { size, crypt } = opened.head
  const key = await objectKey(call, crypt)
  const { body } = await readDocument(call.body, call.headers, call.verified, DOCUMENT_MAX_BYTES)
  await call.memory.reserve(QUERY_BYTES)
  // Most gateways never see a query, and need not load the engine.
  const { select } = await import('../select/mod.ts')
  const read = (from: number, to: number): AsyncIterable<Uint8Array> => data.readPieces(from, to, key)
  return {
    status: 200,
    headers: { 'content-type': 'application/octet-stream', ...versionHeaders(opened.versionId), ...cryptHeaders(crypt) },
    body: await select(body, { size, read }, { id, env, log, signal }),
  }
}
