// The auth service. Stores entities with their keys and capabilities, and the rotating service secrets under which tickets are sealed.
import { pb } from '../../../../proto/mod.ts'
import {
  type EntityName,
  equalBytes,
  fromUtf8,
  mdsCapsProblem,
  osdCapsProblem,
  parseEntity,
  SepiolaError,
  textOf,
  utf8,
} from '../../../base/mod.ts'
import { answer, committed, failure, listArg, textArg, wantsJson } from '../common/command-output.ts'
import type { Command, CommandRequest, CommandResult, MonContext, MonService, StoreReader, StoreWrite } from '../common/service.ts'
import { monCapsProblem } from './caps.ts'

export interface Entity {
  readonly key: Uint8Array
  /** Replaces the key as soon as the entity authenticates with it. */
  readonly pendingKey?: Uint8Array | undefined
  readonly caps: Readonly<Record<string, string>>
}
export interface ServiceSecretRecord {
  readonly service: string
  readonly id: number
  readonly secret: Uint8Array
  readonly createdMs: number
  readonly expiresMs: number
}
/** The text formats of keyrings and keys, implemented in src/msg. */
export interface KeyringCodec {
  parse(text: string): ReadonlyMap<string, Entity>
  format(keyring: ReadonlyMap<string, Entity>): string
  formatKey(key: Uint8Array): string
  /** Returns the form of a key that Ceph clients can read. Both forms authenticate the entity. */
  cephKeyOf(key: Uint8Array): Uint8Array
}

export const TICKET_SERVICES = ['osd', 'mds'] as const
const SECRETS_KEPT = 3
const KEY_BYTES = 32
const CAP_CHARS_MAX = 4096
const capServices = new Set(['mon', 'osd', 'mds', 'mgr'])
/** Manager capabilities are stored but not validated, because Sepiola has no manager. */
const capsProblems: Readonly<Record<string, (text: string) => string | undefined>> = {
  mon: monCapsProblem,
  osd: osdCapsProblem,
  mds: mdsCapsProblem,
}

/** This store key marks that all MDS capabilities list their rights explicitly. */
const RIGHTS_NAMED = 'mds_rights_named'
/** In a store without that marker, `rw` also covers quotas, layouts and snapshots. Rewriting it as `rwps` preserves those rights. */
const withAllRights = (mdsCaps: string): string => mdsCaps.replace(/((?:^|[,;])\s*allow\s+)rw(?=\s*(?:[,;]|$)|\s)/g, '$1rwps')

const sorted = (caps: Readonly<Record<string, string>>): Record<string, string> =>
  Object.fromEntries(Object.entries(caps).sort(([a], [b]) => (a < b ? -1 : 1)))

export interface AuthService extends MonService {
  /** Returns the committed entity. Before the first commit, entities come from the mkfs keyring. `mon.` is not an entity. */
  entity(name: string): Entity | undefined
  /** Returns the entity as it will be once pending changes are committed. */
  newest(name: string): Entity | undefined
  /** Returns the secrets, oldest first. Tickets are sealed under the second newest, so every daemon has a secret before it is used. */
  secrets(service: string): readonly ServiceSecretRecord[]
}

type PendingChange = { readonly kind: 'put'; readonly entity: Entity } | { readonly kind: 'rm' }

export function createAuthService(seed: ReadonlyMap<string, Entity>, codec: KeyringCodec): AuthService {
  const initial = new Map([...seed].filter(([name]) => parseEntity(name)))
  let entities: Map<string, Entity> = new Map(initial)
  let secrets: ServiceSecretRecord[] = []
  let nextSecretId = 1
  let version = 0
  const pending = new Map<string, PendingChange>()
  let pendingSecrets: ServiceSecretRecord[] | undefined
  /** True once the stored MDS capabilities list the rights to quotas, layouts and snapshots explicitly. See `withAllRights`. */
  let namesRights = false
  let pendingRights = false
  /** The earliest monotonic time of the next rotation. */
  let notBeforeMs = Number.NEGATIVE_INFINITY

  const current = (name: string): Entity | undefined => {
    const change = pending.get(name)
    if (change) return change.kind === 'put' ? change.entity : undefined
    return entities.get(name)
  }

  const parseCaps = (words: readonly string[]): Record<string, string> => {
    if (words.length % 2 !== 0)
      throw new SepiolaError('EINVAL', "each service must be followed by a capability, but one is missing; use pairs such as mon 'allow r'")
    const caps: Record<string, string> = {}
    for (let i = 0; i < words.length; i += 2) {
      const service = words[i] as string
      const text = words[i + 1] as string
      if (!capServices.has(service)) throw new SepiolaError('EINVAL', `unknown cap type '${service}'`)
      if (text.length > CAP_CHARS_MAX)
        throw new SepiolaError('EINVAL', `the ${service} capability is too long: the limit is ${CAP_CHARS_MAX} characters`)
      const problem = capsProblems[service]?.(text)
      if (problem) throw new SepiolaError('EINVAL', problem)
      caps[service] = text
    }
    return sorted(caps)
  }
  const entityArg = (request: CommandRequest): EntityName => {
    const text = textArg(request, 'entity') ?? ''
    const parsed = parseEntity(text)
    if (!parsed) throw new SepiolaError('EINVAL', `bad entity name '${text}'`)
    return parsed.name
  }
  const sameCaps = (a: Readonly<Record<string, string>>, b: Readonly<Record<string, string>>): boolean => {
    const keys = Object.keys(a)
    return keys.length === Object.keys(b).length && keys.every((k) => a[k] === b[k])
  }
  const put = (name: string, entity: Entity): void => void pending.set(name, { kind: 'put', entity })
  /** New client keys are generated in Ceph's form, so that both Ceph and Sepiola programs can use them unchanged. */
  const newKey = (name: string, { randomBytes }: MonContext): Uint8Array =>
    name.startsWith('client.') ? codec.cephKeyOf(randomBytes(KEY_BYTES)) : randomBytes(KEY_BYTES)
  /** Returns the entity with its keys in the form that the requesting client can use. */
  const shownTo = ({ speaksCeph }: CommandRequest, entity: Entity): Entity =>
    speaksCeph
      ? { ...entity, key: codec.cephKeyOf(entity.key), pendingKey: entity.pendingKey && codec.cephKeyOf(entity.pendingKey) }
      : entity
  const allShownTo = (request: CommandRequest): [string, Entity][] =>
    [...entities].map(([name, entity]) => [name, shownTo(request, entity)])
  /** An imported key in Ceph's form must not replace the key from which it was derived. */
  const importedKey = (name: string, key: Uint8Array): Uint8Array => {
    const known = current(name)?.key
    return known && equalBytes(codec.cephKeyOf(known), key) ? known : key
  }
  const json = (name: string, { key, pendingKey, caps }: Entity) => ({
    entity: name,
    key: codec.formatKey(key),
    ...(pendingKey ? { pending_key: codec.formatKey(pendingKey) } : {}),
    caps,
  })
  const keyring = (name: string, entity: Entity, withCaps = true): string =>
    codec.format(new Map([[name, withCaps ? entity : { key: entity.key, caps: {} }]]))
  const missing = (name: string): CommandResult => failure('ENOENT', `failed to find ${name} in keyring`)

  const get = (request: CommandRequest): CommandResult => {
    const name = entityArg(request)
    const known = current(name)
    if (!known) return missing(name)
    const entity = shownTo(request, known)
    return answer(request, [json(name, entity)], keyring(name, entity), `exported keyring for ${name}`)
  }
  const getKey = (request: CommandRequest): CommandResult => {
    const name = entityArg(request)
    const entity = current(name)
    if (!entity) return failure('ENOENT', `don't have ${name}`)
    const key = codec.formatKey(shownTo(request, entity).key)
    return answer(request, { key }, key)
  }
  const getOrCreate =
    (show: 'keyring' | 'key') =>
    (request: CommandRequest, context: MonContext): CommandResult => {
      const name = entityArg(request)
      const caps = parseCaps(listArg(request, 'caps'))
      const known = current(name)
      const differing = known && Object.keys({ ...known.caps, ...caps }).find((service) => known.caps[service] !== caps[service])
      if (differing !== undefined && Object.keys(caps).length > 0) {
        return failure('EINVAL', `key for ${name} exists but cap ${differing} does not match`)
      }
      const kept = known ?? { key: newKey(name, context), caps }
      if (!known) put(name, kept)
      const entity = shownTo(request, kept)
      const key = codec.formatKey(entity.key)
      const out = wantsJson(request)
        ? JSON.stringify(show === 'key' ? { key } : [json(name, entity)])
        : show === 'key'
          ? key
          : keyring(name, entity, false)
      return committed('', out)
    }
  const add = (request: CommandRequest, context: MonContext): CommandResult => {
    const name = entityArg(request)
    const caps = parseCaps(listArg(request, 'caps'))
    const imported = request.data.length > 0 ? codec.parse(textOf(request.data)).get(name) : undefined
    if (request.data.length > 0 && !imported) return failure('EINVAL', `key for ${name} not found in provided keyring`)
    const known = current(name)
    const wanted = {
      key: imported ? importedKey(name, imported.key) : (known?.key ?? newKey(name, context)),
      caps: Object.keys(caps).length > 0 ? caps : (imported?.caps ?? caps),
    }
    if (known) {
      if (!equalBytes(known.key, wanted.key)) return failure('EINVAL', `entity ${name} exists but key does not match`)
      if (!sameCaps(known.caps, wanted.caps)) return failure('EINVAL', `entity ${name} exists but caps do not match`)
      return committed(`added key for ${name}`)
    }
    put(name, wanted)
    return committed(`added key for ${name}`)
  }
  const setCaps = (request: CommandRequest): CommandResult => {
    const name = entityArg(request)
    const known = current(name)
    if (!known) return failure('ENOENT', `couldn't find entry ${name}`)
    const caps = parseCaps(listArg(request, 'caps'))
    if (Object.keys(caps).length === 0)
      return failure('EINVAL', "no capabilities given; to revoke all access, remove the entity with 'auth rm'")
    put(name, { ...known, caps })
    return committed(`updated caps for ${name}`)
  }
  const remove = (request: CommandRequest): CommandResult => {
    const name = entityArg(request)
    if (!current(name)) return committed(`entity ${name} does not exist`)
    pending.set(name, { kind: 'rm' })
    return committed('updated')
  }
  const rotateKey = (request: CommandRequest, context: MonContext): CommandResult => {
    const name = entityArg(request)
    const known = current(name)
    if (!known) return missing(name)
    const kept = { key: newKey(name, context), caps: known.caps }
    put(name, kept)
    const entity = shownTo(request, kept)
    return committed(`rotated key for ${name}`, answer(request, [json(name, entity)], keyring(name, entity)).out)
  }
  const createPending = (request: CommandRequest, context: MonContext): CommandResult => {
    const name = entityArg(request)
    const known = current(name)
    if (!known) return failure('ENOENT', `entity ${name} does not exist`)
    const pendingKey = known.pendingKey ?? newKey(name, context)
    if (!known.pendingKey) put(name, { ...known, pendingKey })
    const shown = shownTo(request, { key: pendingKey, caps: known.caps })
    return committed('', answer(request, [json(name, shownTo(request, { ...known, pendingKey }))], keyring(name, shown)).out)
  }
  const clearPending = (request: CommandRequest): CommandResult => {
    const name = entityArg(request)
    const known = current(name)
    if (!known) return failure('ENOENT', `entity ${name} does not exist`)
    if (known.pendingKey) put(name, { key: known.key, caps: known.caps })
    return committed('')
  }
  const commitPending = (request: CommandRequest): CommandResult => {
    const name = entityArg(request)
    const known = current(name)
    if (!known) return failure('ENOENT', `entity ${name} does not exist`)
    if (known.pendingKey) put(name, { key: known.pendingKey, caps: known.caps })
    return committed('')
  }
  const importKeyring = (request: CommandRequest): CommandResult => {
    if (request.data.length === 0) return failure('EINVAL', 'auth import: no data supplied')
    // Validate every entry first, so that the import is atomic.
    const read = [...codec.parse(textOf(request.data))].map(([name, entity]): [string, Entity] => {
      if (!parseEntity(name)) throw new SepiolaError('EINVAL', `cannot import '${name}' from the keyring: it is not a valid entity name`)
      return [name, { key: importedKey(name, entity.key), caps: parseCaps(Object.entries(entity.caps).flat()) }]
    })
    for (const [name, entity] of read) put(name, entity)
    return committed('imported keyring')
  }
  const exportKeyring = (request: CommandRequest): CommandResult => {
    const wanted = textArg(request, 'entity')
    if (wanted !== undefined) return get(request)
    return { rc: 0, outs: 'exported master keyring', out: codec.format(new Map(allShownTo(request))) }
  }
  const list = (request: CommandRequest): CommandResult => {
    const all = allShownTo(request).sort(([a], [b]) => (a < b ? -1 : a > b ? 1 : 0))
    return answer(
      request,
      { auth_dump: all.map(([name, entity]) => json(name, entity)) },
      () =>
        all
          .map(([name, { key, caps }]) =>
            [name, `\tkey: ${codec.formatKey(key)}`, ...Object.entries(caps).map(([service, cap]) => `\tcaps: [${service}] ${cap}`)].join(
              '\n',
            ),
          )
          .join('\n'),
      'installed auth entries:',
    )
  }

  const commands: Command[] = [
    { prefix: 'auth ls', description: 'list entities with their keys and capabilities', args: [], permission: 'r', run: list },
    { prefix: 'auth list', description: 'list entities with their keys and capabilities', args: [], permission: 'r', run: list },
    { prefix: 'auth get', description: "show an entity's keyring", args: ['entity'], permission: 'r', run: get },
    { prefix: 'auth get-key', description: "show an entity's key", args: ['entity'], permission: 'r', run: getKey },
    { prefix: 'auth print-key', description: "show an entity's key", args: ['entity'], permission: 'r', run: getKey },
    { prefix: 'auth print_key', description: "show an entity's key", args: ['entity'], permission: 'r', run: getKey },
    {
      prefix: 'auth export',
      description: 'export the keyring of one entity, or of all entities',
      args: ['entity?'],
      permission: 'r',
      run: exportKeyring,
    },
    {
      prefix: 'auth get-or-create',
      description: 'create an entity with these capabilities if it does not exist, and show its keyring',
      args: ['entity', 'caps*'],
      permission: 'rw',
      run: getOrCreate('keyring'),
    },
    {
      prefix: 'auth get-or-create-key',
      description: 'create an entity with these capabilities if it does not exist, and show its key',
      args: ['entity', 'caps*'],
      permission: 'rw',
      run: getOrCreate('key'),
    },
    {
      prefix: 'auth add',
      description: 'add an entity, with a new key or with the key from a keyring file (-i FILE)',
      args: ['entity', 'caps*'],
      permission: 'rw',
      run: add,
    },
    { prefix: 'auth caps', description: "replace an entity's capabilities", args: ['entity', 'caps*'], permission: 'rw', run: setCaps },
    { prefix: 'auth rm', description: 'remove an entity', args: ['entity'], permission: 'rw', run: remove },
    { prefix: 'auth del', description: 'remove an entity', args: ['entity'], permission: 'rw', run: remove },
    {
      prefix: 'auth rotate',
      description: "replace an entity's key with a new key immediately",
      args: ['entity'],
      permission: 'rw',
      run: rotateKey,
    },
    {
      prefix: 'auth get-or-create-pending',
      description: "create a pending key, which replaces the entity's key when it is first used",
      args: ['entity'],
      permission: 'rw',
      run: createPending,
    },
    { prefix: 'auth clear-pending', description: "discard an entity's pending key", args: ['entity'], permission: 'rw', run: clearPending },
    {
      prefix: 'auth commit-pending',
      description: "replace an entity's key with its pending key",
      args: ['entity'],
      permission: 'rw',
      run: commitPending,
    },
    {
      prefix: 'auth import',
      description: 'import the entities in a keyring file (-i FILE)',
      args: [],
      permission: 'rw',
      run: importKeyring,
    },
  ]

  /** A secret seals tickets for one ticket lifetime, and also opens them for one lifetime before and after that period. */
  const rotate = ({ nowMs, randomBytes, options }: MonContext): ServiceSecretRecord[] | undefined => {
    const ttlMs = options.get('auth_service_ticket_ttl_ms')
    let next = secrets
    let id = nextSecretId
    for (const service of TICKET_SERVICES) {
      const own = next.filter((s) => s.service === service)
      const current = own.at(-2)
      if (current && nowMs < current.expiresMs && current.expiresMs <= nowMs + 2 * ttlMs) continue
      const fresh: ServiceSecretRecord[] = []
      // The first rotation creates two secrets: the current one and the next.
      for (let n = own.length; n < 2 || fresh.length === 0; n++) {
        const expiresMs = nowMs + ttlMs * (Math.min(n, 1) + 1)
        fresh.push({ service, id: id++, secret: randomBytes(KEY_BYTES), createdMs: nowMs, expiresMs })
      }
      next = [...next.filter((s) => s.service !== service), ...[...own, ...fresh].slice(-SECRETS_KEPT)]
    }
    return next === secrets ? undefined : next
  }
  const rotateIfDue = (context: MonContext): void => {
    const { isLeader, monotonicMs, options } = context
    // A clock jump must not rotate secrets faster than the daemons fetch them.
    if (!isLeader || pendingSecrets || version === 0 || monotonicMs < notBeforeMs) return
    pendingSecrets = rotate(context)
    if (pendingSecrets) notBeforeMs = monotonicMs + options.get('auth_service_ticket_ttl_ms') / 2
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
    commands,
    entity: (name) => entities.get(name),
    newest: current,
    secrets: (service) => secrets.filter((s) => s.service === service),
    refresh(store: StoreReader) {
      const stored = store.get('auth', 'version')
      const newest = stored ? Number(fromUtf8(stored)) : 0
      if (newest === version) return
      version = newest
      namesRights = store.get('auth', RIGHTS_NAMED) !== undefined
      entities = new Map()
      for (const at of store.keys('auth')) {
        if (!at.startsWith('entity/')) continue
        const { name, key, caps, pendingKey } = pb.AuthEntity.decode(store.get('auth', at) as Uint8Array)
        entities.set(name, { key, caps: sorted(caps), pendingKey: pendingKey.length > 0 ? pendingKey : undefined })
      }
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
    tick(context) {
      nameRightsOnce(context)
      rotateIfDue(context)
    },
  }
}
