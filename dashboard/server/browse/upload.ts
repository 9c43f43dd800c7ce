// Reads an upload's body in pieces, within a memory limit that all uploads share.
import { isInterruption, logFailure, processLog } from '../../../src/base/mod.ts'
import { partBytesFor } from '../../contract/browse.ts'
import { type Call, HttpError } from '../http/route.ts'
import { OPERATORS, Shares } from '../http/shares.ts'
import { count, optional } from '../parameters.ts'
import { answerWithin, WRITE_MS } from '../timeouts.ts'

/** The memory of a user's uploads. */
const HELD_BYTES_MAX = 128 << 20
const memory = new Shares(HELD_BYTES_MAX)

export interface Upload {
  readonly size: number
  readonly mayReplace: boolean
  readonly signal: AbortSignal
  /** Yields at least one piece. All but the last have `bytes` bytes. The last is yielded only if the body is complete. */
  pieces(bytes: number): AsyncGenerator<Buffer>
}

/** On this status, the dashboard asks the user whether to overwrite. */
export const alreadyExists = (name: string): HttpError => new HttpError(412, `${name} already exists`)

export const mayReplaceIn = (call: Call): boolean => optional(call, 'replace') === 'true'

export function uploadOf(call: Call): Upload {
  const { request, signal, party = OPERATORS } = call
  const size = Number(request.headers['content-length'])
  if (!Number.isSafeInteger(size)) throw new HttpError(411, 'an upload requires a Content-Length header')
  const chunks: AsyncIterator<Buffer> = request.iterator({ destroyOnReturn: false })
  let rest: Buffer = Buffer.alloc(0)

  async function take(length: number): Promise<Buffer> {
    const piece = Buffer.allocUnsafe(length)
    for (let filled = 0; filled < length; ) {
      if (rest.length === 0) {
        const next = await answerWithin(WRITE_MS, 'the upload timed out: the browser stopped sending data', signal, () => chunks.next())
        if (next.done) throw new HttpError(400, 'the upload was interrupted')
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
    if (!memory.take(party, held)) throw new HttpError(503, 'too many concurrent uploads; try again in a moment')
    try {
      for (let at = 0; at === 0 || at < size; at += bytes) yield await take(Math.min(bytes, size - at))
    } finally {
      memory.giveBack(party, held)
      // A browser reads an error response only after sending the whole body, so discard the rest.
      void chunks.return?.().then(() => request.resume(), logFailure(processLog, 'cannot discard the rest of an upload', isInterruption))
    }
  }
  return { size, mayReplace: mayReplaceIn(call), signal, pieces }
}

/** Returns the part with the number `index` of a file with `size` bytes. @throws HttpError 400 unless the body has that part's length. */
export function partOf(call: Call): Upload & { readonly index: number; readonly offset: number } {
  const index = count(call, 'index')
  const whole = count(call, 'size')
  const offset = index * partBytesFor(whole)
  const length = Math.min(partBytesFor(whole), whole - offset)
  const upload = uploadOf(call)
  if (length <= 0) throw new HttpError(400, `invalid index ${index}: a file of ${whole} bytes has no such part`)
  if (upload.size !== length)
    throw new HttpError(400, `part ${index} of a file of ${whole} bytes must have ${length} bytes, not ${upload.size}`)
  return { ...upload, index, offset }
}
