// Gives clients access to subvolumes, with Ceph's two kinds of record: one file for each client, and one for each subvolume.
//
// The client's record is written before its key is created and removed after its key, so a key that the manager made is always recognised as
// its own. Every step can be repeated, so a command that was interrupted is completed by running it again.
import { ask } from '../../base/commands/ask.ts'
import { jsonOrUndefined, parseEntity, SepiolaError, unless, unlessMalformed } from '../../base/mod.ts'
import type { Call } from '../context.ts'
import type { Monitor } from '../monitor.ts'
import { type AccessLevel, type Caps, isGrantable, type Place, withAccess, withoutAccess } from './grants.ts'
import { accessListPath, NO_GROUP, VOLUMES } from './paths.ts'
import { evictSessions } from './sessions.ts'
import { namespaceOf, poolOf } from './settings.ts'
import { Subvolume } from './subvolume.ts'
import type { Volume } from './volume.ts'

/** `dirty` marks an entry whose capabilities may not have been changed yet. */
type Entries = Record<string, { readonly access_level: AccessLevel; readonly dirty: boolean }>
interface ClientRecord {
  readonly tenant_id: string | null
  /** By GROUP/NAME. */
  readonly subvolumes: Entries
  /** True if the key existed before the manager first changed it. */
  readonly adopted?: boolean
}

const VERSION = 6
const clientPath = (id: string): string => `${VOLUMES}/$${id}.meta`
/** A client's record has this name for the default group. */
const NONE = 'None'
const keyOf = ({ group, name }: Subvolume): string => `${group === NO_GROUP ? NONE : group}/${name}`
const without = (entries: Entries, key: string): Entries => Object.fromEntries(Object.entries(entries).filter(([name]) => name !== key))

async function readRecord<T>(volume: Volume, path: string, list: keyof T): Promise<T | undefined> {
  const text = await volume.readSmallFile(path)
  if (!text) return undefined
  const record = jsonOrUndefined(text) as T
  if (unlessMalformed(() => Object.values(record[list] as Entries).every(({ access_level }) => typeof access_level === 'string')))
    return record
  throw new SepiolaError('EINVAL', `${path} is damaged; remove it, and authorize its clients again`)
}

const readClient = (volume: Volume, id: string) => readRecord<ClientRecord>(volume, clientPath(id), 'subvolumes')
function writeClient(volume: Volume, id: string, record: ClientRecord): Promise<void> {
  const dirty = Object.values(record.subvolumes).some((entry) => entry.dirty)
  return volume.writeSmallFile(clientPath(id), JSON.stringify({ ...record, dirty, compat_version: VERSION, version: VERSION }))
}
const readList = async (subvolume: Subvolume): Promise<Entries> =>
  (await readRecord<{ auths: Entries }>(subvolume.volume, accessListPath(subvolume), 'auths'))?.auths ?? {}
const writeList = (subvolume: Subvolume, auths: Entries): Promise<void> =>
  subvolume.volume.writeSmallFile(accessListPath(subvolume), JSON.stringify({ auths, compat_version: 1, version: VERSION }))

/** Whether the client has access to another subvolume with the same key, which needs a group that is really named 'None'. */
async function isKeyShared({ volume, group, name }: Subvolume, id: string): Promise<boolean> {
  if (group !== NO_GROUP && group !== NONE) return false
  const other = await Subvolume.find(volume, { group: group === NONE ? NO_GROUP : NONE, name })
  return other !== undefined && Object.hasOwn(await readList(other), id)
}

function idIn({ args }: Call): string {
  const id = args.text('auth_id')
  if (parseEntity(`client.${id}`)) return id
  throw new SepiolaError('EINVAL', `invalid auth ID '${id}': expected up to 128 letters, digits and the characters _ . : -`)
}

const placeOf = async ({ volume, path }: Subvolume): Promise<Place> => ({
  path,
  pool: await poolOf(volume, path),
  namespace: await namespaceOf(volume, path),
})

async function entityOf(monitor: Monitor, id: string): Promise<{ key: string; caps: Caps } | undefined> {
  return (await unless(ask(monitor.command, { prefix: 'auth get', entity: `client.${id}` }), 'ENOENT'))?.[0]
}

/** @returns the client's key if a tenant is named, as in Ceph. The key of an adopted client is shown only to callers who may read keys. */
export async function authorize(monitor: Monitor, subvolume: Subvolume, call: Call): Promise<string> {
  const { volume } = subvolume
  const id = idIn(call)
  const level = call.args.optional('access_level') ?? 'rw'
  const tenant = call.args.optional('tenant_id') ?? null
  const place = await placeOf(subvolume)
  if (level !== 'r' && level !== 'rw') throw new SepiolaError('EINVAL', `invalid access level '${level}': expected r or rw`)
  if (!isGrantable(place))
    throw new SepiolaError(
      'EINVAL',
      `a capability cannot name ${place.path}: its path or pool has a quote, comma, semicolon, asterisk or backslash`,
    )
  const existing = await entityOf(monitor, id)
  const known = await readClient(volume, id)
  if (!known && existing && !call.args.flag('allow_existing_id'))
    throw new SepiolaError('EPERM', `auth ID: ${id} exists and not created by mgr plugin. Not allowed to modify`)
  if (known && known.tenant_id !== tenant) throw new SepiolaError('EPERM', `auth ID: ${id} is already in use`)

  const record = known ?? { tenant_id: tenant, subvolumes: {}, ...(existing && { adopted: true }) }
  const noteClient = (dirty: boolean): Promise<void> =>
    writeClient(volume, id, { ...record, subvolumes: { ...record.subvolumes, [keyOf(subvolume)]: { access_level: level, dirty } } })
  await noteClient(true)
  await volume.sync()
  const caps = Object.entries(withAccess(existing?.caps ?? {}, place, level)).flat()
  await monitor.command({ prefix: existing ? 'auth caps' : 'auth add', entity: `client.${id}`, caps })
  await writeList(subvolume, { ...(await readList(subvolume)), [id]: { access_level: level, dirty: false } })
  await noteClient(false)
  return tenant === null || (record.adopted && !call.mayReadKeys) ? '' : ((await entityOf(monitor, id))?.key ?? '')
}

export async function deauthorize(monitor: Monitor, subvolume: Subvolume, call: Call): Promise<undefined> {
  const { volume } = subvolume
  const id = idIn(call)
  const known = await readClient(volume, id)
  if (!known) throw new SepiolaError('ENOENT', `auth ID: ${id} doesn't exist`)
  if (!Object.hasOwn(known.subvolumes, keyOf(subvolume))) return
  const existing = await entityOf(monitor, id)
  if (existing) {
    const caps = Object.entries(withoutAccess(existing.caps, await placeOf(subvolume))).flat()
    const entity = `client.${id}`
    // The manager removes only the keys that it has created.
    if (caps.length === 0 && !known.adopted) await monitor.command({ prefix: 'auth rm', entity })
    else await monitor.command({ prefix: 'auth caps', entity, caps: caps.length > 0 ? caps : ['mon', 'allow r'] })
  }
  await writeList(subvolume, without(await readList(subvolume), id))
  if (await isKeyShared(subvolume, id)) return
  const subvolumes = without(known.subvolumes, keyOf(subvolume))
  if (Object.keys(subvolumes).length > 0) await writeClient(volume, id, { ...known, subvolumes })
  else await volume.fs.unlink(clientPath(id))
}

export const authorizedList = async (subvolume: Subvolume): Promise<object[]> =>
  Object.entries(await readList(subvolume)).flatMap(([id, { access_level, dirty }]) => (dirty ? [] : [{ [id]: access_level }]))

/** Evicts the sessions in which the client has mounted the subvolume or a directory in it. */
export function evict({ volume, path }: Subvolume, call: Call): Promise<void> {
  const name = `client.${idIn(call)}`
  const isInside = (root: string | undefined): boolean => `${root}/`.startsWith(`${path}/`)
  return evictSessions(volume.rados, volume.name, ({ entity, client_metadata }) => entity === name && isInside(client_metadata['root']))
}
