// The operations on users, groups, policies and service accounts. They need only the store, so the dashboard runs them too.
import { accessKeyOperations } from './access-keys.ts'
import { attachmentOperations } from './attachments.ts'
import type { AdminOperations } from './call.ts'
import { groupOperations } from './groups.ts'
import { policyOperations } from './policies.ts'
import { userOperations } from './users.ts'

export const identityOperations: AdminOperations = {
  ...userOperations,
  ...groupOperations,
  ...policyOperations,
  ...attachmentOperations,
  ...accessKeyOperations,
}
