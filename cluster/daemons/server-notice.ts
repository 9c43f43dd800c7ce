// The notice through which a server tells its gateway why another daemon is not working. It is shared memory, because the gateway may run
// on another thread and reads it synchronously. The same memory counts the uses of the server (resting.ts).
const TEXT_BYTES_MAX = 2048
/** The length of the text, and the number of uses. */
const HEADER_BYTES = 8

export const newNotice = (): SharedArrayBuffer => new SharedArrayBuffer(HEADER_BYTES + TEXT_BYTES_MAX)

/** @param text undefined removes the notice. A long text is truncated. */
export function writeNotice(notice: SharedArrayBuffer, text: string | undefined): void {
  if (text === readNotice(notice)) return
  const length = new Int32Array(notice, 0, 1)
  Atomics.store(length, 0, 0)
  Atomics.store(length, 0, Buffer.from(notice, HEADER_BYTES).write(text ?? ''))
}

export function readNotice(notice: SharedArrayBuffer): string | undefined {
  return Buffer.from(notice, HEADER_BYTES, Atomics.load(new Int32Array(notice, 0, 1), 0)).toString() || undefined
}

const usesIn = (notice: SharedArrayBuffer): Int32Array => new Int32Array(notice, 4, 1)
export const usesOf = (notice: SharedArrayBuffer): number => Atomics.load(usesIn(notice), 0)
/** Returns a function that counts one use. The count wraps around. */
export function countUse(notice: SharedArrayBuffer): () => void {
  const uses = usesIn(notice)
  return () => void Atomics.add(uses, 0, 1)
}

const NOTICE = Symbol('server notice')
/** Adds a cluster option that users cannot set: the cluster is a server, which stays up even if it cannot serve. */
export const asServer = <T extends object>(options: T, notice: SharedArrayBuffer): T => ({ ...options, [NOTICE]: notice })
/** Returns undefined unless the options are those of a server. */
export const noticeOf = (options: object): SharedArrayBuffer | undefined => (options as { [NOTICE]?: SharedArrayBuffer })[NOTICE]
