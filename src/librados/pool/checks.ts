// Client-side validation of names, keys, flags, snapshot contexts and times, before anything is sent to an OSD.
import { isName, isNameLonger, logFailure, OMAP_KEYS_PER_OPERATION_MAX, processLog, unknownName } from '../../base/mod.ts'
import { asList } from '../objecter/ops.ts'
import type { WireOp } from '../ports/requests.ts'
import { type OperationFlag, RadosError, type SnapContext } from '../types.ts'

/** The maximum length of an object name in bytes. The OSD enforces these limits too. */
export const OBJECT_NAME_BYTES_MAX = 2048
export const XATTR_NAME_BYTES_MAX = 256
const OMAP_KEYS_PER_PART = 8192
/** The maximum number of keys that a simple omap call sends in a single operation. */
const OMAP_KEYS_UNSPLIT_MAX = 65_536

/** @throws RadosError EINVAL if the string cannot be encoded as bytes without loss. */
export function checkBytes(what: string, name: string): void {
  if (!isName(name))
    throw new RadosError(
      'EINVAL',
      `${what} is invalid: it contains an unpaired surrogate or another sequence that cannot be stored unchanged`,
    )
}

export function checkName(what: string, name: string, maxBytes: number): void {
  if (typeof name !== 'string') throw new TypeError(`${what} must be a string`)
  if (isNameLonger(name, maxBytes)) {
    throw new RadosError('ENAMETOOLONG', `${what} is longer than ${maxBytes} bytes`)
  }
  checkBytes(what, name)
}

export function checkSnapContext({ seq, snaps }: SnapContext): void {
  const descending = snaps.every((snap, i) => Number.isSafeInteger(snap) && snap > 0 && snap < (snaps[i - 1] ?? seq + 1))
  if (!Number.isSafeInteger(seq) || seq < 0 || !descending)
    throw new RadosError('EINVAL', 'invalid snapshot context: snaps must be in descending order, and no ID may exceed seq')
}

export function checkOps(ops: readonly WireOp[]): void {
  let omapKeys = 0
  for (const { name, keys, pairs, after, until, prefix, src } of ops) {
    omapKeys += (keys?.length ?? 0) + (pairs?.length ?? 0)
    if (omapKeys > OMAP_KEYS_PER_OPERATION_MAX) {
      throw new RadosError(
        'E2BIG',
        `the operation has more than ${OMAP_KEYS_PER_OPERATION_MAX} omap keys; split it into several operations`,
      )
    }
    if (name) checkName('the xattr name', name, XATTR_NAME_BYTES_MAX)
    if (src?.name) checkName('the object name', src.name, OBJECT_NAME_BYTES_MAX)
    if (after) checkBytes('the omap key', after)
    if (until) checkBytes('the omap key', until)
    if (prefix) checkBytes('the omap key prefix', prefix)
    for (const key of keys ?? []) checkName('the omap key', key, OBJECT_NAME_BYTES_MAX)
    for (const { key } of pairs ?? []) checkName('the omap key', key ?? '', OBJECT_NAME_BYTES_MAX)
  }
}

/** Splits a list that is too long for one operation into parts, each small enough not to block an OSD for long. */
export function partsOf<T>(list: Iterable<T>): T[][] {
  const all = asList(list)
  if (all.length <= OMAP_KEYS_UNSPLIT_MAX) return [all]
  const parts: T[][] = []
  for (let at = 0; at < all.length; at += OMAP_KEYS_PER_PART) parts.push(all.slice(at, at + OMAP_KEYS_PER_PART))
  return parts
}

const operationFlags: ReadonlySet<string> = new Set<OperationFlag>([
  'balance_reads',
  'localize_reads',
  'order_reads_writes',
  'ignore_cache',
  'skiprwlocks',
  'ignore_overlay',
  'full_try',
  'full_force',
  'ignore_redirect',
])
export const triesWhenFull: ReadonlySet<OperationFlag> = new Set(['full_try', 'full_force'])
export function checkFlags(flags: readonly OperationFlag[] | undefined): void {
  for (const flag of flags ?? [])
    if (!operationFlags.has(flag)) throw new TypeError(unknownName('operation flag', String(flag), [...operationFlags]))
}

/** @throws TypeError if the builder function returned a promise, because its later steps would be lost. */
export function assertSynchronous(built: unknown): void {
  // `instanceof` would fail under Jest, whose tests have their own Promise class.
  if (Object.prototype.toString.call(built) === '[object Promise]') {
    Promise.resolve(built).catch(logFailure(processLog, 'the async function that builds an operation failed'))
    throw new TypeError('the function that builds an operation must not be async')
  }
}

export function timeOf(mtime: Date | undefined): number {
  const ms = mtime?.getTime() ?? 0
  if (!Number.isSafeInteger(ms) || ms < 0)
    throw new RangeError(`invalid modification time ${mtime}: expected a valid Date in 1970 or later`)
  return ms
}
