// Takes the body of an upload in pieces, within a bound on the memory that all uploads hold together.
import { type Call, HttpError } from '../http/route.ts'
import { WRITE_MS, withTimeout } from '../timeouts.ts'

const HELD_BYTES_MAX = 256 << 20
let heldBytes = 0

export interface Upload {
  readonly size: number
  readonly mayReplace: boolean
  readonly signal: AbortSignal
  /** At least one, each of `bytes` but for the last. The last comes only if the body is whole. */
  pieces(bytes: number): AsyncGenerator<Buffer>
}

/** The page asks its user when it gets this status. */
export const alreadyExists = (name: string): HttpError => new HttpError(412, `${name} is there already`)

export function uploadOf({ request, query, signal }: Call): Upload {
  const size = Number(request.headers['content-length'])
  if (!Number.isSafeInteger(size)) throw new HttpError(411, 'an upload says its length in Content-Length')
  const chunks: AsyncIterator<Buffer> = request.iterator({ destroyOnReturn: false })
  let rest: Buffer = Buffer.alloc(0)

  async function take(length: number): Promise<Buffer> {
    const piece = Buffer.allocUnsafe(length)
    for (let filled = 0; filled < length; ) {
      if (rest.length === 0) {
        const next = await withTimeout(WRITE_MS, 'the browser has stopped sending', signal, () => chunks.next())
        if (next.done) throw new HttpError(400, 'the upload was broken off')
        rest = next.value
      }
      const copied = rest.copy(piece, filled)
      rest = rest.subarray(copied)
      filled += copied
    }
    return piece
  }

  async function* pieces(bytes: number): AsyncGenerator<Buffer> {
    const held = Math.min(bytes, size)
    if (heldBytes + held > HELD_BYTES_MAX) throw new HttpError(503, 'too much is being uploaded at once: try again in a moment')
    heldBytes += held
    try {
      for (let at = 0; at === 0 || at < size; at += bytes) yield await take(Math.min(bytes, size - at))
    } finally {
      heldBytes -= held
      // A browser reads an error only once it has sent everything: the rest is let through.
      void chunks.return?.().then(
        () => request.resume(),
        () => {},
      )
    }
  }
  return { size, mayReplace: query.get('replace') === 'true', signal, pieces }
}
