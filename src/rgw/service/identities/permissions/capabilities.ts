// The permissions of the Admin Operations API. As in Ceph, a call requires a capability or the admin flag, and no policy grants it.
// Temporary credentials are always rejected.
import { withRefusal } from '../../../common/failure.ts'
import { ServiceError } from '../../../common/service-error.ts'
import type { Caller } from '../caller.ts'
import { actionOf, lackOf } from '../capabilities.ts'

/** Returns the reason why the caller cannot use a capability such as `users=read`, or undefined if it can. */
function refusalOf(caller: Caller, capability: string): string | undefined {
  const { token, role } = caller.requester
  return token || role ? 'temporary credentials cannot call the Admin Operations API' : lackOf(caller, capability)
}

export const canUse = (caller: Caller, capability: string): boolean => refusalOf(caller, capability) === undefined

/** Requires one of the capabilities. @param operation the name of the call in messages. @throws ServiceError AccessDenied. */
export function permitCapability(caller: Caller, capabilities: readonly string[], operation: string): void {
  const { user } = caller
  const usable = capabilities.find((capability) => canUse(caller, capability))
  if (usable === undefined) {
    const reason = refusalOf(caller, capabilities[0] as string)
    const error = new ServiceError('AccessDenied', `User '${user.uid}' cannot call ${operation}: ${reason}.`, 403)
    throw withRefusal(error, { action: operation, reason: reason ?? error.message })
  }
  caller.grant = { by: 'capability', action: actionOf(usable) }
}
