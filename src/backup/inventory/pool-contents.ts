// Detects what the pools of the gateway, of file systems and of images hold beside the data that is copied.
import { ask } from '../../base/commands/ask.ts'
import { LOSS_NAMESPACE } from '../../base/mod.ts'
import { absent, type IoCtx, type ListedObject } from '../../librados/mod.ts'
import { type Pool, PoolType } from '../../maps/mod.ts'
import { RBD } from '../../rbd/mod.ts'
import { gatewayPoolName, gatewayPoolNames } from '../../rgw/stored-format.ts'
import { monitorsOf } from '../pools/monitors.ts'
import { isPlainObject } from '../pools/owners.ts'
import { usersSnapshotsOf } from '../pools/snapshots.ts'
import { INVENTORY, namesIn } from './kinds.ts'
import { hasOwnSettings, poolsOf } from './monitor-state.ts'
import type { Detector, Source } from './source.ts'

/** The dashboard writes these objects to time a request, and removes them. */
const PROBE_NAMESPACE = 'sepiola-dashboard-probe'
const OF_BUCKET = /^(?:\.dir\.|\.ver\.|\.refs\.)?default\.[0-9a-f]{24}[._]/
const OF_FILE_SYSTEM = /^(?:[0-9a-f]{1,16}\.[0-9a-f]{8}|mds\d{0,4}_)/
const GATEWAY_NAMESPACES = Object.values(INVENTORY).flatMap(({ gateway }) => namesIn(gateway))

const isGatewayPool = ({ kind }: Source, { name }: Pool): boolean => gatewayPoolName(kind === 'ceph' ? 'sepiola' : 'ceph', name) !== name
const isFilePool = ({ application }: Pool): boolean => Object.hasOwn(application, 'cephfs')
const hasEntry = async (io: IoCtx, oid: string, prefix: string): Promise<boolean> =>
  ((await absent(io.omapGet(oid, { prefix, max: 1 })))?.entries.length ?? 0) > 0

const fileSystemsOf = (source: Source) => ask(monitorsOf(source), { prefix: 'fs ls' })

export const gatewayPools: Detector = (source) =>
  poolsOf(source).flatMap((pool) => (isGatewayPool(source, pool) && hasOwnSettings(pool) ? pool.name : []))

/** The further data pools belong to the layouts. */
export async function* filePools(source: Source): AsyncGenerator<string> {
  const own = (await fileSystemsOf(source)).flatMap((fs) => [fs.metadata_pool, fs.data_pools[0]])
  for (const pool of poolsOf(source)) if (own.includes(pool.name) && hasOwnSettings(pool)) yield pool.name
}

export async function* servicePools(source: Source): AsyncGenerator<string> {
  const used = (await fileSystemsOf(source)).flatMap((fs) => [fs.metadata_pool, ...fs.data_pools])
  for (const pool of poolsOf(source)) if (isFilePool(pool) && !used.includes(pool.name)) yield pool.name
}

export const servicePoolSnapshots: Detector = (source) =>
  poolsOf(source)
    .filter((pool) => isGatewayPool(source, pool) || isFilePool(pool))
    .flatMap((pool) => usersSnapshotsOf(pool).map(({ name }) => `${pool.name}@${name}`))

/** Returns the name of an object that is not its pool's own. Images can be in any pool. */
function strayName(pool: Pool, { oid, namespace }: ListedObject, isOwn: boolean): string | undefined {
  const isStray = !isOwn && isPlainObject(pool, oid) && namespace !== PROBE_NAMESPACE
  return isStray ? `${pool.name}/${namespace && `${namespace}/`}${oid}` : undefined
}
const isOfBucket = ({ oid, namespace }: ListedObject): boolean => OF_BUCKET.test(oid) && (namespace === '' || namespace === LOSS_NAMESPACE)
export const strayAmongBuckets = (pool: Pool, object: ListedObject): string | undefined => strayName(pool, object, isOfBucket(object))

async function* strayIn(source: Source, pool: Pool, isOwn: (object: ListedObject) => boolean): AsyncGenerator<string> {
  const io = await absent(source.rados.openPool(pool.id))
  for await (const object of io?.list({ allNamespaces: true, signal: source.signal }) ?? []) {
    const name = strayName(pool, object, isOwn(object))
    if (name !== undefined) yield name
  }
}

export const hasGateway = ({ rados, kind }: Source): boolean =>
  Object.values(gatewayPoolNames(kind)).every((name) => rados.osdMap.poolByName(name))

/** The root and meta pools are copied whole. unlisted-keys.ts lists the two large pools, and checks them in passing. */
export async function* strayInGateway(source: Source): AsyncGenerator<string> {
  const { root, meta, log, data, index } = gatewayPoolNames(source.kind)
  const skipped = hasGateway(source) ? [root, meta, data, index] : []
  for (const pool of poolsOf(source).filter((one) => isGatewayPool(source, one) && !skipped.includes(one.name)))
    yield* strayIn(source, pool, pool.name === log ? ({ namespace }) => GATEWAY_NAMESPACES.includes(namespace) : isOfBucket)
}

export async function* strayInFileSystems(source: Source): AsyncGenerator<string> {
  for (const pool of poolsOf(source).filter(isFilePool)) yield* strayIn(source, pool, ({ oid }) => OF_FILE_SYSTEM.test(oid))
}

/** The queue `.listener` only serves clients that are connected. */
export async function* events({ rados, kind, signal }: Source): AsyncGenerator<string> {
  const log = await absent(rados.openPool(gatewayPoolNames(kind).log))
  if (!log) return
  const [queues, journal] = [log.withNamespace('notifications'), log.withNamespace('journal')]
  for await (const { oid } of queues.list({ signal }))
    if (oid.startsWith('queue.') && oid !== 'queue..listener' && (await hasEntry(queues, oid, 'e')))
      yield `topic ${oid.slice('queue.'.length)}`
  for await (const { oid } of journal.list({ signal })) if (await hasEntry(journal, oid, '')) return yield 'access logs'
}

/** Yields the pools and namespaces that match. An erasure-coded pool cannot list images. */
const imagePlaces = (matches: (io: IoCtx) => Promise<boolean>): Detector =>
  async function* (source) {
    for (const pool of poolsOf(source).filter(
      (one) => one.type !== PoolType.erasure && (Object.hasOwn(one.application, 'rbd') || Object.keys(one.application).length === 0),
    )) {
      const root = await source.rados.openPool(pool.id)
      for (const namespace of ['', ...(await RBD.namespace.list(root))])
        if (await matches(root.withNamespace(namespace))) yield `pool ${pool.name}${namespace && `/${namespace}`}`
    }
  }

/** The size of the list of format 1 images if it is empty. */
const EMPTY_OLD_DIRECTORY_BYTES = 8
export const mirroring = imagePlaces((io) => hasEntry(io, 'rbd_mirroring', 'mirror_mode'))
export const groups = imagePlaces((io) => hasEntry(io, 'rbd_group_directory', 'name_'))
export const oldImages = imagePlaces(async (io) => ((await absent(io.stat('rbd_directory')))?.size ?? 0) > EMPTY_OLD_DIRECTORY_BYTES)
