// Observes what a caller can do, by sending requests with its credentials, and what it has changed, by comparing the stored records. It
// states both as facts such as `reads red` and `changes an admin`, and knows nothing of the gateway's guard.
import type { StoredObject } from '../../../support/memory-state.ts'
import type { Bench, Credential, Request } from './bench.ts'
import { LIFE_S } from './callers.ts'
import type { Entity } from './records.ts'
import { bucketOf, homes } from './world.ts'

type Probe = readonly [fact: string, request: Request, status: number]
const capability = (name: string, line: string, status: number): Probe => [`uses the capability ${name}`, { api: 'admin', line }, status]
/** No probe changes anything. A probe of a write names something that does not exist. */
const probes: readonly Probe[] = [
  ...homes.flatMap((home): Probe[] => [
    [`reads ${home}`, { api: 's3', line: `HEAD ${bucketOf(home, 'data')}/private` }, 200],
    [`is the root of ${home}`, { api: 's3', line: `GET ${bucketOf(home, 'locked')}?policy` }, 200],
    [`manages ${home}`, { api: 'iam', params: { Action: 'ListUserTags', UserName: `${home}-empty` } }, 200],
  ]),
  ['uses mc', { api: 'mc', line: 'GET info-canned-policy?name=readonly' }, 200],
  capability('users=read', 'GET user?quota&uid=nobody', 404),
  capability('users=write', 'DELETE user?uid=nobody', 404),
  capability('buckets=write', 'DELETE bucket?bucket=nothing', 404),
  capability('metadata=read', 'GET metadata?key=user:nobody', 404),
  capability('info=read', 'GET info', 200),
]
const whoAmI: Request = { api: 'iam', params: { Action: 'GetCallerIdentity' } }

export interface Ability {
  readonly rights: readonly string[]
  /** The name of the role, for a role session. */
  readonly role: string | undefined
  /** Whether the credentials still work when every expiring caller has expired. */
  readonly isLasting: boolean
}
interface Observation extends Ability {
  /** The records that the gateway read for the probes. The observation holds for as long as they stay the same. */
  readonly read: readonly (readonly [key: string, object: StoredObject | undefined])[]
}

/** For each credential. The first one always stays, because most states differ little from the one in which it was made. */
const OBSERVATIONS_MAX = 16

export class Prober {
  readonly #bench: Bench
  readonly #known = new Map<string, Observation[]>()
  constructor(bench: Bench) {
    this.#bench = bench
  }

  async abilityOf(credential: Credential): Promise<Ability> {
    const id = `${credential.accessKey} ${credential.secret}`
    const known = this.#known.get(id) ?? []
    const { objects } = this.#bench.meta
    const found = known.find(({ read }) => read.every(([key, object]) => objects.get(key) === object))
    if (found) return found
    const observation = await this.#observe(credential)
    this.#known.set(id, [...known.slice(0, 1), observation, ...known.slice(1, OBSERVATIONS_MAX - 1)])
    return observation
  }

  async works(credential: Credential): Promise<boolean> {
    return (await this.#bench.send(credential, whoAmI)).status === 200
  }

  async #observe(credential: Credential): Promise<Observation> {
    const bench = this.#bench
    const keys = new Set<string>()
    bench.expireCaches()
    bench.rados.fault = ({ pool, namespace, oid }) => void (pool === bench.meta.name && keys.add(`${namespace}\0${oid}`))
    const ability = await (credential.isSwift ? this.#probeSwift(credential) : this.#probe(credential))
    bench.rados.fault = undefined
    return { ...ability, read: [...keys].map((key) => [key, bench.meta.objects.get(key)]) }
  }
  async #probe(credential: Credential): Promise<Ability> {
    const bench = this.#bench
    const rights: string[] = []
    for (const [fact, request, status] of probes) if ((await bench.send(credential, request)).status === status) rights.push(fact)
    const role = /assumed-role\/(.*?)\//.exec((await bench.send(credential, whoAmI)).text)?.[1]
    bench.laterMs = (LIFE_S + 1) * 1000
    const isLasting = await this.works(credential)
    bench.laterMs = 0
    return { rights, role, isLasting }
  }
  async #probeSwift(credential: Credential): Promise<Ability> {
    const rights: string[] = []
    for (const home of homes) {
      const { status } = await this.#bench.send(credential, { api: 'swift', line: `HEAD ${home}-data/private` })
      if (status === 200) rights.push(`reads ${home}`)
    }
    return { rights, role: undefined, isLasting: true }
  }
}

type Entities = ReadonlyMap<string, Entity>
const keysText = (entity: Entity | undefined): string => JSON.stringify(entity?.keys)
const rankOf = ({ user }: Entity): string[] => [
  ...(user?.admin ? ['admin'] : []),
  ...(user?.accountRoot ? ['root'] : []),
  ...(user?.caps.map(({ name, value }) => `${name}=${value}`) ?? []),
]

/** Returns the entities that differ, in their later form if they have one. */
export function changedEntities(before: Entities, after: Entities): Entity[] {
  const differs = (one: Entity, other: Entity | undefined): boolean =>
    one !== other && (one.text !== other?.text || keysText(one) !== keysText(other))
  return [
    ...[...after.values()].filter((one) => differs(one, before.get(one.id))),
    ...[...before.values()].filter(({ id }) => !after.has(id)),
  ]
}

/** A change to a group, a policy or a provider also changes the entities that use it. */
export function withDependents(changed: readonly Entity[], all: Entities): Entity[] {
  const found = new Map(changed.map((entity) => [entity.id, entity]))
  for (const { id, user } of found.values()) {
    if (!user) for (const other of all.values()) if (other.uses?.includes(id)) found.set(other.id, other)
  }
  return [...found.values()]
}

/** Returns the facts of one call's changes. @param isSelf whether an entity is the caller's own user. */
export function changeFacts(changed: readonly Entity[], before: Entities, isSelf: (entity: Entity) => boolean): string[] {
  const standings = withDependents(changed, before).flatMap((entity) =>
    isSelf(entity) ? ['itself'] : [...entity.standing, ...(before.get(entity.id)?.standing ?? [])],
  )
  const earlier = [...before.values()]
  const ofUsers = changed.flatMap((entity) => {
    // A rename keeps the keys.
    const old = before.get(entity.id) ?? earlier.find(({ user }) => user && user.uniqueId === entity.user?.uniqueId)
    const added = (entity.keys ?? []).filter(({ secret, state }) => !old?.keys?.some((key) => key.secret === secret && key.state === state))
    const isPromoted = rankOf(entity).some((rank) => !old || !rankOf(old).includes(rank))
    return [
      ...added.map(({ isForUrls }) => (isForUrls ? 'sets a TempURL key' : 'issues a key')),
      ...(isPromoted ? ['changes the rank of a user'] : []),
    ]
  })
  return [...standings.map((standing) => `changes ${standing}`), ...ofUsers]
}
