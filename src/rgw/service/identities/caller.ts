// The sender of an administrative call, whichever API or page has received the call.

import type { RequestContext } from '../../access/policies/global-keys.ts'
import type { Requester } from '../../access/policies/policy.ts'
import { type Refusal, refusalMessage } from '../../access/refusals.ts'
import { logRefusal } from '../../common/refusal-log.ts'
import type { Peer } from '../../http/request.ts'
import type { User } from '../../storage/identities/users.ts'
import type { Store } from '../store.ts'

/** The permission that has allowed a call. */
export interface Grant {
  /** `iam` and `minio`: an action of that API, which a policy allows or the caller's standing in its account. `self` needs no action. */
  readonly by: 'iam' | 'minio' | 'capability' | 'self'
  /** The action as policies name it. */
  readonly action: string
}

export interface Caller {
  /** The ID of the request, for the log. */
  readonly id: string
  /** For a role session, the user that opened the session. */
  readonly user: User
  readonly requester: Requester
  readonly peer: Peer
  readonly headers: ReadonlyMap<string, string>
  /** '' if the call has none. */
  readonly region: string
  readonly store: Store
  /** Set by a check in the folder permissions. A call without a grant can change nothing. */
  grant: Grant | undefined
}

export function contextOf({ requester, peer, headers, region, store }: Caller): RequestContext {
  return { who: requester, peer, headers, region: region || undefined, nowMs: store.context.env.clock.now() }
}

/**
 * Logs the reason of a refusal, and returns its error. The error's message has only the cause.
 * @param resource as the caller named it, if the caller must not learn more.
 */
export function reportRefusal<E extends Error>(
  { id, requester: who, store }: Caller,
  action: string,
  resource: string,
  { reason, cause }: Refusal,
  errorOf: (message: string) => E,
): E {
  const error = errorOf(refusalMessage({ who, action }, resource, cause))
  return logRefusal(store.context.log, error, { id, user: who.uid, action, resource, reason })
}
