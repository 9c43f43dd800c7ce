// Authorization in the Admin Operations API. As in Ceph, a call requires a capability or the admin flag, and no policy grants it.
//
// The limits of a subuser, a service account and a permissions boundary still apply, and so does a Deny. Policies see a call as an action
// such as rgw:WriteUsers on every resource. Temporary credentials are always rejected, because a call can create long-term keys.
import { globalKey, type RequestContext } from '../../access/policies/global-keys.ts'
import { limitOf, ownDenial } from '../../access/refusals.ts'
import type { User } from '../../storage/identities/users.ts'

const capitalised = (text: string): string => text.replace(/(?:^|-)([a-z])/g, (_, letter: string) => letter.toUpperCase())

/** Returns the reason why the caller cannot use a capability such as `users=read`, or undefined if it can. */
export function refusalOf(user: User, context: RequestContext, capability: string): string | undefined {
  const { who } = context
  if (who.token || who.role) return 'temporary credentials cannot call the Admin Operations API'
  const [type = '', permission = ''] = capability.split('=')
  const granted = user.caps.find(({ name }) => name === type)?.value
  if (!who.admin && granted !== '*' && granted !== permission) return `the user lacks the capability ${capability}`
  const action = `rgw:${capitalised(permission)}${capitalised(type)}`
  const question = { who, action, resource: '*', keys: (key: string) => globalKey(context, key) }
  return (ownDenial(question) ?? limitOf(question))?.reason
}
