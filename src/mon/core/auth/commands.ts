// `ceph auth ...`: commands that show, create, change and remove entities.
import { reviewMgrCaps } from '../../../base/caps/mgr.ts'
import type { Replies } from '../../../base/commands/replies.ts'
import {
  type CapReview,
  CEPH_KEY_TYPES,
  type CephKeyType,
  cephKey,
  cephKeyType,
  type EntityName,
  equalBytes,
  MANAGER_ENTITY,
  parseEntity,
  requireFormat,
  reviewMdsCaps,
  reviewOsdCaps,
  SepiolaError,
  textOf,
} from '../../../base/mod.ts'
import { answer, committed, failure, listArg, textArg, wantsJson } from '../common/command-output.ts'
import type { Command, CommandRequest, CommandResult, MonContext } from '../common/service.ts'
import { reviewMonCaps } from './caps.ts'
import { type Entity, type EntityTable, type KeyringCodec, sortedCaps } from './entities.ts'

const KEY_BYTES = 32
const CAP_CHARS_MAX = 4096
const NAME_RULE = 'expected client, osd, mds or mon, a dot, and 1 to 128 letters, digits and the characters _ . : -'
const REVIEWERS: ReadonlyMap<string, (text: string) => CapReview> = new Map([
  ['mon', reviewMonCaps],
  ['osd', reviewOsdCaps],
  ['mds', reviewMdsCaps],
  ['mgr', reviewMgrCaps],
])

/** Checks pairs of a service and its capability. @throws SepiolaError EINVAL, or EOPNOTSUPP if the previous release could not read one. */
function parseCaps(words: readonly string[], format: number): Record<string, string> {
  if (words.length % 2 !== 0)
    throw new SepiolaError('EINVAL', "each service must be followed by a capability, but one is missing; use pairs such as mon 'allow r'")
  const caps: Record<string, string> = {}
  for (let i = 0; i < words.length; i += 2) {
    const service = words[i] as string
    const text = words[i + 1] as string
    const review = REVIEWERS.get(service)
    if (!review) throw new SepiolaError('EINVAL', `unknown cap type '${service}'`)
    if ((caps[service] ?? text) !== text)
      throw new SepiolaError('EINVAL', `the ${service} capability is given twice; give one, and separate its grants with commas`)
    if (text.length > CAP_CHARS_MAX)
      throw new SepiolaError('EINVAL', `the ${service} capability is too long: the limit is ${CAP_CHARS_MAX} characters`)
    const { problem, format: needed } = review(text)
    if (problem) throw new SepiolaError('EINVAL', problem)
    requireFormat({ format }, needed, `the ${service} capability '${text}'`)
    caps[service] = text
  }
  return sortedCaps(caps)
}

/** Returns a status message, followed by a line for each clause that does not have the effect that it suggests. */
function withWarnings(message: string, ...all: Entity['caps'][]): string {
  const warnings = all.flatMap(Object.entries).flatMap(([service, text]) => REVIEWERS.get(service)?.(text).warnings ?? [])
  return [message, ...new Set(warnings.map((warning) => `warning: ${warning}`))].filter((line) => line !== '').join('\n')
}

/** Returns undefined if the request leaves the choice to the monitor. @throws SepiolaError EINVAL. */
function keyTypeArg(request: CommandRequest): CephKeyType | undefined {
  const name = textArg(request, 'key_type')?.toLowerCase() ?? 'preferred'
  if (name === 'preferred') return undefined
  if (!Object.hasOwn(CEPH_KEY_TYPES, name)) throw new SepiolaError('EINVAL', `invalid key type: ${name}; use aes or aes256k`)
  return name as CephKeyType
}

export function authCommands(table: EntityTable, codec: KeyringCodec): Command[] {
  const { current, put } = table
  const capsArg = (request: CommandRequest): Record<string, string> => parseCaps(listArg(request, 'caps'), table.format())
  const entityArg = (request: CommandRequest): EntityName => {
    const text = textArg(request, 'entity') ?? ''
    const parsed = parseEntity(text)
    if (!parsed) throw new SepiolaError('EINVAL', `bad entity name '${text}': ${NAME_RULE}`)
    if (parsed.name === MANAGER_ENTITY && !current(parsed.name))
      throw new SepiolaError('EINVAL', `the name ${text} is reserved for the manager; choose another name`)
    return parsed.name
  }
  const sameCaps = (a: Readonly<Record<string, string>>, b: Readonly<Record<string, string>>): boolean => {
    const keys = Object.keys(a)
    return keys.length === Object.keys(b).length && keys.every((k) => a[k] === b[k])
  }
  const checkedKey = (key: Uint8Array): Uint8Array => {
    if (cephKeyType(key) === 'aes256k') requireFormat({ format: table.format() }, 3, 'a key of the type aes256k')
    return key
  }
  /**
   * Unless the request names a type, a key that replaces an aes256k key has that type too. Other client keys have the type aes, which all
   * of Ceph's and Sepiola's programs can use unchanged.
   */
  const newKey = (name: string, request: CommandRequest, { randomBytes }: MonContext): Uint8Array => {
    const replaced = current(name)?.key
    const type = keyTypeArg(request) ?? (replaced && cephKeyType(replaced) === 'aes256k' ? 'aes256k' : undefined)
    if (type) return checkedKey(cephKey(type, randomBytes(KEY_BYTES)))
    return name.startsWith('client.') ? codec.cephKeyOf(randomBytes(KEY_BYTES)) : randomBytes(KEY_BYTES)
  }
  /** Returns a sentence if the request names a key type and the key has another. */
  const typeMismatch = (name: string, key: Uint8Array, request: CommandRequest): string | undefined => {
    const [wanted, actual] = [keyTypeArg(request), cephKeyType(codec.cephKeyOf(key))]
    if (wanted === undefined || wanted === actual) return undefined
    return `the key of ${name} has the type ${actual}, not ${wanted}; 'auth rotate ${name} --key-type ${wanted}' replaces a stored key`
  }
  /** Returns the entity with its keys in the form that the requesting client can use. */
  const shownTo = ({ speaksCeph }: CommandRequest, entity: Entity): Entity =>
    speaksCeph
      ? { ...entity, key: codec.cephKeyOf(entity.key), pendingKey: entity.pendingKey && codec.cephKeyOf(entity.pendingKey) }
      : entity
  const allShownTo = (request: CommandRequest): [string, Entity][] =>
    [...table.committed()].map(([name, entity]) => [name, shownTo(request, entity)])
  /** An imported key in Ceph's form must not replace the key from which it was derived. */
  const importedKey = (name: string, key: Uint8Array): Uint8Array => {
    const known = current(name)?.key
    return known && equalBytes(codec.cephKeyOf(known), key) ? known : checkedKey(key)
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
    return answer(request, [json(name, entity)] satisfies Replies['auth get'], keyring(name, entity), `exported keyring for ${name}`)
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
      const caps = capsArg(request)
      const known = current(name)
      // A caller that may only create certain keys must not obtain an existing key that has capabilities for further services.
      const compared = request.may?.('auth get') === false ? { ...known?.caps, ...caps } : caps
      const differing = known && Object.keys(compared).find((service) => known.caps[service] !== caps[service])
      if (differing !== undefined && Object.keys(caps).length > 0) {
        return failure('EINVAL', `key for ${name} exists but cap ${differing} does not match`)
      }
      const kept = known ?? { key: newKey(name, request, context), caps }
      const mismatch = typeMismatch(name, kept.key, request)
      if (!known) put(name, kept)
      const entity = shownTo(request, kept)
      const key = codec.formatKey(entity.key)
      const out = wantsJson(request)
        ? JSON.stringify(show === 'key' ? { key } : [json(name, entity)])
        : show === 'key'
          ? key
          : keyring(name, entity, false)
      return committed(withWarnings(mismatch ? `warning: ${mismatch}` : '', caps), out)
    }
  const add = (request: CommandRequest, context: MonContext): CommandResult => {
    const name = entityArg(request)
    const caps = capsArg(request)
    const imported = request.data.length > 0 ? codec.parse(textOf(request.data)).get(name) : undefined
    if (request.data.length > 0 && !imported) return failure('EINVAL', `key for ${name} not found in provided keyring`)
    const known = current(name)
    const wanted = {
      key: imported ? importedKey(name, imported.key) : (known?.key ?? newKey(name, request, context)),
      caps: Object.keys(caps).length > 0 ? caps : parseCaps(Object.entries(imported?.caps ?? {}).flat(), table.format()),
    }
    const mismatch = typeMismatch(name, wanted.key, request)
    if (mismatch) return failure('EINVAL', mismatch)
    if (known) {
      if (!equalBytes(known.key, wanted.key)) return failure('EINVAL', `entity ${name} exists but key does not match`)
      if (!sameCaps(known.caps, wanted.caps)) return failure('EINVAL', `entity ${name} exists but caps do not match`)
      return committed(`added key for ${name}`)
    }
    put(name, wanted)
    return committed(withWarnings(`added key for ${name}`, wanted.caps))
  }
  const setCaps = (request: CommandRequest): CommandResult => {
    const name = entityArg(request)
    const known = current(name)
    if (!known) return failure('ENOENT', `couldn't find entry ${name}`)
    const caps = capsArg(request)
    if (Object.keys(caps).length === 0)
      return failure('EINVAL', "no capabilities given; to revoke all access, remove the entity with 'auth rm'")
    put(name, { ...known, caps })
    return committed(withWarnings(`updated caps for ${name}`, caps))
  }
  const remove = (request: CommandRequest): CommandResult => {
    const name = entityArg(request)
    if (!current(name)) return committed(`entity ${name} does not exist`)
    table.remove(name)
    return committed('updated')
  }
  const rotateKey = (request: CommandRequest, context: MonContext): CommandResult => {
    const name = entityArg(request)
    const known = current(name)
    if (!known) return missing(name)
    const kept = { key: newKey(name, request, context), caps: known.caps }
    put(name, kept)
    const entity = shownTo(request, kept)
    return committed(`rotated key for ${name}`, answer(request, [json(name, entity)], keyring(name, entity)).out)
  }
  const createPending = (request: CommandRequest, context: MonContext): CommandResult => {
    const name = entityArg(request)
    const known = current(name)
    if (!known) return failure('ENOENT', `entity ${name} does not exist`)
    const pendingKey = known.pendingKey ?? newKey(name, request, context)
    if (typeMismatch(name, pendingKey, request))
      return failure('EINVAL', `${name} has a pending key of another type; discard it with 'auth clear-pending ${name}'`)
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
      return [name, { key: importedKey(name, entity.key), caps: parseCaps(Object.entries(entity.caps).flat(), table.format()) }]
    })
    for (const [name, entity] of read) put(name, entity)
    return committed(withWarnings('imported keyring', ...read.map(([, { caps }]) => caps)))
  }
  const exportKeyring = (request: CommandRequest): CommandResult => {
    const wanted = textArg(request, 'entity')
    if (wanted !== undefined) return get(request)
    const all = allShownTo(request)
    // The `sepiola` program prints a keyring whatever the format.
    const isJson = request.speaksCeph && wantsJson(request)
    const out = isJson ? JSON.stringify(all.map(([name, entity]) => json(name, entity))) : codec.format(new Map(all))
    return { rc: 0, outs: 'exported master keyring', out }
  }
  const list = (request: CommandRequest): CommandResult => {
    const all = allShownTo(request).sort(([a], [b]) => (a < b ? -1 : a > b ? 1 : 0))
    return answer(
      request,
      { auth_dump: all.map(([name, entity]) => json(name, entity)) } satisfies Replies['auth ls'],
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

  return [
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
      args: ['entity', 'caps*', 'key_type?'],
      permission: 'rw',
      run: getOrCreate('keyring'),
    },
    {
      prefix: 'auth get-or-create-key',
      description: 'create an entity with these capabilities if it does not exist, and show its key',
      args: ['entity', 'caps*', 'key_type?'],
      permission: 'rw',
      run: getOrCreate('key'),
    },
    {
      prefix: 'auth add',
      description: 'add an entity, with a new key or with the key from a keyring file (-i FILE)',
      args: ['entity', 'caps*', 'key_type?'],
      permission: 'rw',
      run: add,
    },
    { prefix: 'auth caps', description: "replace an entity's capabilities", args: ['entity', 'caps*'], permission: 'rw', run: setCaps },
    { prefix: 'auth rm', description: 'remove an entity', args: ['entity'], permission: 'rw', run: remove },
    { prefix: 'auth del', description: 'remove an entity', args: ['entity'], permission: 'rw', run: remove },
    {
      prefix: 'auth rotate',
      description: "replace an entity's key with a new key immediately",
      args: ['entity', 'key_type?'],
      permission: 'rw',
      run: rotateKey,
    },
    {
      prefix: 'auth get-or-create-pending',
      description: "create a pending key, which replaces the entity's key when it is first used",
      args: ['entity', 'key_type?'],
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
}
