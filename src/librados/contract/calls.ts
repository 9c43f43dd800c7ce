// CallOptions, which every call accepts, and RadosError, with which calls reject.
import type { ErrorCode, OptionTypes } from '../../base/mod.ts'

export { RadosError } from '../../base/rados-error.ts'
export type { ErrorCode }

export interface CallOptions {
  /** Aborts the call, which then rejects with the signal's reason. It undoes nothing, and a write that was already sent may still take effect. */
  signal?: AbortSignal | undefined
  /**
   * The timeout in milliseconds, after which the call rejects with ETIMEDOUT. 0 means no timeout. Default: the option
   * rados_osd_op_timeout_ms, or rados_mon_op_timeout_ms for monitor commands. In a librados call that makes several requests, it limits
   * each wait. In a call on images, it limits the whole call.
   */
  timeoutMs?: number | undefined
  /**
   * For a read: later writes to the object do not wait for its reply. If the read has to be sent again, for example because an OSD
   * restarts, it may see those writes.
   */
  unordered?: boolean | undefined
  /** @internal For a read: it may see earlier writes that are not durable yet, and that a crash may undo. It implies `unordered`. */
  uncommitted?: boolean | undefined
  /** Flags that apply to the whole operation. */
  flags?: readonly OperationFlag[] | undefined
}
/** The options that limit a call. */
export type WaitOptions = Pick<CallOptions, 'signal' | 'timeoutMs'>
/** @internal */
export const WAIT_OPTIONS: OptionTypes<WaitOptions> = { signal: 'signal', timeoutMs: 'number' }
/** @internal */
export const CALL_OPTIONS: OptionTypes<CallOptions> = {
  signal: 'signal',
  timeoutMs: 'number',
  flags: 'string[]',
  unordered: 'boolean',
  uncommitted: 'boolean',
}
/**
 * The LIBRADOS_OPERATION_* flags of librados. `full_try` and `full_force` both behave like `IoCtx.withFullTry`: a completely full OSD
 * accepts operations that free space with either flag. On Ceph, `full_force` also lets a write add data to a full pool. The other flags are
 * accepted and ignored, because the client reads only from the primary and uses no cache tiers.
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
/**
 * The LIBRADOS_OP_FLAG_* flags of one step. `excl` makes a create exclusive. `failok` continues the operation if the step fails. The others
 * are hints.
 */
export type StepFlag =
  | 'excl'
  | 'failok'
  | 'fadvise_random'
  | 'fadvise_sequential'
  | 'fadvise_willneed'
  | 'fadvise_dontneed'
  | 'fadvise_nocache'
