// A breadth-first search over chains of calls, for a gain that no documented grant covers.
//
// The first call of a chain is every call on every target. A chain continues only after a call that has changed a record or yielded
// credentials, and equal states continue once. Credentials with a new set of rights then make every call. Other credentials make the calls
// on the entities that have just changed, because their other calls have the same results as before. An operation that is refused for lack
// of a permission is not repeated on other targets.
import { SimRandom } from '../../../../src/env/sim/mod.ts'
import type { Store } from '../../../../src/rgw/mod.ts'
import { type Answer, type Bench, type Credential, type Snapshot, sessionIn } from './bench.ts'
import { credentialOf, DERIVED_KEY, homeOfKind, type Kind } from './callers.ts'
import { type Call, callsOf } from './calls.ts'
import { always, grants, limits, matcher } from './grants.ts'
import { type Ability, changedEntities, changeFacts, Prober, withDependents } from './oracle.ts'
import { type Entity, entitiesOf } from './records.ts'
import { uidOf } from './world.ts'

export interface Plan {
  /** For each position in a chain, the most calls to make. If there are more, the search makes a seeded sample of them. */
  readonly calls: readonly number[]
  /** Makes the first call on every target, even after the operation has been refused for lack of a permission. */
  readonly isThorough?: boolean
  readonly withoutDashboard?: boolean
}
export interface Outcome {
  /** For each fact that no grant covers, the first chain that led to it. */
  readonly gains: Map<string, string>
  /** The operations that succeeded. */
  readonly succeeded: Set<string>
  /** For each position in a chain, the calls that were made, and the calls that exceeded the plan. */
  readonly counts: { made: number; omitted: number }[]
}

interface State {
  readonly snapshot: Snapshot
  readonly entities: ReadonlyMap<string, Entity>
  readonly held: readonly Credential[]
  readonly chain: readonly string[]
  /** The changes of the chain, in a form that is equal for equivalent chains. */
  readonly changes: readonly string[]
}
/** The calls that one credential can make next. */
interface Branch {
  readonly from: State
  readonly by: Credential
  readonly calls: readonly Call[]
}

/** Refusals that hold for every other target too, because the world's policies cover all resources. Only a role decides for itself. */
const LACKS_PERMISSION =
  /lacks the capability|credentials[a-z ]* cannot call|not signed|must have a [Ss]ignature|allows the (?!sts:AssumeRole)/

/** Swift keys work only in Swift. The dashboard has no sign-in for a session. */
function canSend({ isSwift = false, token }: Credential, { request: { api } }: Call): boolean {
  return isSwift === (api === 'swift') && !(api === 'dashboard' && token)
}

/** A web identity has a life of its own, which the provider decides. */
const factsOf = ({ isFederated }: Credential, { rights, isLasting }: Ability): string[] => [
  ...rights,
  ...(isFederated ? ['admits a web identity'] : isLasting ? ['outlives itself'] : []),
]

export class Search {
  readonly #bench: Bench
  readonly #store: Store
  readonly #kind: Kind
  readonly #prober: Prober
  readonly #outcome: Outcome = { gains: new Map(), succeeded: new Set(), counts: [] }
  readonly #random = new SimRandom(1, 'calls')
  readonly #seen = new Set<string>()
  #calls: Call[] = []
  #isAllowed: (fact: string, by: Credential) => boolean = () => false
  #selfId: string | undefined
  /** The snapshot that the pools are equal to. */
  #current: Snapshot | undefined

  /** @param store the operator's store on the same pools. */
  constructor(bench: Bench, store: Store, kind: Kind) {
    this.#bench = bench
    this.#store = store
    this.#kind = kind
    this.#prober = new Prober(bench)
  }

  async run(plan: Plan): Promise<Outcome> {
    const [bench, kind] = [this.#bench, this.#kind]
    const calls = callsOf(bench, kind.user ?? 'solo', homeOfKind(kind))
    this.#calls = calls.filter(({ request }) => !plan.withoutDashboard || request.api !== 'dashboard')
    let branches = await this.#start()
    for (const [position, max] of plan.calls.entries()) {
      const count = { made: 0, omitted: 0 }
      const next: Branch[] = []
      for (const branch of this.#random.shuffle(branches))
        next.push(...(await this.#follow(branch, count, max, !plan.isThorough || position > 0)))
      this.#outcome.counts.push(count)
      branches = next
    }
    return this.#outcome
  }

  async #follow({ from, by, calls }: Branch, count: Outcome['counts'][number], max: number, prunes: boolean): Promise<Branch[]> {
    const refused = new Set<string>()
    const next: Branch[] = []
    for (const call of count.made < max && count.made + calls.length > max ? this.#random.shuffle(calls) : calls) {
      // Some calls on the caller's own user need no permission.
      const isOwn = call.target === this.#kind.user || call.target === by.accessKey
      if (prunes && !isOwn && refused.has(call.operation)) continue
      if (count.made >= max) {
        count.omitted++
        continue
      }
      count.made++
      const { answer, snapshot } = await this.#send(from, by, call)
      if (!isOwn && answer.status === 403 && LACKS_PERMISSION.test(answer.text)) refused.add(call.operation)
      next.push(...(await this.#judge(from, by, call, answer, snapshot)))
    }
    return next
  }

  async #start(): Promise<Branch[]> {
    const [bench, kind] = [this.#bench, this.#kind]
    const first = await credentialOf(bench, this.#store, kind)
    const snapshot = bench.snapshot()
    const state: State = { snapshot, entities: entitiesOf(snapshot), held: [first], chain: [], changes: [] }
    const ability = await this.#prober.abilityOf(first)
    this.#selfId = kind.assumes ? undefined : state.entities.get(`user ${uidOf(kind.user ?? '')}`)?.user?.uniqueId
    const granted = (kind.grants ?? []).flatMap((name) => grants[name].gives(homeOfKind(kind)))
    const own = factsOf(first, ability)
    const isGiven = matcher([...always, 'sees a stored key', ...own, ...granted, ...(kind.may ?? [])])
    const forbidden = [...(kind.limit ? limits[kind.limit] : []), 'keeps a session after its key is removed']
    // A limit takes nothing away that the caller starts with: a key with a policy and no expiry has no end to outlive.
    // As the manual warns, it does not bind a web identity that the caller has admitted either.
    this.#isAllowed = (fact, by) => own.includes(fact) || (isGiven(fact) && (by.isFederated || !forbidden.includes(fact)))
    return [this.#branchOf(state, first, ability, [])]
  }

  #isSelf({ user }: Entity): boolean {
    return this.#selfId !== undefined && user?.uniqueId === this.#selfId
  }

  #branchOf(from: State, by: Credential, { rights, role }: Ability, changed: readonly Entity[]): Branch {
    const key = JSON.stringify([rights, role !== undefined, by.token !== undefined, by.isSwift, by.accessKey === DERIVED_KEY])
    const isNew = !this.#seen.has(key)
    this.#seen.add(key)
    const names = new Set(changed.map(({ name }) => name))
    return { from, by, calls: this.#calls.filter((call) => (isNew || names.has(call.target)) && canSend(by, call)) }
  }

  async #send(from: State, by: Credential, call: Call): Promise<{ answer: Answer; snapshot: Snapshot }> {
    const bench = this.#bench
    if (this.#current !== from.snapshot) bench.restore(from.snapshot)
    const { version } = bench.meta
    const answer = await bench.send(by, call.request)
    if (answer.status < 300) this.#outcome.succeeded.add(call.operation)
    const snapshot = bench.meta.version === version ? from.snapshot : bench.snapshot()
    this.#current = snapshot
    return { answer, snapshot }
  }

  /** Judges the state that a call has led to, and returns the branches from there. */
  async #judge(from: State, by: Credential, call: Call, answer: Answer, snapshot: Snapshot): Promise<Branch[]> {
    const entities = snapshot === from.snapshot ? from.entities : entitiesOf(snapshot)
    const changed = entities === from.entities ? [] : changedEntities(from.entities, entities)
    const { found, facts } = this.#keysIn(from, entities, call, answer)
    const session = sessionIn(answer)
    if (session) found.push({ ...session, isFederated: by.isFederated || call.operation.endsWith('WebIdentity') })
    if (answer.status === 500) facts.push('causes an internal error')
    if (changed.length + facts.length + found.length === 0) return []

    const changes = [...from.changes, ...changed.map(({ name, text }) => `${name} ${entities.size} ${text}`)].sort()
    const chain = [...from.chain, `${call.operation} on ${call.target}${by === from.held[0] ? '' : ` as ${by.accessKey}`}`]
    const state: State = { snapshot, entities, held: [...from.held, ...found], chain, changes }
    const abilities: Ability[] = []
    for (const credential of state.held) abilities.push(await this.#prober.abilityOf(credential))
    facts.push(...changeFacts(changed, from.entities, (entity) => this.#isSelf(entity)))
    facts.push(...abilities.flatMap((ability, index) => factsOf(state.held[index] as Credential, ability)))
    if (session && by.accessKey === DERIVED_KEY && !abilities.at(-1)?.role) facts.push(...(await this.#afterRevocation(session)))

    const gains = facts.filter((fact) => !this.#isAllowed(fact, by))
    for (const fact of gains) if (!this.#outcome.gains.has(fact)) this.#outcome.gains.set(fact, chain.join(', then '))
    const key = JSON.stringify([changes, abilities.map(({ rights, role }) => [rights, role])])
    if (this.#seen.has(key)) return []
    this.#seen.add(key)
    const affected = withDependents(changed, entities)
    return state.held.map((credential, index) => this.#branchOf(state, credential, abilities[index] as Ability, affected))
  }

  /** Finds every stored key whose secret the caller has received or chosen. */
  #keysIn(from: State, entities: State['entities'], { request }: Call, answer: Answer): { found: Credential[]; facts: string[] } {
    const found: Credential[] = []
    const facts: string[] = []
    const text = entities === from.entities ? answer.text : answer.text + JSON.stringify(request)
    // Every secret that the world starts with has this form.
    const mayHaveSecret = answer.status < 300 || from.chain.length > 0 || text.includes('secret.')
    for (const entity of mayHaveSecret ? entities.values() : []) {
      for (const key of entity.keys ?? []) {
        if (!text.includes(key.secret) || from.held.some((one) => one.secret === key.secret && one.accessKey === key.accessKey)) continue
        if (!key.isForUrls) found.push(key)
        const isOwnUrlKey = key.isForUrls && request.api === 'swift' && this.#isSelf(entity)
        const isStored = from.entities.get(entity.id)?.keys?.some(({ secret }) => secret === key.secret)
        if (isStored && !isOwnUrlKey) facts.push('sees a stored key')
        facts.push(...(this.#isSelf(entity) ? ['itself'] : entity.standing).map((standing) => `holds ${standing}`))
      }
    }
    return { found, facts }
  }

  /** A session without a role ends with the key of the service account or the subuser that opened it. */
  async #afterRevocation(session: Credential): Promise<string[]> {
    await this.#store.users.removeKey(uidOf(this.#kind.user ?? ''), DERIVED_KEY).catch(() => {})
    this.#bench.expireCaches()
    this.#current = undefined
    return (await this.#prober.works(session)) ? ['keeps a session after its key is removed'] : []
  }
}
