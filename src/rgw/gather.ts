// Reads a request document into memory, within the gateway's memory budget.
import { joinChunks } from '../base/mod.ts'
import { ChunkList } from './chunk-list.ts'
import { MINIMUM_BYTES, memoryExhausted, type Reclaimable } from './memory.ts'
import type { RawBody } from './request.ts'

/** A document is in memory as chunks or bytes, and in its parsed form. */
const COPIES = 2

/**
 * Memory is reserved only after the client has sent the first part, so announcing a large document costs nothing.
 * @param source must fail beyond `maxBytes`. @param body the request's body, from which `source` reads. @throws S3Error SlowDown.
 */
export async function gather(source: Pick<RawBody, 'next'>, maxBytes: number, body: RawBody): Promise<Uint8Array> {
  const { memory } = body
  const list = new ChunkList()
  let reserved = 0
  let held: Reclaimable | undefined
  try {
    for (let chunk = await source.next(); chunk; chunk = await source.next()) {
      list.push(chunk)
      if (!memory || held) continue
      memory.charge(chunk.byteLength)
      reserved += chunk.byteLength
      if (list.bytes <= MINIMUM_BYTES) continue
      await memory.reserve(COPIES * maxBytes - reserved)
      reserved = COPIES * maxBytes
      held = { sinceMs: memory.budget.now(), evict: () => body.fail?.(memoryExhausted()) }
      memory.watch(held)
    }
  } finally {
    if (held) memory?.unwatch(held)
  }
  if (held) memory?.release(reserved - COPIES * list.bytes)
  return joinChunks(list.chunks)
}
