// IAM's operations on users and their access keys.

import { arnOf } from '../../access/principals.ts'
import { ServiceError } from '../../common/service-error.ts'
import type { XmlNode } from '../../http/xml/mod.ts'
import { asCaller } from '../../service/identities/administration.ts'
import { newEntityId } from '../../storage/identities/records.ts'
import type { AccessKey, User } from '../../storage/identities/users.ts'
import type { ServiceCall, ServiceOperations } from './call.ts'
import { type IamUser, inReach, onExisting, onList, onMoved, onNew, scopeIn, USER, withName } from './entities.ts'
import { boundaryNode } from './policies.ts'
import { boundaryIn } from './policy-catalogue.ts'
import { deleteConflict, noSuchEntity, PAGING, page, pageByName, time } from './responses.ts'
import { tagOperations, tagsNode, withNewTags } from './tags.ts'

/** The same ID as in GetCallerIdentity and in the condition key aws:userid. */
export const userIdOf = ({ uid, accountId, accountRoot }: User): string => (accountRoot && accountId) || uid

export const userNode = (user: IamUser): XmlNode => ({
  Path: user.path ?? '/',
  UserName: user.name,
  UserId: userIdOf(user),
  Arn: arnOf(user),
  CreateDate: time(user.createdMs),
  PermissionsBoundary: boundaryNode(user.boundary),
  Tags: tagsNode(user.tags),
})
const keyNode = (user: IamUser, key: AccessKey): XmlNode => ({
  UserName: user.name,
  AccessKeyId: key.accessKey,
  Status: key.inactive ? 'Inactive' : 'Active',
  CreateDate: time(key.createdMs ?? user.createdMs),
})

/** In an account, the uid is independent of the name, so that it survives a rename and is never reused. */
async function newUid(call: ServiceCall, name: string): Promise<string> {
  if (scopeIn(call) === '') return name
  const { tenant } = await call.store.accounts.info(scopeIn(call))
  return `${tenant && `${tenant}$`}${newEntityId(call.store.context.env.random, 'AIDA')}`
}

/** Returns the user that the call names, unless it is a root user, which only an administrator can rename or remove. */
async function ordinaryUser(call: ServiceCall): Promise<IamUser> {
  const user = await USER.read(call)
  if (user.accountRoot) throw noSuchEntity('user with name', user.name)
  return user
}

const needs = onExisting(USER)

export const userOperations: ServiceOperations = {
  ...tagOperations(USER),
  CreateUser: {
    takes: ['UserName', 'Path', 'PermissionsBoundary', 'Tags'],
    needs: onNew(USER),
    async run(call) {
      const name = USER.nameIn(call)
      const settings = { path: call.input.text('Path'), tags: withNewTags(call), boundary: await boundaryIn(call) }
      const identity = { uid: await newUid(call, name), displayName: name, ...USER.membership(call) }
      return { User: userNode(withName(await asCaller(call).createUser({ ...identity, ...settings, keyless: true }))) }
    },
  },
  GetUser: { takes: ['UserName'], needs, run: async (call) => ({ User: userNode(await USER.read(call)) }) },
  ListUsers: {
    takes: ['PathPrefix', ...PAGING],
    needs: onList('user'),
    async run(call) {
      const users = inReach(call, await USER.list(call)).filter(({ accountRoot }) => !accountRoot)
      return pageByName(call, 'Users', users, userNode)
    },
  },
  UpdateUser: {
    takes: ['UserName', 'NewPath', 'NewUserName'],
    needs: onMoved(USER),
    async run(call) {
      const admin = asCaller(call)
      const user = await ordinaryUser(call)
      const [name = user.name, path] = [call.input.text('NewUserName'), call.input.text('NewPath')]
      const { uid } = name === user.name ? user : await admin.setUserName(user.uid, name)
      if (path !== undefined) await admin.updateUser(uid, () => ({ path }))
      return undefined
    },
  },
  DeleteUser: {
    takes: ['UserName'],
    needs,
    async run(call) {
      const user = await ordinaryUser(call)
      if (user.keys.length > 0) throw deleteConflict('Cannot delete entity, must delete access keys first.')
      if (user.policies.length > 0) throw deleteConflict('Cannot delete entity, must delete policies first.')
      if (user.attached.length > 0) throw deleteConflict('Cannot delete entity, must detach all policies first.')
      if ((await call.store.groups.ofUser(user)).length > 0)
        throw deleteConflict('Cannot delete entity, must remove users from group first.')
      await asCaller(call).removeEmptyUser(user.uid)
      return undefined
    },
  },
  CreateAccessKey: {
    takes: ['UserName'],
    needs,
    async run(call) {
      const user = await USER.read(call)
      const key = (await asCaller(call).addKey(user.uid)).keys.at(-1) as AccessKey
      return { AccessKey: { ...keyNode(user, key), SecretAccessKey: key.secretKey } }
    },
  },
  ListAccessKeys: {
    takes: ['UserName', ...PAGING],
    needs,
    async run(call) {
      const user = await USER.read(call)
      return page(
        call,
        'AccessKeyMetadata',
        user.keys,
        ({ accessKey }) => accessKey,
        (key) => keyNode(user, key),
      )
    },
  },
  UpdateAccessKey: {
    takes: ['UserName', 'AccessKeyId', 'Status'],
    needs,
    async run(call) {
      const [accessKey, status] = [call.input.required('AccessKeyId'), call.input.required('Status')]
      if (status !== 'Active' && status !== 'Inactive') throw new ServiceError('ValidationError', 'Status must be Active or Inactive.')
      const missing = (): Error => noSuchEntity('access key', accessKey)
      await asCaller(call).updateKey((await USER.read(call)).uid, accessKey, missing, () => ({ inactive: status === 'Inactive' }))
      return undefined
    },
  },
  DeleteAccessKey: {
    takes: ['UserName', 'AccessKeyId'],
    needs,
    run: async (call) => void (await asCaller(call).removeKey((await USER.read(call)).uid, call.input.required('AccessKeyId'))),
  },
}
