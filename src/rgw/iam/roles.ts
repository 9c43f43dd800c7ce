// IAM's operations on roles.
import { roleArn } from '../access/principals.ts'
import { checkPolicy, type Role } from '../identity/roles.ts'
import type { XmlNode } from '../xml/mod.ts'
import type { ServiceOperations } from './call.ts'
import { onExisting, onList, onNew, PAGING, page, ROLE, tagOperations, tagsNode, time, withNewTags } from './entities.ts'

const roleNode = (role: Role): XmlNode => ({
  Path: role.path,
  RoleName: role.name,
  RoleId: role.id,
  Arn: roleArn(role.name, role.path),
  CreateDate: time(role.createdMs),
  AssumeRolePolicyDocument: encodeURIComponent(role.trust),
  Description: role.description,
  MaxSessionDuration: role.maxSessionS,
  Tags: tagsNode(role.tags),
})

const needs = onExisting(ROLE)

export const roleOperations: ServiceOperations = {
  ...tagOperations(ROLE),
  CreateRole: {
    takes: ['RoleName', 'AssumeRolePolicyDocument', 'Path', 'Description', 'MaxSessionDuration', 'Tags'],
    needs: onNew(ROLE),
    async run(call) {
      const { input } = call
      const role = await call.store.roles.create({
        name: ROLE.nameIn(call),
        trust: input.required('AssumeRolePolicyDocument'),
        path: input.text('Path'),
        description: input.text('Description'),
        maxSessionS: input.integer('MaxSessionDuration'),
        tags: withNewTags(call),
      })
      return { Role: roleNode(role) }
    },
  },
  GetRole: { takes: ['RoleName'], needs, run: async (call) => ({ Role: roleNode(await call.store.roles.info(ROLE.nameIn(call))) }) },
  ListRoles: {
    takes: ['PathPrefix', ...PAGING],
    needs: onList(roleArn('')),
    run: async (call) => page(call, 'Roles', await call.store.roles.list(call.input.text('PathPrefix')), ({ name }) => name, roleNode),
  },
  UpdateRole: {
    takes: ['RoleName', 'Description', 'MaxSessionDuration'],
    needs,
    async run(call) {
      await call.store.roles.update(ROLE.nameIn(call), (role) => ({
        ...role,
        description: call.input.text('Description') ?? role.description,
        maxSessionS: call.input.integer('MaxSessionDuration') ?? role.maxSessionS,
      }))
      return {}
    },
  },
  UpdateAssumeRolePolicy: {
    takes: ['RoleName', 'PolicyDocument'],
    needs,
    async run(call) {
      const trust = checkPolicy(call.input.required('PolicyDocument'), 'trust')
      await call.store.roles.update(ROLE.nameIn(call), (role) => ({ ...role, trust }))
      return undefined
    },
  },
  DeleteRole: { takes: ['RoleName'], needs, run: async (call) => void (await call.store.roles.remove(ROLE.nameIn(call))) },
}
