// The access decision for a user who manages their own service accounts in the dashboard. As in MinIO's admin API, that needs no Allow, but a
// Deny for the admin action or for its IAM equivalent applies, and so does the permissions boundary.
import { carriesKey } from './policies/condition-keys.ts'
import { globalKey, type RequestContext } from './policies/global-keys.ts'
import { EVERY_BUCKET } from './policies/minio-actions.ts'
import type { AccessQuery } from './policies/policy.ts'
import { arnOf, userArn } from './principals.ts'
import { limitOf, ownDenial } from './refusals.ts'

const iamActions = { CreateServiceAccount: 'iam:CreateAccessKey', RemoveServiceAccount: 'iam:DeleteAccessKey' }
export type OwnKeyAction = keyof typeof iamActions

export function mayManageOwnKeys(context: RequestContext, name: OwnKeyAction): boolean {
  const { who } = context
  const question = (action: string, resource: string, alias: string): AccessQuery => ({
    who,
    action,
    resource,
    alias,
    keys: (key) => (carriesKey(action, key) ? globalKey(context, key) : undefined),
  })
  const asAdmin = question(`admin:${name}`, '*', EVERY_BUCKET)
  const asIam = question(iamActions[name], arnOf(who) ?? '*', userArn(who.name ?? '', who.path, ''))
  return !ownDenial(asAdmin) && !ownDenial(asIam) && !limitOf(asAdmin)
}
