// The permissions of the Admin Operations API. As in Ceph, a call requires a capability or the admin flag, and no policy grants it.
//
// The limits of a subuser, a service account and a permissions boundary still apply, and so does a Deny. Policies see a call as an action
// such as rgw:WriteUsers on every resource. Temporary credentials are always rejected.

import { globalKey } from '../../../access/policies/global-keys.ts'
import { limitOf, ownDenial } from '../../../access/refusals.ts'
import { logRefusal } from '../../../common/refusal-log.ts'
import { ServiceError } from '../../../common/service-error.ts'
import { type Caller, contextOf } from '../caller.ts'
import { hasCapability } from '../guard.ts'

const capitalised = (text: string): string => text.replace(/(?:^|-)([a-z])/g, (_, letter: string) => letter.toUpperCase())
const actionOf = (capability: string): string => `rgw:${capability.split('=').reverse().map(capitalised).join('')}`

/** Returns the reason why the caller cannot use a capability such as `users=read`, or undefined if it can. */
function refusalOf(caller: Caller, capability: string): string | undefined {
  const { requester: who } = caller
  if (who.token || who.role) return 'temporary credentials cannot call the Admin Operations API'
  const [type = '', permission = ''] = capability.split('=')
  if (!who.admin && !hasCapability(caller, type, permission)) return `the user lacks the capability ${capability}`
  const context = contextOf(caller)
  const question = { who, action: actionOf(capability), resource: '*', keys: (key: string) => globalKey(context, key) }
  return (ownDenial(question) ?? limitOf(question))?.reason
}

export const canUse = (caller: Caller, capability: string): boolean => refusalOf(caller, capability) === undefined

/** Requires one of the capabilities. @param operation the name of the call in messages. @throws ServiceError AccessDenied. */
export function permitCapability(caller: Caller, capabilities: readonly string[], operation: string): void {
  const { id, user, store } = caller
  const usable = capabilities.find((capability) => canUse(caller, capability))
  if (usable === undefined) {
    const reason = refusalOf(caller, capabilities[0] as string)
    const error = new ServiceError('AccessDenied', `User '${user.uid}' cannot call ${operation}: ${reason}.`, 403)
    throw logRefusal(store.context.log, error, { id, user: user.uid, action: operation, reason })
  }
  caller.grant = { by: 'capability', action: actionOf(usable) }
}
