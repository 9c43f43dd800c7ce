// IAM's summary of an account, and the queries for entities that the gateway never has. Terraform sends these before it deletes a user or
// a role.

import { GROUPS_PER_USER_MAX } from '../../storage/identities/groups.ts'
import { VERSIONS_MAX } from '../../storage/identities/managed-policies.ts'
import { POLICIES_MAX } from '../../storage/identities/records.ts'
import { KEYS_MAX } from '../../storage/identities/user-store.ts'
import { listOf, type ServiceOperation, type ServiceOperations } from './call.ts'
import { GROUP, type IdentityType, onAccount, onExisting, ROLE, scopeIn, USER } from './entities.ts'
import { ATTACHED_MAX } from './policies.ts'
import { noSuchEntity, PAGING } from './responses.ts'

/** An operation that lists nothing. @param of the type of the entity that must exist, if the list belongs to one. */
const emptyList = (element: string, of?: IdentityType, filters: readonly string[] = []): ServiceOperation => ({
  takes: [...(of ? [of.parameter] : []), ...filters, ...PAGING],
  needs: of ? onExisting(of) : onAccount,
  async run(call) {
    await of?.read(call)
    return { [element]: listOf([]), IsTruncated: false }
  },
})
const noLoginProfile: ServiceOperation = {
  takes: ['UserName'],
  needs: onExisting(USER),
  async run(call) {
    throw noSuchEntity('login profile for user', (await USER.read(call)).name)
  },
}

export const accountOperations: ServiceOperations = {
  GetAccountSummary: {
    takes: [],
    needs: onAccount,
    async run(call) {
      const { accounts, policies, providers } = call.store
      const scope = scopeIn(call)
      const [users, managed] = await Promise.all([USER.list(call), policies.list(scope)])
      const summary = {
        Users: users.filter(({ accountRoot }) => !accountRoot).length,
        UsersQuota: await accounts.limit(scope, 'maxUsers'),
        Groups: (await GROUP.list(call)).length,
        GroupsQuota: await accounts.limit(scope, 'maxGroups'),
        Roles: (await ROLE.list(call)).length,
        RolesQuota: await accounts.limit(scope, 'maxRoles'),
        Policies: managed.length,
        PoliciesQuota: await accounts.limit(scope, 'maxPolicies'),
        Providers: (await providers.list(scope)).length,
        AccessKeysPerUserQuota: Math.min(KEYS_MAX, await accounts.limit(scope, 'maxAccessKeys')),
        GroupsPerUserQuota: GROUPS_PER_USER_MAX,
        VersionsPerPolicyQuota: VERSIONS_MAX,
        ...same(ATTACHED_MAX, 'AttachedPoliciesPerUserQuota AttachedPoliciesPerGroupQuota AttachedPoliciesPerRoleQuota'),
        ...same(POLICIES_MAX, 'PolicySizeQuota UserPolicySizeQuota GroupPolicySizeQuota RolePolicySizeQuota AssumeRolePolicySizeQuota'),
        ...same(0, 'AccountMFAEnabled AccountSigningCertificatesPresent InstanceProfiles MFADevices MFADevicesInUse ServerCertificates'),
      }
      return { SummaryMap: { entry: Object.entries(summary).map(([key, value]) => ({ key, value })) } }
    },
  },
  ListAccountAliases: emptyList('AccountAliases'),
  ListInstanceProfilesForRole: emptyList('InstanceProfiles', ROLE),
  ListMFADevices: emptyList('MFADevices', USER),
  ListVirtualMFADevices: emptyList('VirtualMFADevices', undefined, ['AssignmentStatus']),
  ListSSHPublicKeys: emptyList('SSHPublicKeys', USER),
  ListSigningCertificates: emptyList('Certificates', USER),
  ListServiceSpecificCredentials: emptyList('ServiceSpecificCredentials', USER, ['ServiceName']),
  GetLoginProfile: noLoginProfile,
  DeleteLoginProfile: noLoginProfile,
}

const same = (value: number, keys: string): Record<string, number> => Object.fromEntries(keys.split(' ').map((key) => [key, value]))
