// The auth service. Stores entities with their keys and capabilities, and the rotating service secrets under which tickets are sealed.
import { pb } from '../../../../proto/mod.ts'
import { fromUtf8, NEWEST_FORMAT, parseEntity, utf8 } from '../../../base/mod.ts'
import type { MonContext, MonService, StoreReader, StoreWrite } from '../common/service.ts'
import { authCommands } from './commands.ts'
import { type Entity, type KeyringCodec, sortedCaps } from './entities.ts'
import { lifetimeOf, rotated, type ServiceSecretRecord } from './service-secrets.ts'

/** This store key marks that all MDS capabilities list their rights explicitly. */
export const RIGHTS_NAMED = 'mds_rights_named'
/** In a store without that marker, `rw` also covers quotas, layouts and snapshots. Rewriting it as `rwps` preserves those rights. */
const withAllRights = (mdsCaps: string): string => mdsCaps.replace(/((?:^|[,;])\s*allow\s+)rw(?=\s*(?:[,;]|$)|\s)/g, '$1rwps')

export interface AuthService extends MonService {
  /** Returns the committed entity. Before the first commit, entities come from the mkfs keyring. `mon.` is not an entity. */
  entity(name: string): Entity | undefined
  /** Returns the entity as it will be once pending changes are committed. */
  newest(name: string): Entity | undefined
  /** Returns the secrets, oldest first. Tickets are sealed under the second newest, so every daemon has a secret before it is used. */
  secrets(service: string): readonly ServiceSecretRecord[]
  /**
   * @internal Set in a server. Secrets rotate so that a leaked secret or ticket loses its value. While none has left the process, a rotation
   * would protect nothing, and its commit would wake the disk every hour.
   */
  pausesRotation?: boolean
  /** @internal Call it when another process gets a ticket or a secret. */
  noteExposure(): void
  /** @internal The number of commits that have changed an entity since this monitor started. */
  readonly entityChanges: number
}

/** The third rotation drops a secret, and the first may be a whole lifetime away. One more lifetime allows for late ticks. */
const LIFETIMES_EXPOSED = 4

type PendingChange = { readonly kind: 'put'; readonly entity: Entity } | { readonly kind: 'rm' }

export function createAuthService(
  seed: ReadonlyMap<string, Entity>,
  codec: KeyringCodec,
  format = (): number => NEWEST_FORMAT,
): AuthService {
  const initial = new Map([...seed].filter(([name]) => parseEntity(name)))
  let entities: Map<string, Entity> = new Map(initial)
  let secrets: ServiceSecretRecord[] = []
  let nextSecretId = 1
  let version = 0
  let entityChanges = 0
  /** The monotonic time of the first tick after the last exposure. The start counts as one, because its predecessor's are unknown. */
  let exposedMs: number | undefined
  const pending = new Map<string, PendingChange>()
  let pendingSecrets: ServiceSecretRecord[] | undefined
  /** True once the stored MDS capabilities list the rights to quotas, layouts and snapshots explicitly. See `withAllRights`. */
  let namesRights = false
  let pendingRights = false
  /** The monotonic time of this monitor's last rotation. */
  let rotatedMs = Number.NEGATIVE_INFINITY

  const current = (name: string): Entity | undefined => {
    const change = pending.get(name)
    if (change) return change.kind === 'put' ? change.entity : undefined
    return entities.get(name)
  }

  const put = (name: string, entity: Entity): void => void pending.set(name, { kind: 'put', entity })
  const remove = (name: string): void => void pending.set(name, { kind: 'rm' })

  // The previous release cannot distribute more than three secrets of a service.
  const rotate = (context: MonContext) => rotated(secrets, nextSecretId, format() >= 3, context)
  const rotateIfDue = (context: MonContext): void => {
    const { isLeader, monotonicMs, options } = context
    if (!isLeader || pendingSecrets || version === 0) return
    // A clock jump must not rotate secrets faster than the daemons fetch them.
    if (monotonicMs < rotatedMs + Math.min(options.get('auth_service_ticket_ttl_ms'), lifetimeOf(secrets)) / 2) return
    pendingSecrets = rotate(context)
    if (pendingSecrets) rotatedMs = monotonicMs
  }

  /** Whether another process may know one of the secrets, or hold a ticket that one of them opens. */
  const mayBeExposed = ({ mons, monotonicMs, options }: MonContext): boolean => {
    if (mons.length > 1 || exposedMs === undefined) exposedMs = monotonicMs
    return monotonicMs - exposedMs < LIFETIMES_EXPOSED * Math.max(options.get('auth_service_ticket_ttl_ms'), lifetimeOf(secrets))
  }

  const nameRightsOnce = ({ isLeader }: MonContext): void => {
    if (!isLeader || version === 0 || namesRights || pendingRights) return
    pendingRights = true
    for (const name of entities.keys()) {
      const entity = current(name)
      const mds = entity?.caps['mds']
      if (!entity || mds === undefined || withAllRights(mds) === mds) continue
      put(name, { ...entity, caps: { ...entity.caps, mds: withAllRights(mds) } })
    }
  }

  return {
    name: 'auth',
    commands: authCommands({ committed: () => entities, current, put, remove, format }, codec),
    entity: (name) => entities.get(name),
    newest: current,
    secrets: (service) => secrets.filter((s) => s.service === service),
    refresh(store: StoreReader) {
      const stored = store.get('auth', 'version')
      const newest = stored ? Number(fromUtf8(stored)) : 0
      if (newest === version) return
      version = newest
      namesRights = store.get('auth', RIGHTS_NAMED) !== undefined
      const before = entities
      entities = new Map()
      for (const at of store.keys('auth')) {
        if (!at.startsWith('entity/')) continue
        const { name, key, caps, pendingKey } = pb.AuthEntity.decode(store.get('auth', at) as Uint8Array)
        entities.set(name, { key, caps: sortedCaps(caps), pendingKey: pendingKey.length > 0 ? pendingKey : undefined })
      }
      if (JSON.stringify([...before]) !== JSON.stringify([...entities])) entityChanges++
      const rotating = store.get('auth', 'service_secrets')
      if (!rotating) return
      const record = pb.AuthServiceSecrets.decode(rotating)
      nextSecretId = record.nextId
      secrets = record.secrets.map((s) => ({
        service: s.service ?? '',
        id: s.secretId ?? 0,
        secret: s.secret ?? new Uint8Array(0),
        createdMs: s.createdMs ?? 0,
        expiresMs: s.expiresMs ?? 0,
      }))
    },
    createInitial(context) {
      for (const [name, entity] of initial) put(name, entity)
      pendingRights = true
      pendingSecrets = rotate(context)
    },
    onDeposed() {
      pending.clear()
      pendingSecrets = undefined
      pendingRights = false
    },
    hasPending: () => pending.size > 0 || pendingSecrets !== undefined || pendingRights,
    takePending(): StoreWrite[] {
      const writes: StoreWrite[] = [{ op: 'put', prefix: 'auth', key: 'version', value: utf8(String(version + 1)) }]
      for (const [name, change] of pending) {
        const key = `entity/${name}`
        if (change.kind === 'rm') writes.push({ op: 'erase', prefix: 'auth', key })
        else {
          const { key: secret, pendingKey, caps } = change.entity
          const value = pb.AuthEntity.encode({ name, key: secret, caps: { ...caps }, pendingKey })
          writes.push({ op: 'put', prefix: 'auth', key, value })
        }
      }
      if (pendingSecrets) {
        const nextId = Math.max(nextSecretId, ...pendingSecrets.map((s) => s.id + 1))
        const record = { nextId, secrets: pendingSecrets.map(({ id, ...s }) => ({ ...s, secretId: id })) }
        writes.push({ op: 'put', prefix: 'auth', key: 'service_secrets', value: pb.AuthServiceSecrets.encode(record) })
      }
      if (pendingRights) writes.push({ op: 'put', prefix: 'auth', key: RIGHTS_NAMED, value: utf8('1') })
      pending.clear()
      pendingSecrets = undefined
      pendingRights = false
      return writes
    },
    get entityChanges() {
      return entityChanges
    },
    noteExposure() {
      exposedMs = undefined
    },
    tick(context) {
      nameRightsOnce(context)
      if (mayBeExposed(context) || !this.pausesRotation) rotateIfDue(context)
    },
  }
}
