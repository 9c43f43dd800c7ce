// Code that IAM's operations on users, roles and identity providers share: resources, pagination and tags.
import { roleArn, userArn } from '../access/principals.ts'
import { ServiceError } from '../common/service-error.ts'
import { isUid, type NameValue } from '../identity/users.ts'
import type { XmlNode } from '../xml/mod.ts'
import { listOf, type Permission, type ServiceCall, type ServiceOperation, type ServiceOperations, type Target } from './call.ts'

const TAGS_MAX = 50

export const time = (ms: number): string => new Date(Math.floor(ms / 1000) * 1000).toISOString().replace('.000Z', 'Z')
export const noSuchEntity = (what: string, name: string): ServiceError =>
  new ServiceError('NoSuchEntity', `The ${what} ${name} cannot be found.`, 404)
export const limitExceeded = (message: string): ServiceError => new ServiceError('LimitExceeded', message, 409)

/** The fields that users and roles have in common. */
export interface Identity {
  readonly path?: string | undefined
  readonly tags?: readonly NameValue[] | undefined
  readonly policies: readonly NameValue[]
  readonly attached: readonly string[]
}
export interface IdentityType {
  readonly type: 'User' | 'Role'
  arnOf(name: string, path?: string): string
  nameIn(call: ServiceCall): string
  find(call: ServiceCall, name: string): Promise<Identity | undefined>
  /** @throws SepiolaError ENOENT. */
  read(call: ServiceCall): Promise<Identity>
  /** @throws SepiolaError ENOENT. */
  update(call: ServiceCall, change: (identity: Identity) => Partial<Identity>): Promise<unknown>
}

export const USER: IdentityType = {
  type: 'User',
  arnOf: userArn,
  /** Defaults to the caller. */
  nameIn: ({ input, user }) => input.text('UserName') ?? user.uid,
  find: async ({ store }, name) => (isUid(name) ? store.users.find(name) : undefined),
  read: (call) => call.store.users.info(USER.nameIn(call)),
  update: (call, change) => call.store.users.update(USER.nameIn(call), (user) => ({ ...user, ...change(user) })),
}
export const ROLE: IdentityType = {
  type: 'Role',
  arnOf: roleArn,
  nameIn: ({ input }) => input.required('RoleName'),
  find: ({ store }, name) => store.roles.find(name),
  read: (call) => call.store.roles.info(ROLE.nameIn(call)),
  update: (call, change) =>
    call.store.roles.update(ROLE.nameIn(call), (role) => {
      const { policies = role.policies, attached = role.attached, tags = role.tags } = change(role)
      return { ...role, policies, attached, tags }
    }),
}

/** Names are unique across all paths, so a Deny on the ARN without the path also applies. */
export const identityTarget = ({ arnOf }: IdentityType, name: string, identity: Pick<Identity, 'path' | 'tags'> | undefined): Target => ({
  arn: arnOf(name, identity?.path),
  alias: arnOf(name),
  tags: identity?.tags,
})

type Needs = ServiceOperation['needs']
/** The operation's action on the user or role that the call names. */
export const onExisting =
  (of: IdentityType): Needs =>
  async (call, action) => {
    const name = of.nameIn(call)
    return [[action, identityTarget(of, name, await of.find(call, name))]]
  }
/** Returns a Create permission, and the matching Tag permission if the call includes tags. */
export function creating({ input }: ServiceCall, action: string, target: Target): Permission[] {
  const actions = input.tags.length > 0 ? [action, action.replace('Create', 'Tag')] : [action]
  return actions.map((one) => [one, target])
}
export const onNew =
  (of: IdentityType): Needs =>
  async (call, action) =>
    creating(call, action, identityTarget(of, of.nameIn(call), { path: call.input.text('Path') }))
/** Lists have no resource. A Deny on all resources of their type applies too. */
export const onList =
  (prefix: string): Needs =>
  async (_call, action) => [[action, { arn: '*', alias: prefix }]]

export const PAGING = ['Marker', 'MaxItems'] as const
/** Returns one page of a list in `element`. Without MaxItems, the page contains all remaining items. */
export function page<T>(
  { input }: ServiceCall,
  element: string,
  items: readonly T[],
  nameOf: (item: T) => string,
  nodeOf: (item: T) => XmlNode | string,
): XmlNode {
  const [marker, max] = [input.text('Marker'), input.integer('MaxItems')]
  if (marker === undefined && max === undefined) return { [element]: listOf(items.map(nodeOf)), IsTruncated: false }
  const markerOf = (name: string): string => Buffer.from(name).toString('base64url')
  const after = Buffer.from(marker ?? '', 'base64url').toString()
  if (markerOf(after) !== (marker ?? ''))
    throw new ServiceError('InvalidInput', 'The Marker parameter is not valid. Use the value returned with the previous page of results.')
  const rest = items.filter((item) => nameOf(item) > after).sort((a, b) => (nameOf(a) < nameOf(b) ? -1 : 1))
  const shown = rest.slice(0, max)
  const IsTruncated = shown.length < rest.length
  return { [element]: listOf(shown.map(nodeOf)), IsTruncated, Marker: IsTruncated ? markerOf(nameOf(shown.at(-1) as T)) : undefined }
}

const tagNode = ({ name, value }: NameValue): XmlNode => ({ Key: name, Value: value })
export const tagsNode = (tags: readonly NameValue[] = []): XmlNode | undefined => (tags.length > 0 ? listOf(tags.map(tagNode)) : undefined)

/** IAM's tag keys are case-insensitive. */
function withoutTags(tags: readonly NameValue[], names: readonly string[]): NameValue[] {
  const removed = new Set(names.map((name) => name.toLowerCase()))
  return tags.filter(({ name }) => !removed.has(name.toLowerCase()))
}
/** Merges the call's tags into the existing tags. @throws ServiceError. */
export function withNewTags({ input }: ServiceCall, before: readonly NameValue[] = []): NameValue[] {
  const added = input.tags
  const names = added.map(({ name }) => name.toLowerCase())
  if (new Set(names).size < names.length)
    throw new ServiceError('InvalidInput', 'Tags contains duplicate keys. Tag keys are case-insensitive.')
  const tags = [...withoutTags(before, names), ...added]
  if (tags.length > TAGS_MAX) throw limitExceeded(`The request would exceed the limit of ${TAGS_MAX} tags for a user or role.`)
  return tags
}

export const tagOperations = (of: IdentityType): ServiceOperations => ({
  [`Tag${of.type}`]: {
    takes: [`${of.type}Name`, 'Tags'],
    needs: onExisting(of),
    run: async (call) => void (await of.update(call, ({ tags }) => ({ tags: withNewTags(call, tags) }))),
  },
  [`Untag${of.type}`]: {
    takes: [`${of.type}Name`, 'TagKeys'],
    needs: onExisting(of),
    run: async (call) => void (await of.update(call, ({ tags = [] }) => ({ tags: withoutTags(tags, call.input.list('TagKeys')) }))),
  },
  [`List${of.type}Tags`]: {
    takes: [`${of.type}Name`, ...PAGING],
    needs: onExisting(of),
    run: async (call) => page(call, 'Tags', (await of.read(call)).tags ?? [], ({ name }) => name, tagNode),
  },
})
