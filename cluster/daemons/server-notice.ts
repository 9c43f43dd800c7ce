// The notice through which a server tells its gateway why another daemon is not working. It is shared memory, because the gateway may run
// on another thread and reads it synchronously. The same memory counts the uses of the server (resting.ts).
import type { Outage } from '../../src/base/causes.ts'
import { jsonOrUndefined } from '../../src/base/mod.ts'

const JSON_BYTES_MAX = 16_384
/** The length of the JSON, the number of uses, whether any daemon has ever failed, and whether the gateway has ever been ready. */
const HEADER_BYTES = 16

export const newNotice = (): SharedArrayBuffer => new SharedArrayBuffer(HEADER_BYTES + JSON_BYTES_MAX)

const lengthIn = (notice: SharedArrayBuffer): Int32Array => new Int32Array(notice, 0, 1)
const jsonIn = (notice: SharedArrayBuffer): string => Buffer.from(notice, HEADER_BYTES, Atomics.load(lengthIn(notice), 0)).toString()

/** Replaces the notice. The last outages are dropped if they do not fit. */
export function writeNotice(notice: SharedArrayBuffer, outages: readonly Outage[]): void {
  const json = outages.length > 0 ? JSON.stringify(outages) : ''
  if (Buffer.byteLength(json) > JSON_BYTES_MAX) writeNotice(notice, outages.slice(0, -1))
  else if (json !== jsonIn(notice)) {
    Atomics.store(lengthIn(notice), 0, 0)
    Atomics.store(lengthIn(notice), 0, Buffer.from(notice, HEADER_BYTES).write(json))
  }
}

export const hasNotice = (notice: SharedArrayBuffer): boolean => Atomics.load(lengthIn(notice), 0) > 0

/** A notice that is being replaced at this moment reads as empty. */
export const readNotice = (notice: SharedArrayBuffer): readonly Outage[] =>
  hasNotice(notice) ? ((jsonOrUndefined(jsonIn(notice)) as Outage[] | undefined) ?? []) : []

const failedIn = (notice: SharedArrayBuffer): Int32Array => new Int32Array(notice, 8, 1)
/** The server writes no outages before it has started, so its gateway needs this to tell a failed start from a slow start. */
export const noteFailure = (notice: SharedArrayBuffer): void => void Atomics.store(failedIn(notice), 0, 1)
export const hasAnyFailed = (notice: SharedArrayBuffer): boolean => Atomics.load(failedIn(notice), 0) === 1

const readyIn = (notice: SharedArrayBuffer): Int32Array => new Int32Array(notice, 12, 1)
/** The gateway stores the root key before it is ready, so the dashboard needs this to tell a wrong key from a slow start. */
export const noteReady = (notice: SharedArrayBuffer): void => void Atomics.store(readyIn(notice), 0, 1)
export const hasBeenReady = (notice: SharedArrayBuffer): boolean => Atomics.load(readyIn(notice), 0) === 1

const usesIn = (notice: SharedArrayBuffer): Int32Array => new Int32Array(notice, 4, 1)
export const usesOf = (notice: SharedArrayBuffer): number => Atomics.load(usesIn(notice), 0)
/** Returns a function that counts one use. The count wraps around. */
export function countUse(notice: SharedArrayBuffer): () => void {
  const uses = usesIn(notice)
  return () => void Atomics.add(uses, 0, 1)
}
