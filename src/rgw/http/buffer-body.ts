// Reads a request document into memory, within the gateway's memory budget.
import { joinChunks } from '../../base/mod.ts'
import { ChunkList } from '../common/chunk-list.ts'
import { MINIMUM_BYTES, memoryExhausted, type Reclaimable } from '../common/memory-account.ts'
import type { RawBody } from './request.ts'

/** A document is in memory as chunks or bytes, and in its parsed form. */
const COPIES = 2
/** A client that sends less than this counts as stalled. */
const PROGRESS_BYTES = 256 << 10

/**
 * Memory is reserved only after the client has sent the first part, so announcing a large document costs nothing.
 * @param source must fail beyond `maxBytes`. @param body the request's body, from which `source` reads. @throws S3Error SlowDown.
 */
export async function bufferBody(source: Pick<RawBody, 'next'>, maxBytes: number, body: RawBody): Promise<Uint8Array> {
  const { memory } = body
  const list = new ChunkList()
  let reserved = 0
  let held: (Reclaimable & { sinceMs: number }) | undefined
  let progressAt = 0
  try {
    for (let chunk = await source.next(); chunk; chunk = await source.next()) {
      list.push(chunk)
      if (!memory) continue
      if (!held) {
        memory.charge(chunk.byteLength)
        reserved += chunk.byteLength
        if (list.bytes <= MINIMUM_BYTES) continue
        await memory.reserve(COPIES * maxBytes - reserved)
        held = { sinceMs: 0, eviction: { account: memory, evict: () => body.fail?.(memoryExhausted()) } }
        memory.watch(held)
      }
      if (list.bytes < progressAt) continue
      held.sinceMs = memory.budget.now()
      progressAt = list.bytes + PROGRESS_BYTES
    }
  } finally {
    if (held) memory?.unwatch(held)
  }
  if (held) memory?.release(COPIES * (maxBytes - list.bytes))
  return joinChunks(list.chunks)
}
