// IAM's operations on users and their access keys.
import { userArn } from '../access/principals.ts'
import { ServiceError } from '../common/service-error.ts'
import type { AccessKey, User } from '../identity/users.ts'
import type { XmlNode } from '../xml/mod.ts'
import type { ServiceOperations } from './call.ts'
import {
  identityTarget,
  noSuchEntity,
  onExisting,
  onList,
  onNew,
  PAGING,
  page,
  tagOperations,
  tagsNode,
  time,
  USER,
  withNewTags,
} from './entities.ts'

const userNode = ({ uid, path = '/', createdMs, tags }: User): XmlNode => ({
  Path: path,
  UserName: uid,
  UserId: uid,
  Arn: userArn(uid, path),
  CreateDate: time(createdMs),
  Tags: tagsNode(tags),
})
const keyNode = (user: User, key: AccessKey): XmlNode => ({
  UserName: user.uid,
  AccessKeyId: key.accessKey,
  Status: key.inactive ? 'Inactive' : 'Active',
  CreateDate: time(user.createdMs),
})

const needs = onExisting(USER)

export const userOperations: ServiceOperations = {
  ...tagOperations(USER),
  CreateUser: {
    takes: ['UserName', 'Path', 'Tags'],
    needs: onNew(USER),
    async run(call) {
      const uid = USER.nameIn(call)
      const given = { uid, displayName: uid, keyless: true, path: call.input.text('Path'), tags: withNewTags(call) }
      return { User: userNode(await call.store.users.create(given)) }
    },
  },
  GetUser: { takes: ['UserName'], needs, run: async (call) => ({ User: userNode(await call.store.users.info(USER.nameIn(call))) }) },
  ListUsers: {
    takes: ['PathPrefix', ...PAGING],
    needs: onList(userArn('')),
    async run(call) {
      const { users } = call.store
      const prefix = call.input.text('PathPrefix') ?? '/'
      const found = await Promise.all((await users.ls()).map((uid) => users.byUid(uid)))
      const below = found.filter((user) => user !== undefined).filter(({ path = '/' }) => path.startsWith(prefix))
      return page(call, 'Users', below, ({ uid }) => uid, userNode)
    },
  },
  UpdateUser: {
    takes: ['UserName', 'NewPath', 'NewUserName'],
    /** Requires the permission for both the current path and the new path. */
    async needs(call, action) {
      const name = USER.nameIn(call)
      const user = await USER.find(call, name)
      const moved = { tags: user?.tags, path: call.input.text('NewPath') ?? user?.path }
      return [user, moved].map((one) => [action, identityTarget(USER, name, one)])
    },
    async run(call) {
      const uid = USER.nameIn(call)
      if ((call.input.text('NewUserName') ?? uid) !== uid)
        throw new ServiceError('NotImplemented', "NewUserName is not supported. Rename a user with 'sepiola user rename'.", 501)
      await USER.update(call, ({ path }) => ({ path: call.input.text('NewPath') ?? path }))
      return undefined
    },
  },
  DeleteUser: {
    takes: ['UserName'],
    needs,
    async run(call) {
      const user = await call.store.users.info(USER.nameIn(call))
      if (user.keys.length + user.policies.length + user.attached.length > 0)
        throw new ServiceError('DeleteConflict', 'Cannot delete entity, must delete access keys and policies first.', 409)
      await call.store.users.rm(user.uid)
      return undefined
    },
  },
  CreateAccessKey: {
    takes: ['UserName'],
    needs,
    async run(call) {
      const user = await call.store.users.addKey(USER.nameIn(call))
      const key = user.keys.at(-1) as AccessKey
      return { AccessKey: { ...keyNode(user, key), SecretAccessKey: key.secretKey } }
    },
  },
  ListAccessKeys: {
    takes: ['UserName', ...PAGING],
    needs,
    async run(call) {
      const user = await call.store.users.info(USER.nameIn(call))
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
      await call.store.users.update(USER.nameIn(call), (user) => {
        if (!user.keys.some((key) => key.accessKey === accessKey)) throw noSuchEntity('access key', accessKey)
        return { ...user, keys: user.keys.map((key) => (key.accessKey === accessKey ? { ...key, inactive: status === 'Inactive' } : key)) }
      })
      return undefined
    },
  },
  DeleteAccessKey: {
    takes: ['UserName', 'AccessKeyId'],
    needs,
    run: async (call) => void (await call.store.users.removeKey(USER.nameIn(call), call.input.required('AccessKeyId'))),
  },
}
