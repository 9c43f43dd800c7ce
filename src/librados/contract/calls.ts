// CallOptions, which every call takes, and RadosError, which it rejects with.
import { type ErrorCode, errorCodeOf, MAX_ERRNO, type OptionTypes, SepiolaError } from '../../base/mod.ts'

/** A failed operation: `code` is librados' errno name, `retriable` says whether the same call may succeed later unchanged. */
export class RadosError extends SepiolaError {
  override readonly name: string = 'RadosError'
  /** Of a `cmpExt` that did not hold (ECANCELED): where the first other byte is, from its offset on. */
  declare readonly mismatchOffset?: number

  /** From a negative errno off the wire. */
  static of(rval: number, message: string): RadosError {
    if (rval <= -MAX_ERRNO) return Object.assign(new RadosError('ECANCELED', message), { mismatchOffset: -MAX_ERRNO - rval })
    return new RadosError(errorCodeOf(rval), message)
  }
}
export type { ErrorCode }

export interface CallOptions {
  /** Gives the call up: it rejects with the signal's reason. A write that was already sent may still take effect. */
  signal?: AbortSignal | undefined
  /** Rejects with ETIMEDOUT after this long; 0 = never. Default: option rados_osd_op_timeout_ms (monitor commands: rados_mon_op_timeout_ms). */
  timeoutMs?: number | undefined
  /**
   * For a read: later writes to the object do not wait for its reply. If the read has to be sent again, for example because an OSD
   * restarts, it may see those writes.
   */
  unordered?: boolean | undefined
  /** Hints about the whole operation. */
  flags?: readonly OperationFlag[] | undefined
}
/** @internal */
export const CALL_OPTIONS: OptionTypes<CallOptions> = { signal: 'signal', timeoutMs: 'number', flags: 'string[]', unordered: 'boolean' }
/**
 * librados' LIBRADOS_OPERATION_*. `full_try` and `full_force` are both as `IoCtx.withFullTry`: an OSD without any room takes what frees some, forced or
 * not. Reads are served by the primary alone and there is no cache tier, so that the others are accepted and change nothing.
 */
export type OperationFlag =
  | 'balance_reads'
  | 'localize_reads'
  | 'order_reads_writes'
  | 'ignore_cache'
  | 'skiprwlocks'
  | 'ignore_overlay'
  | 'full_try'
  | 'full_force'
  | 'ignore_redirect'
/** librados' LIBRADOS_OP_FLAG_* of one step: `excl` of create; `failok`: the operation goes on when it fails; the others are hints. */
export type StepFlag =
  | 'excl'
  | 'failok'
  | 'fadvise_random'
  | 'fadvise_sequential'
  | 'fadvise_willneed'
  | 'fadvise_dontneed'
  | 'fadvise_nocache'
