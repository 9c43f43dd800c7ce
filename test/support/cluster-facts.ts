// Describes a whole cluster as a set of facts, from the monitors' dumps, the raw RADOS objects and the file system's public calls. It uses
// no code of backups or migrations, so it has none of their blind spots.
import { hash } from 'node:crypto'
import { pb } from '../../proto/mod.ts'
import { fromUtf8 } from '../../src/base/mod.ts'
import type { FileSystem } from '../../src/cephfs/mod.ts'
import type { IoCtx, Rados } from '../../src/librados/mod.ts'

const DUMPS = [
  'osd dump',
  'osd crush dump',
  'fs dump',
  'config dump',
  'config-key dump',
  'auth ls',
  'health',
  'health webhook show',
  'backup-schedule dump',
]
/** Each cluster assigns these itself: IDs, epochs, dates of creation, daemons, its health, and the name of its current master key. */
const ASSIGNED = new Set(
  `epoch created modified btime create_time last_change crush_version pool_max pool snap_seq snap_epoch snap_mode snapid stamp removed_snaps
  removed_snaps_queue new_removed_snaps new_purged_snaps osds osd_xinfo id rule_id ruleset crush_rule item flags flags_num metadata_pool
  data_pools info up status checks next_id queued last_error summary count last_pg_merge_meta closed rgw/keys/`.split(/\s+/),
)
/** The autoscaler, the manager and scheduled jobs change these at any time. */
const CHANGING = /^(?:pg_\w+|next|retry|running|failure|problems|blocklist|mgr\/sepiola\/connection)$/
const NAMING_FIELDS = ['pool_name', 'entity', 'rule_name', 'name', 'code']
/** The values of these keys of an image contain IDs. */
const WITH_IDS = /^(?:name_|id_|snapshot_|snap_children_|snap_seq|object_prefix|parent|data_pool_id)/
const VIRTUAL_XATTRS = ['quota', 'dir.layout', 'file.layout', 'dir.subvolume', 'dir.pin', 'dir.pin.random', 'dir.pin.distributed']

const digest = (bytes: Uint8Array): string => hash('md5', bytes).slice(0, 12)

function* flattened(path: string, value: unknown): Generator<string> {
  if (Array.isArray(value)) {
    for (const item of value) yield* flattened(`${path}/${NAMING_FIELDS.map((field) => item?.[field]).find(Boolean) ?? ''}`, item)
  } else if (value instanceof Uint8Array) yield `${path} = ${digest(value)}`
  else if (typeof value === 'object' && value !== null) {
    for (const [key, inner] of Object.entries(value)) {
      if (key === 'flags_names') yield* flattened(`${path}/flag`, (inner as string).split(','))
      else if (!ASSIGNED.has(key) && !CHANGING.test(key)) yield* flattened(`${path}/${key}`, inner)
    }
  } else yield `${path} = ${value}`
}

async function* objectFacts(path: string, io: IoCtx, oid: string): AsyncGenerator<string> {
  const [data, xattrs, header] = await io.operateRead(oid, (op) => op.read().getXattrs().omapGetHeader())
  if (io.namespace === 'root') return yield* flattened(path, pb.RgwBucket.decode(data))
  // An image reads as zeros beyond the end of an object.
  const content = oid.startsWith('rbd_data.') ? data.subarray(0, data.findLastIndex(Boolean) + 1) : data
  yield `${path} = ${/^rbd_(?:id\.|object_map\.|info$)/.test(oid) ? '' : digest(content)} ${digest(header)}`
  for (const [name, value] of xattrs) if (!name.startsWith('lock.')) yield `${path} xattr ${name} = ${digest(value)}`
  const hasIds = (key: string): boolean => oid.endsWith('/buckets') || (oid.startsWith('rbd_') && WITH_IDS.test(key))
  for await (const [key, value] of io.omapEntries(oid))
    if (key !== 'lease') yield hasIds(key) ? `${path} omap ${key.replace(/_[0-9a-f]{16}$/, '')}` : `${path} omap ${key} = ${digest(value)}`
}

async function* poolFacts(rados: Rados, name: string, names: Map<string, string>): AsyncGenerator<string> {
  const pool = await rados.openPool(name)
  for (const snap of [{ id: 0, name: '' }, ...pool.snapList()]) {
    for await (const { oid, namespace, locatorKey = '' } of pool.withSnap(snap.id).list({ allNamespaces: true })) {
      // Files are described by their paths, and each cluster has its own indexes and garbage.
      if ((name.startsWith('cephfs.') && /^(?:[0-9a-f]+\.|mds)/.test(oid)) || oid.startsWith('.dir.') || oid === 'rbd_children') continue
      if (namespace === 'gc' || namespace === 'lc' || oid === '/changing/buckets') continue
      const io = pool.withNamespace(namespace).withLocatorKey(locatorKey).withSnap(snap.id)
      if (oid.startsWith('rbd_id.')) names.set(fromUtf8((await io.read(oid)).subarray(4)), oid)
      if (oid === 'rbd_trash') for await (const [key] of io.omapEntries(oid)) names.set(key.slice('id_'.length), 'trashed')
      if (namespace === 'root') names.set(pb.RgwBucket.decode(await io.read(oid)).id, oid)
      const path = `object ${name}@${snap.name}/${namespace}/${oid}`
      yield* objectFacts(path, io, oid)
      if (pool.snapList().length === 0 && !oid.startsWith('rbd_'))
        yield `${path} has ${(await io.listSnaps(oid)).clones.filter(({ snaps }) => snaps.length > 0 && !name.includes('rgw')).length} clones`
    }
  }
}

async function* fileFacts(fs: FileSystem, path: string): AsyncGenerator<string> {
  const at = path || '/'
  const stats = await fs.lstat(at, { bigint: true })
  const isInSnapshot = path.includes('/.snap/')
  yield `file ${at} = ${stats.mode} ${stats.uid} ${stats.gid}`
  if (!/\/\.snap\/[^/]+$/.test(path)) yield `file ${at} mtime ${stats.mtimeNs}`
  if (stats.isSymbolicLink()) return yield `file ${at} -> ${await fs.readlink(at)}`
  for (const name of [...(await fs.listxattr(at)), ...VIRTUAL_XATTRS.map((one) => `ceph.${one}`)]) {
    const value = await fs.getxattr(at, name).catch(() => undefined)
    if (value) yield `file ${at} xattr ${name} = ${Buffer.from(value).toString('latin1')}`
  }
  if (stats.isFile()) yield `file ${at} has ${isInSnapshot || stats.nlink} links, ${digest(await fs.readFile(at))}`
  if (!stats.isDirectory()) return
  const snapshots = isInSnapshot ? [] : (await fs.readdir(`${path}/.snap`)).filter((name) => !name.startsWith('_'))
  for (const name of [...(await fs.readdir(at)), ...snapshots.map((one) => `.snap/${one}`)]) yield* fileFacts(fs, `${path}/${name}`)
}

/** The IDs of images and buckets are replaced by their names. */
export async function factsOf(rados: Rados, fs: FileSystem): Promise<Set<string>> {
  await rados.waitForLatestOsdMap()
  const [facts, names] = [[] as string[], new Map<string, string>()]
  for (const prefix of DUMPS)
    facts.push(...flattened(prefix, JSON.parse(fromUtf8((await rados.monCommand({ prefix, format: 'json' })).out))))
  for (const { name } of rados.listPools()) facts.push(...(await Array.fromAsync(poolFacts(rados, name, names))))
  facts.push(...(await Array.fromAsync(fileFacts(fs, ''))))
  const named = (fact: string): string => [...names].reduce((text, [id, name]) => text.replaceAll(id, name), fact)
  return new Set(
    facts.map((fact) =>
      named(fact)
        .replace(/rbd_data\.\d+\./, 'rbd_data.')
        .replace(/(rbd_object_map\..*)\.[0-9a-f]{16}/, '$1'),
    ),
  )
}
