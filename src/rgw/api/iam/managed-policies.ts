// IAM's operations on managed policies and their versions.

import { ServiceError } from '../../common/service-error.ts'
import type { XmlNode } from '../../http/xml/mod.ts'
import { asCaller } from '../../service/identities/administration.ts'
import { policiesOf } from '../../storage/identities/attachments.ts'
import type { ManagedPolicy, PolicyVersion } from '../../storage/identities/managed-policies.ts'
import { VERSIONS_MAX } from '../../storage/identities/managed-policies.ts'
import { POLICIES_MAX, policySize } from '../../storage/identities/records.ts'
import { listOf, type ServiceCall, type ServiceOperations } from './call.ts'
import { creating, GROUP, type Identity, identityTarget, inReach, membershipIn, onExisting, onList, ROLE, USER } from './entities.ts'
import { type CataloguePolicy, customerManaged, listPolicies, ownPolicy, POLICY } from './policy-catalogue.ts'
import { deleteConflict, isBelow, limitExceeded, PAGING, page, pageByName, selectPage, time } from './responses.ts'
import { tagOperations, tagsNode, withNewTags } from './tags.ts'
import { userIdOf } from './users.ts'

/** A user, role or group that can use a policy. */
interface Holder extends Identity {
  readonly type: 'User' | 'Role' | 'Group'
  readonly id: string
}
async function holdersIn(call: ServiceCall): Promise<Holder[]> {
  const [users, roles, groups] = await Promise.all([USER.list(call), ROLE.list(call), GROUP.list(call)])
  return [
    ...users.map((user) => ({ ...user, type: USER.type, id: userIdOf(user) })),
    ...roles.map((role) => ({ ...role, type: ROLE.type })),
    ...groups.map((group) => ({ ...group, type: GROUP.type })),
  ]
}
/** @param usage a value of PolicyUsageFilter. By default, both kinds of use count. */
const usersOf = (holders: readonly Holder[], arn: string, usage?: string): Holder[] =>
  holders.filter(
    (holder) =>
      (usage !== 'PermissionsBoundary' && policiesOf(holder).includes(arn)) || (usage !== 'PermissionsPolicy' && holder.boundary === arn),
  )

const policyNode = (policy: CataloguePolicy, holders: readonly Holder[]): XmlNode => ({
  PolicyName: policy.name,
  PolicyId: policy.id,
  Arn: policy.arn,
  Path: policy.path,
  DefaultVersionId: policy.defaultVersion,
  AttachmentCount: usersOf(holders, policy.arn, 'PermissionsPolicy').length,
  PermissionsBoundaryUsageCount: usersOf(holders, policy.arn, 'PermissionsBoundary').length,
  IsAttachable: true,
  CreateDate: time(policy.createdMs),
  UpdateDate: time((policy.versions.at(-1) as PolicyVersion).createdMs),
})
const versionNode = ({ defaultVersion }: ManagedPolicy, { id, createdMs }: PolicyVersion): XmlNode => ({
  VersionId: id,
  IsDefaultVersion: id === defaultVersion,
  CreateDate: time(createdMs),
})

/** @throws ServiceError NoSuchEntity. */
function versionIn({ input }: ServiceCall, { arn, versions }: CataloguePolicy): PolicyVersion {
  const id = input.required('VersionId')
  const version = versions.find((one) => one.id === id)
  if (!version) throw new ServiceError('NoSuchEntity', `Policy ${arn} version ${id} does not exist or is not attachable.`, 404)
  return version
}
/** @throws ServiceError LimitExceeded. */
function documentIn({ input }: ServiceCall): string {
  const document = input.required('PolicyDocument')
  if (policySize(document) > POLICIES_MAX) throw limitExceeded(`Cannot exceed quota for PolicySize: ${POLICIES_MAX}`)
  return document
}

const newPolicy = (call: ServiceCall) => ({
  name: call.input.required('PolicyName'),
  path: call.input.text('Path') ?? '/',
  ...membershipIn(call),
})
const needs = onExisting(POLICY)

export const managedPolicyOperations: ServiceOperations = {
  ...tagOperations(POLICY),
  CreatePolicy: {
    takes: ['PolicyName', 'Path', 'PolicyDocument', 'Description', 'Tags'],
    needs: async (call, action) => creating(call, action, identityTarget(POLICY, newPolicy(call))),
    async run(call) {
      const content = { document: documentIn(call), description: call.input.text('Description') ?? '', tags: withNewTags(call) }
      const policy = await asCaller(call).createPolicy({ ...newPolicy(call), ...content, ignoresCase: true })
      return { Policy: { ...policyNode(customerManaged(policy), []), Tags: tagsNode(policy.tags) } }
    },
  },
  GetPolicy: {
    takes: ['PolicyArn'],
    needs,
    async run(call) {
      const policy = await POLICY.read(call)
      const details = { Description: policy.description || undefined, Tags: tagsNode(policy.tags) }
      return { Policy: { ...policyNode(policy, await holdersIn(call)), ...details } }
    },
  },
  ListPolicies: {
    takes: ['Scope', 'OnlyAttached', 'PathPrefix', 'PolicyUsageFilter', ...PAGING],
    needs: onList('policy'),
    async run(call) {
      const { input } = call
      const [policies, holders] = await Promise.all([listPolicies(call), holdersIn(call)])
      const usage = input.text('PolicyUsageFilter')
      const wanted = inReach(call, policies)
        .filter(({ isBuiltIn }) => input.text('Scope') !== (isBuiltIn ? 'Local' : 'AWS'))
        .filter(({ arn }) => (usage === undefined && !input.flag('OnlyAttached')) || usersOf(holders, arn, usage).length > 0)
      return pageByName(call, 'Policies', wanted, (policy) => policyNode(policy, holders))
    },
  },
  ListEntitiesForPolicy: {
    takes: ['PolicyArn', 'EntityFilter', 'PathPrefix', 'PolicyUsageFilter', ...PAGING],
    needs,
    async run(call) {
      const { input } = call
      const found = usersOf(await holdersIn(call), (await POLICY.read(call)).arn, input.text('PolicyUsageFilter'))
      const wanted = inReach(call, found).filter((one) => isBelow(call, one) && one.type === (input.text('EntityFilter') ?? one.type))
      const { shown, end } = selectPage(call, wanted, ({ type, name }) => `${type} ${name}`)
      const nodes = (type: Holder['type']): XmlNode =>
        listOf(shown.filter((one) => one.type === type).map(({ name, id }) => ({ [`${type}Name`]: name, [`${type}Id`]: id })))
      return { PolicyGroups: nodes('Group'), PolicyUsers: nodes('User'), PolicyRoles: nodes('Role'), ...end }
    },
  },
  DeletePolicy: {
    takes: ['PolicyArn'],
    needs,
    async run(call) {
      const policy = await ownPolicy(call)
      await asCaller(call).removePolicy(policy, async ({ versions }) => {
        if (usersOf(await holdersIn(call), policy.arn).length > 0) throw deleteConflict('Cannot delete a policy attached to entities.')
        if (versions.length > 1)
          throw deleteConflict('This policy has more than one version. Delete all versions except the default version first.')
      })
      return undefined
    },
  },
  CreatePolicyVersion: {
    takes: ['PolicyArn', 'PolicyDocument', 'SetAsDefault'],
    needs,
    async run(call) {
      const content = { document: documentIn(call), createdMs: call.store.context.env.clock.now() }
      let PolicyVersion: XmlNode | undefined
      await POLICY.update(call, (policy) => {
        if (policy.versions.length >= VERSIONS_MAX)
          throw limitExceeded(`A managed policy can have up to ${VERSIONS_MAX} versions. Delete an existing version first.`)
        const lastVersion = policy.lastVersion + 1
        const version = { id: `v${lastVersion}`, ...content }
        const defaultVersion = call.input.flag('SetAsDefault') ? version.id : policy.defaultVersion
        PolicyVersion = versionNode({ ...policy, defaultVersion }, version)
        return { versions: [...policy.versions, version], defaultVersion, lastVersion }
      })
      return { PolicyVersion }
    },
  },
  GetPolicyVersion: {
    takes: ['PolicyArn', 'VersionId'],
    needs,
    async run(call) {
      const policy = await POLICY.read(call)
      const version = versionIn(call, policy)
      return { PolicyVersion: { Document: encodeURIComponent(version.document), ...versionNode(policy, version) } }
    },
  },
  ListPolicyVersions: {
    takes: ['PolicyArn', ...PAGING],
    needs,
    async run(call) {
      const policy = await POLICY.read(call)
      // The newest version comes first.
      const keyOf = ({ id }: PolicyVersion): string => String(9e12 - Number(id.slice(1)))
      return page(call, 'Versions', policy.versions.toReversed(), keyOf, (version) => versionNode(policy, version))
    },
  },
  SetDefaultPolicyVersion: {
    takes: ['PolicyArn', 'VersionId'],
    needs,
    run: async (call) => void (await POLICY.update(call, (policy) => ({ defaultVersion: versionIn(call, policy).id }))),
  },
  DeletePolicyVersion: {
    takes: ['PolicyArn', 'VersionId'],
    needs,
    async run(call) {
      await POLICY.update(call, (policy) => {
        const version = versionIn(call, policy)
        if (version.id === policy.defaultVersion) throw deleteConflict('Cannot delete the default version of a policy.')
        return { versions: policy.versions.filter((one) => one !== version) }
      })
      return undefined
    },
  },
}
