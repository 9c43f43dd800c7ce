// Backs up file systems. Each is read at a temporary snapshot of its root. File data is read directly from RADOS.
import { compareUtf8, mapAhead, range } from '../../base/mod.ts'
import { constants, currentFsMap } from '../../cephfs/mod.ts'
import { type Inode, objectName, type SnapshotTree, snapshotTree } from '../../cephfs/node/snapshot-tree.ts'
import { objectBytes, objectCount } from '../../librados/mod.ts'
import { absent } from '../errors.ts'
import { captureObject } from '../object-data.ts'
import { jsonRecord, numberKey, objectIn, objectRecord } from '../records.ts'
import { type BackupRecord, type CaptureContext, RESTORE_PREFIX, type SectionWriter, SNAPSHOT_PREFIX } from '../section.ts'
import { captureDataPools } from './data-pools.ts'
import { withFileSystem } from './mount.ts'
import { type EntryRecord, FILES_PREFIX, keyOf, OBJECT_MARK } from './types.ts'

const OBJECTS_AHEAD = 12
const DEFAULT_STRIPING = { stripeUnit: 4 << 20, stripeCount: 1, objectSize: 4 << 20 }

type Layout = NonNullable<Inode['layout']>
/** A record that can be produced concurrently with its neighbours, or a directory to descend into. */
type Task = () => Promise<BackupRecord | { path: string; inode: Inode; inherited: string } | undefined>

class TreeCapture {
  readonly #context: CaptureContext
  readonly #tree: SnapshotTree
  readonly #writer: SectionWriter

  constructor(context: CaptureContext, tree: SnapshotTree, writer: SectionWriter) {
    this.#context = context
    this.#tree = tree
    this.#writer = writer
  }

  /** Adds the entries of a directory. @param inherited the layout that new files in the directory receive. */
  async add(directory: string, entries: readonly { name: string; inode: Inode }[], inherited: string): Promise<void> {
    for await (const result of mapAhead(this.#tasks(directory, entries, inherited), OBJECTS_AHEAD, (task) => task())) {
      if (result && 'key' in result) await this.#writer.add(result)
      else if (result) {
        const { path, inode } = result
        const [all, snapshots] = await Promise.all([this.#tree.entriesOf(inode, path || '/'), this.#tree.snapshotsOf(inode)])
        if (snapshots.some((name) => !name.includes(SNAPSHOT_PREFIX)))
          this.#context.note('the snapshots of directories are not in the backup')
        const wanted = all.filter(({ name }) => !name.startsWith(`.${RESTORE_PREFIX}`)).sort((a, b) => compareUtf8(a.name, b.name))
        if (wanted.length < all.length) this.#context.note(`the unfinished restore in directory ${path || '/'} is not in the backup`)
        await this.add(`${path}/`, wanted, result.inherited)
      }
    }
  }

  layoutText({ stripeUnit, stripeCount, objectSize, pool, namespace }: Layout): string {
    const name = this.#context.rados.osdMap.pools.get(pool)?.name
    return `stripe_unit=${stripeUnit} stripe_count=${stripeCount} object_size=${objectSize} pool=${name}${namespace && ` pool_namespace=${namespace}`}`
  }

  *#tasks(directory: string, entries: readonly { name: string; inode: Inode }[], inherited: string): Generator<Task> {
    for (const { name, inode } of entries) {
      const path = directory + name
      const { mode, uid, gid, mtime, size, quotaMaxBytes, quotaMaxFiles } = inode
      const layout = inode.layout?.objectSize ? inode.layout : undefined
      const layoutText = layout ? this.layoutText(layout) : inherited
      const xattrs = Array.from(inode.xattrs, ([key, value]) => [key, Buffer.from(value).toString('base64')] as const)
      const entry = (more: Partial<EntryRecord>): Task => {
        const common = { mode, uid, gid, mtimeMs: mtime.sec * 1000 + mtime.nsec / 1e6, ...(xattrs.length > 0 && { xattrs }) }
        return async () => jsonRecord(keyOf(path), { ...common, ...(layoutText !== inherited && { layout: layoutText }), ...more })
      }
      const linked = inode.nlink > 1 ? inode.ino : undefined
      const type = mode & constants.S_IFMT
      if (type === constants.S_IFDIR) {
        yield entry({ quota: quotaMaxBytes + quotaMaxFiles > 0 ? `max_bytes=${quotaMaxBytes} max_files=${quotaMaxFiles}` : undefined })
        yield async () => ({ path, inode, inherited: layoutText })
      } else if (type === constants.S_IFLNK) yield entry({ target: inode.symlink, inode: linked, layout: undefined })
      else if (type === constants.S_IFREG && layout) {
        const { stripeUnit, stripeCount, objectSize } = layout
        yield entry({ size, inode: linked, striping: { stripeUnit, stripeCount, objectSize } })
        for (const n of range(0, objectCount(layout, size))) yield () => this.#object(path, inode, layout, n)
      } else this.#context.note('device files, sockets and pipes are not in the backup')
    }
  }

  async #object(path: string, { ino, snapid, size }: Inode, layout: Layout, n: number): Promise<BackupRecord | undefined> {
    const context = this.#context
    const io = (await context.rados.openPool(layout.pool, { namespace: layout.namespace })).withSnap(snapid)
    const [oid, key] = [objectName(ino, n), Buffer.concat([keyOf(path), OBJECT_MARK, numberKey(n)])]
    const [stat, previous] = await Promise.all([absent(io.stat(oid, { signal: context.signal })), this.#writer.previous(key)])
    if (!stat) return undefined
    const used = { ...stat, size: Math.min(stat.size, objectBytes(layout, n, size)) }
    return objectRecord(key, await captureObject(context, io, oid, used, previous && objectIn(previous)))
  }
}

export async function captureFiles(context: CaptureContext): Promise<void> {
  const { rados, signal } = context
  const root = `/.snap/${context.snapshotName}`
  for (const { name, dataPools } of (await currentFsMap(rados)).filesystems) {
    await captureDataPools(context, name, dataPools.slice(1))
    await withFileSystem(rados, name, signal, async (fs) => {
      await absent(fs.rmdir(root))
      await fs.mkdir(root)
      try {
        await context.section(`${FILES_PREFIX}${name}`, async (writer) => {
          const tree = snapshotTree(fs)
          const capture = new TreeCapture(context, tree, writer)
          const inherited = capture.layoutText({ ...DEFAULT_STRIPING, pool: dataPools[0] as number, namespace: '' })
          await capture.add('', [{ name: '', inode: await tree.inodeAt(root) }], inherited)
        })
      } finally {
        // The objects of a removed snapshot read as absent, so the backup must fail if the snapshot has disappeared.
        await fs.rmdir(root)
      }
    })
  }
}
