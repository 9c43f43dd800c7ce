// The capabilities of a caller, such as `users=read`. Policies see the use of one as an action such as rgw:ReadUsers on every resource.
import { globalKey } from '../../access/policies/global-keys.ts'
import type { AccessQuery } from '../../access/policies/policy.ts'
import { limitOf, ownDenial } from '../../access/refusals.ts'
import { type Caller, contextOf } from './caller.ts'

/** Whether the caller's user has a capability with a permission: `read`, `write` or `*`. A role session has none. */
export function hasCapability({ user, requester }: Caller, type: string, permission: string): boolean {
  const granted = requester.role ? [] : (user.caps.find(({ name }) => name === type)?.value.split(/[,\s]+/) ?? [])
  return granted.includes('*') || granted.includes(permission)
}

const capitalised = (text: string): string => text.replace(/(?:^|-)([a-z])/g, (_, letter: string) => letter.toUpperCase())
export const actionOf = (capability: string): string => `rgw:${capability.split('=').reverse().map(capitalised).join('')}`

function questionOf(caller: Caller, capability: string): AccessQuery {
  const context = contextOf(caller)
  return { who: caller.requester, action: actionOf(capability), resource: '*', keys: (key) => globalKey(context, key) }
}

/** Whether a Deny takes a capability such as `users=read` from the caller. */
export const isDenied = (caller: Caller, capability: string): boolean => ownDenial(questionOf(caller, capability)) !== undefined

/**
 * Returns the reason why the caller lacks a capability such as `users=read`, or undefined. The admin flag includes every capability. A Deny
 * takes one away, and so do the limits of a subuser, a service account, a session and a permissions boundary.
 */
export function lackOf(caller: Caller, capability: string): string | undefined {
  const { requester: who } = caller
  const [type = '', permission = ''] = capability.split('=')
  if (!who.admin && !hasCapability(caller, type, permission)) return `the user lacks the capability ${capability}`
  const question = questionOf(caller, capability)
  return (ownDenial(question) ?? limitOf(question))?.reason
}
