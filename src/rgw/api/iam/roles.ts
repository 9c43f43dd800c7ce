// IAM's operations on roles.

import { arnAccount, type Membership } from '../../access/accounts.ts'
import { ServiceError } from '../../common/service-error.ts'
import type { XmlNode } from '../../http/xml/mod.ts'
import { asCaller } from '../../service/identities/administration.ts'
import { checkPolicy } from '../../storage/identities/records.ts'
import type { Role } from '../../storage/identities/roles.ts'
import type { ServiceCall, ServiceOperations } from './call.ts'
import { entityArn, inReach, onExisting, onList, onNew, ROLE, scopeIn } from './entities.ts'
import { boundaryNode } from './policies.ts'
import { boundaryIn } from './policy-catalogue.ts'
import { PAGING, pageByName, time } from './responses.ts'
import { tagOperations, tagsNode, withNewTags } from './tags.ts'

const roleNode = (role: Role): XmlNode => ({
  Path: role.path,
  RoleName: role.name,
  RoleId: role.id,
  Arn: entityArn(ROLE, role),
  CreateDate: time(role.createdMs),
  AssumeRolePolicyDocument: encodeURIComponent(role.trust),
  Description: role.description,
  MaxSessionDuration: role.maxSessionS,
  PermissionsBoundary: boundaryNode(role.boundary),
  Tags: tagsNode(role.tags),
})

async function update(call: ServiceCall, change: (role: Role) => Partial<Role>): Promise<Role> {
  return asCaller(call).updateRole(await ROLE.read(call), (role) => ({ ...role, ...change(role) }))
}
const updateSettings = (call: ServiceCall): Promise<Role> =>
  update(call, (role) => ({
    description: call.input.text('Description') ?? role.description,
    maxSessionS: call.input.integer('MaxSessionDuration') ?? role.maxSessionS,
  }))

/** As in Ceph, a tag of a role without an account can have several values. */
const hasMultivaluedTags = (role: Membership): boolean => arnAccount(role) === ''

/** The shared namespace stores roles by their exact names, but IAM's names are unique regardless of case. @throws ServiceError. */
async function checkUnique(call: ServiceCall): Promise<void> {
  const wanted = ROLE.nameIn(call).toLowerCase()
  const other = scopeIn(call) === '' && (await ROLE.list(call)).find(({ name }) => name.toLowerCase() === wanted)
  if (other) throw new ServiceError('EntityAlreadyExists', `Role with name ${other.name} already exists.`, 409)
}

const needs = onExisting(ROLE)

export const roleOperations: ServiceOperations = {
  ...tagOperations(ROLE, hasMultivaluedTags),
  CreateRole: {
    takes: ['RoleName', 'AssumeRolePolicyDocument', 'Path', 'Description', 'MaxSessionDuration', 'PermissionsBoundary', 'Tags'],
    needs: onNew(ROLE),
    async run(call) {
      const { input } = call
      await checkUnique(call)
      const role = await asCaller(call).createRole({
        name: ROLE.nameIn(call),
        trust: input.required('AssumeRolePolicyDocument'),
        path: input.text('Path'),
        description: input.text('Description'),
        maxSessionS: input.integer('MaxSessionDuration'),
        boundary: await boundaryIn(call),
        tags: withNewTags(call, [], hasMultivaluedTags(ROLE.membership(call))),
        ...ROLE.membership(call),
      })
      return { Role: roleNode(role) }
    },
  },
  GetRole: { takes: ['RoleName'], needs, run: async (call) => ({ Role: roleNode(await ROLE.read(call)) }) },
  ListRoles: {
    takes: ['PathPrefix', ...PAGING],
    needs: onList('role'),
    run: async (call) => pageByName(call, 'Roles', inReach(call, await ROLE.list(call)), roleNode),
  },
  UpdateRole: { takes: ['RoleName', 'Description', 'MaxSessionDuration'], needs, run: (call) => updateSettings(call).then(() => ({})) },
  UpdateRoleDescription: {
    takes: ['RoleName', 'Description'],
    needs,
    run: async (call) => ({ Role: roleNode(await updateSettings(call)) }),
  },
  UpdateAssumeRolePolicy: {
    takes: ['RoleName', 'PolicyDocument'],
    needs,
    run: async (call) => void (await update(call, () => ({ trust: checkPolicy(call.input.required('PolicyDocument'), 'trust') }))),
  },
  DeleteRole: {
    takes: ['RoleName'],
    needs,
    run: async (call) => void (await asCaller(call).removeRole(await ROLE.read(call))),
  },
}
