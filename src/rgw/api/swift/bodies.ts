// Swift request bodies, whose length need not be declared in advance.
import { bufferBody } from '../../http/buffer-body.ts'
import { type RawBody, strictText } from '../../http/request.ts'
import { SwiftError } from './errors.ts'

/** Wraps a body of unknown length. Reading fails with 413 beyond `maxBytes`. */
export function bounded(body: RawBody, maxBytes: number): RawBody {
  let left = maxBytes
  return {
    isPart: true,
    async next() {
      const chunk = await body.next()
      left -= chunk?.byteLength ?? 0
      if (left < 0) throw new SwiftError(413, `The request body is larger than the limit of ${maxBytes} bytes.`)
      return chunk
    },
    releaseChunk: () => body.releaseChunk?.(),
  }
}

export const bodyOf = (chunks: AsyncIterator<Uint8Array, void>): RawBody => ({ next: async () => (await chunks.next()).value ?? undefined })

/** @throws SwiftError 400, 413. */
export async function readText(body: RawBody, maxBytes: number): Promise<string> {
  const text = strictText(await bufferBody(bounded(body, maxBytes), maxBytes, body))
  if (text === undefined) throw new SwiftError(400, 'The request body is not valid UTF-8.')
  return text
}
