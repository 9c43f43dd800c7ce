// The entities of IAM: how a call finds a user, role or group in the caller's namespace, and which resource policies see it as.

import { accountOf, arnAccount, type Membership, membershipFor, scopeOf, userName, WEB_IDENTITY } from '../../access/accounts.ts'
import { ServiceError } from '../../common/service-error.ts'
import { asCaller } from '../../service/identities/administration.ts'
import { refusalToReach } from '../../service/identities/guard.ts'
import type { PolicyLists } from '../../storage/identities/attachments.ts'
import type { Group } from '../../storage/identities/groups.ts'
import type { NameValue } from '../../storage/identities/records.ts'
import type { Role } from '../../storage/identities/roles.ts'
import type { User } from '../../storage/identities/users.ts'
import type { Permission, ServiceCall, ServiceOperation, Target } from './call.ts'
import { noSuchEntity } from './responses.ts'

export interface Entity extends Membership {
  readonly name: string
  /** Set for a user. */
  readonly uid?: string | undefined
  readonly path?: string | undefined
  readonly tags?: readonly NameValue[] | undefined
  readonly boundary?: string | undefined
}
/** A user, role or group. */
export interface Identity extends Entity, PolicyLists {
  readonly policies: readonly NameValue[]
}
/** A user with its IAM name. */
export type IamUser = User & { readonly name: string }

/** Access to the entity that a call names. `Change` is the part that `update` can change. */
export interface EntityType<Change, E extends Change = Change> {
  readonly type: 'User' | 'Role' | 'Group' | 'Policy' | 'OpenIDConnectProvider'
  /** The parameter that names the entity. */
  readonly parameter: string
  /** An entity that does not exist has the ARN that it would get. */
  target(call: ServiceCall): Promise<Target>
  /** @throws ServiceError NoSuchEntity. */
  read(call: ServiceCall): Promise<E>
  /** @throws ServiceError NoSuchEntity, and any error from `change`. */
  update(call: ServiceCall, change: (entity: E) => Partial<Change>): Promise<unknown>
}
type IdentityChange = Pick<Identity, 'policies' | 'attached' | 'tags' | 'boundary'>
export interface IdentityType<E extends Identity = Identity> extends EntityType<IdentityChange, E> {
  readonly type: 'User' | 'Role' | 'Group'
  nameIn(call: ServiceCall): string
  find(call: ServiceCall, name: string): Promise<E | undefined>
  list(call: ServiceCall): Promise<E[]>
  /** The membership of an entity that the caller creates. */
  membership(call: ServiceCall): Membership
}

/** The namespace that a call works in. */
export const scopeIn = ({ requester }: ServiceCall): string => scopeOf(requester)

/** The membership of what the caller creates. A session of an accountless role may have no standalone user to act for. */
export function membershipIn({ requester, user, store }: ServiceCall): Membership {
  // Before format 3 there are no accounts, so users and roles are standalone, as in the previous release.
  if (!store.context.pools.format.isOpen && scopeOf(requester) === '') return {}
  const membership = membershipFor(requester)
  const isStandalone = !user.uid.startsWith(WEB_IDENTITY) && user.accountId === undefined
  return membership.rootUid === user.uid && !isStandalone ? {} : membership
}

const ownerOfEntity = (entity: Entity): string | undefined => accountOf(entity) ?? entity.uid
/** The shared namespace holds several accounts. A listing has only the entities that the call's grant reaches. */
export const inReach = <E extends Entity>(call: ServiceCall, entities: readonly E[]): E[] =>
  entities.filter((entity) => refusalToReach(call, ownerOfEntity(entity)) === undefined)

type Typed = { readonly type: string }
export const entityArn = ({ type }: Typed, entity: Entity): string =>
  `arn:aws:iam::${arnAccount(entity)}:${type.toLowerCase()}${entity.path ?? '/'}${entity.name}`

/** Names are unique across all paths, so a Deny on the ARN without the path also applies. */
export function identityTarget(of: Typed, entity: Entity): Target {
  const { name, path, accountId, rootUid, tags, boundary } = entity
  return {
    arn: entityArn(of, entity),
    synonym: rootUid === undefined ? undefined : entityArn(of, { name, path }),
    alias: entityArn(of, { name, accountId }),
    owner: ownerOfEntity(entity),
    tags,
    boundary,
  }
}

function identityType<E extends Identity>(
  own: Pick<IdentityType<E>, 'type' | 'find' | 'list'> &
    Partial<Pick<IdentityType<E>, 'nameIn' | 'membership'>> & {
      save(call: ServiceCall, found: E, change: (entity: E) => Partial<IdentityChange>): Promise<unknown>
    },
): IdentityType<E> {
  const parameter = `${own.type}Name`
  const of: IdentityType<E> = {
    parameter,
    nameIn: ({ input }) => input.required(parameter),
    membership: membershipIn,
    ...own,
    async target(call) {
      const name = of.nameIn(call)
      return identityTarget(of, (await of.find(call, name)) ?? { name, ...of.membership(call) })
    },
    async read(call) {
      const name = of.nameIn(call)
      const found = await of.find(call, name)
      if (!found) throw noSuchEntity(`${of.type.toLowerCase()} with name`, name)
      return found
    },
    update: async (call, change) => own.save(call, await of.read(call), change),
  }
  return of
}

export const withName = (user: User): IamUser => ({ ...user, name: userName(user) })

export const USER = identityType<IamUser>({
  type: 'User',
  /** Defaults to the caller. */
  nameIn(call) {
    const name = call.input.text('UserName')
    if (name === undefined && call.requester.role && (scopeIn(call) !== '' || scopeOf(call.user) !== ''))
      throw new ServiceError('ValidationError', 'Must specify userName when calling with non-User credentials')
    return name ?? userName(call.user)
  },
  /** As on AWS, no policy gives access to an account's root user. */
  async find(call, name) {
    const isCaller = !call.requester.role && name === userName(call.user)
    const user = await (isCaller ? call.store.users.find(call.user.uid) : call.store.users.byName(scopeIn(call), name))
    const isHidden = user?.accountRoot && (call.requester.role || !call.user.accountRoot)
    return user && !isHidden ? withName(user) : undefined
  },
  list: async (call) => (await call.store.users.inScope(scopeIn(call))).map(withName),
  save: (call, { uid }, change) => asCaller(call).updateUser(uid, (user) => change(withName(user))),
})

export const ROLE = identityType<Role>({
  type: 'Role',
  /** As in Ceph, the roles of a standalone user have no account. An admin's roles belong to the admin's own account. */
  membership(call) {
    const { requester } = call
    const isStandalone = requester.accountId === undefined && requester.rootUid === undefined
    return isStandalone && !requester.admin ? {} : membershipIn(call)
  },
  find: (call, name) => call.store.roles.find(name, scopeIn(call)),
  list: (call) => call.store.roles.list('/', scopeIn(call)),
  save: (call, found, change) => asCaller(call).updateRole(found, (role) => ({ ...role, ...change(role) }) as Role),
})

export const GROUP = identityType<Group>({
  type: 'Group',
  find: (call, name) => call.store.groups.find(scopeIn(call), name),
  list: (call) => call.store.groups.list(scopeIn(call)),
  save: (call, found, change) => asCaller(call).updateGroup(found, (group) => ({ ...group, ...change(group) })),
})

type Needs = ServiceOperation['needs']
/** The operation's action on the entity that the call names. */
export const onExisting =
  (of: Pick<EntityType<unknown>, 'target'>): Needs =>
  async (call, action) => [[action, await of.target(call)]]

/** Returns a Create permission, and the matching Tag permission if the call includes tags. */
export function creating({ input }: ServiceCall, action: string, target: Target): Permission[] {
  const actions = input.tags.length > 0 ? [action, action.replace('Create', 'Tag')] : [action]
  return actions.map((one) => [one, target])
}
export const onNew =
  (of: IdentityType): Needs =>
  async (call, action) =>
    creating(call, action, identityTarget(of, { name: of.nameIn(call), path: call.input.text('Path'), ...of.membership(call) }))

/** A change of name or path requires the permission for both the current ARN and the new ARN. */
export const onMoved =
  (of: IdentityType): Needs =>
  async (call, action) => {
    const name = of.nameIn(call)
    const entity: Entity = (await of.find(call, name)) ?? { name, ...of.membership(call) }
    const moved = { ...entity, name: call.input.text(`New${of.parameter}`) ?? entity.name, path: call.input.text('NewPath') ?? entity.path }
    return [entity, moved].map((one) => [action, identityTarget(of, one)])
  }

/** Lists have no resource. A Deny on all resources of their type applies too. @param type as in an ARN. */
export const onList =
  (type: string): Needs =>
  async (call, action) => [[action, { arn: '*', alias: `arn:aws:iam::${scopeIn(call)}:${type}/` }]]
export const onAccount: Needs = async (_call, action) => [[action, { arn: '*' }]]
