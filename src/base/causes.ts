// Causes: why something failed, as plain values. Code decides by a cause or by an error's code, and never by a message, whose wording may
// change (test/rules/messages.test.ts). A cause is JSON, so it can be sent to another thread or process, and written to a log.
//
// A reader must ignore a kind that it does not know, because a later release may have written it.
import type { ErrorCode } from './errors.ts'

/** Why a PG serves no requests, as far as the OSD map shows. */
export type Obstacle =
  | { readonly kind: 'paused' }
  | { readonly kind: 'no-osd' }
  /** A new server's OSD enters the map only when it boots. */
  | { readonly kind: 'first-osd-down' }
  | {
      readonly kind: 'osd-down' | 'osd-kept-down' | 'osd-out' | 'osd-not-in-crush' | 'osd-weightless' | 'osd-reweighted'
      readonly osd: number
    }
  | { readonly kind: 'rule-selects-none'; readonly pool: string }
  | { readonly kind: 'too-few-osds'; readonly pool: string; readonly minSize: number; readonly selected: number }

/** A daemon's key is not as it should be at the monitors. `repair` has the arguments of the `sepiola` command that restores it. */
export interface KeyProblem {
  readonly kind: 'key-removed' | 'caps-changed'
  readonly daemon: string
  readonly entity: string
  readonly repair: string
}

/** Why data cannot be served. describe-outage.ts has the sentence for each kind. */
export type Outage =
  | Obstacle
  | KeyProblem
  | { readonly kind: 'no-monitor' }
  | { readonly kind: 'gateway-blocklisted' }
  | { readonly kind: 'gateway-failed'; readonly message: string; readonly isFull: boolean; readonly causes: readonly Cause[] }
  | { readonly kind: 'daemon-failed'; readonly daemon: string; readonly ended: string; readonly causes: readonly Cause[] }

/** Why the monitors refused a command, where the error's code does not tell. */
export type RefusalReason =
  | 'always-on'
  | 'erasure-coded-size'
  | 'inapplicable-variable'
  | 'invalid-role'
  | 'last-monitor'
  | 'no-such-crush-type'
  | 'no-such-profile'
  | 'osd-exists'
  | 'pgp-num-too-large'
  | 'unset-variable'

export type Cause =
  | Outage
  /** The primary is up in the map, but does not answer. */
  | { readonly kind: 'osd-silent'; readonly osd: number }
  /** An operation was given up for a reason that only 'sepiola health detail' can tell. */
  | { readonly kind: 'stalled' }
  /** The code of the error with which a daemon's process exited. */
  | { readonly kind: 'exit-code'; readonly code: ErrorCode }
  /** A daemon ended without an error of its own: it was killed or stopped. */
  | { readonly kind: 'no-error' }
  | { readonly kind: 'monitor-removed' }
  /** The failure arose in the daemon's own folder. */
  | { readonly kind: 'own-data' }
  /** The machine refused a call, for example for lack of space or rights. A repair of the daemon's data would not help. */
  | { readonly kind: 'machine' }
  /** This process may not use the folder. */
  | { readonly kind: 'folder-denied' }
  /** The message already tells the user to check or repair the store. */
  | { readonly kind: 'repair-advised' }
  | { readonly kind: 'mixed-files' }
  | { readonly kind: 'injected' }
  | { readonly kind: 'locked'; readonly holder: string }
  /** Another program took the port on which a daemon was about to listen. */
  | { readonly kind: 'port-in-use' }
  /** The remedy is another value for this flag, which the message names. */
  | { readonly kind: 'unusable-value'; readonly flag: string }
  /** TLS failed, so no key has been checked. */
  | { readonly kind: 'tls' }
  /** The TCP connection was opened, but the TLS handshake did not finish in time. */
  | { readonly kind: 'tls-stalled' }
  | { readonly kind: 'invalid-policy' }
  | { readonly kind: 'command-refused'; readonly reason: RefusalReason }

export const OWN_DATA: Cause = { kind: 'own-data' }

const MACHINE_CODES: ReadonlySet<unknown> = new Set<ErrorCode>([
  'EACCES',
  'EPERM',
  'EBUSY',
  'EEXIST',
  'ENOSPC',
  'EDQUOT',
  'EROFS',
  'ENOMEM',
  'EOPNOTSUPP',
  'ENOSYS',
  'EFBIG',
  'ENOTCONN',
  'ENOTDIR',
  'ESTALE',
])
/** Whether an error code points to the machine, and not to damaged data. */
export const isMachineCode = (code: unknown): boolean => MACHINE_CODES.has(code)

/** Causes are kept beside their objects, because errors and daemon states are released types, which programs print and compare. */
const attached = new WeakMap<object, readonly Cause[]>()
/** A chain of errors may be a cycle. */
const CHAIN_MAX = 16

/** Adds causes to an error, or to another record of a failure, and returns it. A copy of the object does not have them. */
export function causedBy<T extends object>(failure: T, ...causes: readonly Cause[]): T {
  attached.set(failure, [...(attached.get(failure) ?? []), ...causes])
  return failure
}

/** Returns a rejection handler that rethrows its error with a further cause. */
export const blame =
  (cause: Cause) =>
  (error: Error): never => {
    throw causedBy(error, cause)
  }

/** Returns the causes of a failure, including those of the errors that it wraps in its property `cause`. */
export function causesOf(failure: unknown): Cause[] {
  const causes: Cause[] = []
  for (let link = failure, depth = 0; typeof link === 'object' && link !== null && depth < CHAIN_MAX; depth++) {
    const { code, cause } = link as { readonly code?: unknown; readonly cause?: unknown }
    causes.push(...(attached.get(link) ?? []))
    if (code === 'EADDRINUSE') causes.push({ kind: 'port-in-use' })
    if (isMachineCode(code)) causes.push({ kind: 'machine' })
    link = cause
  }
  return causes
}

export const refusedFor = <E extends Error>(reason: RefusalReason, error: E): E => causedBy(error, { kind: 'command-refused', reason })

export const findCause = <Kind extends Cause['kind']>(failure: unknown, kind: Kind): (Cause & { readonly kind: Kind }) | undefined =>
  causesOf(failure).find((cause): cause is Cause & { readonly kind: Kind } => cause.kind === kind)

export const hasCause = (failure: unknown, kind: Cause['kind']): boolean => findCause(failure, kind) !== undefined

/** Returns the daemon that a cause blames. */
export const daemonOf = (cause: Cause): string | undefined =>
  'osd' in cause ? `osd.${cause.osd}` : 'daemon' in cause ? cause.daemon : undefined
