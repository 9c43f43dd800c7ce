// Backs up file systems. The current state of each is read at a temporary snapshot of its root. The snapshots of its directories follow.
import { SepiolaError } from '../../base/mod.ts'
import { currentFsMap } from '../../cephfs/mod.ts'
import { type Inode, type SnapshotTree, snapshotTree } from '../../cephfs/node/snapshot-tree.ts'
import type { MdsMap } from '../../maps/mod.ts'
import { absent, hasCode } from '../errors.ts'
import { jsonRecord } from '../records.ts'
import { replacingSnapshot } from '../replace-snapshot.ts'
import { type CaptureContext, isBackupSnapshot, RESTORE_PREFIX, type SectionWriter } from '../section.ts'
import { captureDataPools } from './data-pools.ts'
import { keepSnapshot } from './earlier.ts'
import { unfoundMetadata, withFileSystem } from './mount.ts'
import { captureSettings } from './settings.ts'
import { LatestStates, nameOf } from './states.ts'
import { layoutText, TreeCapture, type TreeSource } from './tree-capture.ts'
import { FILES_PREFIX, SNAPSHOT_KEY, SNAPSHOTS_PREFIX, type SnapshotRecord } from './types.ts'

const DEFAULT_STRIPING = { stripeUnit: 4 << 20, stripeCount: 1, objectSize: 4 << 20 }

interface FoundSnapshot {
  /** The directory's inode number. */
  readonly ino: number
  readonly snapshot: Omit<SnapshotRecord, 'isWhole'>
}

/** @returns false if the snapshot has been removed or renamed meanwhile. */
async function captureSnapshot(context: CaptureContext, source: TreeSource, writer: SectionWriter, found: FoundSnapshot): Promise<boolean> {
  const { tree } = source
  const { snapshot } = found
  const { path, name, snapid, inherited } = snapshot
  const exists = async () => (await tree.snapshotsOf(found, path)).some((one) => one.snapid === snapid && one.name === name)
  const capture = new TreeCapture(context, { ...source, snapshot }, writer)
  if (!(await keepSnapshot(writer, snapshot))) {
    try {
      await capture.add(path, [{ name: '', inode: await tree.inodeIn(found, name, path) }], inherited)
    } catch (error) {
      if (!hasCode(error, 'ENOENT', 'ESTALE') || (await exists())) throw error
    }
    // The objects of a removed snapshot read as absent.
    if (!(await exists())) return false
  }
  await writer.add(jsonRecord(SNAPSHOT_KEY, { ...snapshot, isWhole: capture.isWhole } satisfies SnapshotRecord))
  return true
}

async function captureStates(context: CaptureContext, { name, dataPools, metadataPool }: MdsMap, tree: SnapshotTree, root: Inode) {
  const { rados } = context
  const source = { tree, metadata: await rados.openPool(metadataPool), stored: new LatestStates() }
  const snapshots: FoundSnapshot[] = []
  const onDirectory = async (path: string, inode: Inode, inherited: string): Promise<void> => {
    const unreadable = (error: unknown): [] => {
      if (!hasCode(error, 'EIO')) throw error
      context.unreadable({ name: nameOf(undefined, `${path}/.snap`), reason: error.message, copy: 'none' })
      return []
    }
    for (const snapshot of await tree.snapshotsOf(inode, path || '/').catch(unreadable))
      if (snapshot.snapid < root.snapid && !isBackupSnapshot(snapshot.name) && !snapshot.name.startsWith(`.${RESTORE_PREFIX}`))
        snapshots.push({ ino: inode.ino, snapshot: { ...snapshot, path, inherited } })
  }
  const layout = layoutText(rados, { ...DEFAULT_STRIPING, pool: dataPools[0] as number, namespace: '' })
  await context.section(FILES_PREFIX + name, (writer) =>
    new TreeCapture(context, { ...source, onDirectory }, writer).add('', [{ name: '', inode: root }], layout),
  )
  source.stored.add({ section: context.written(FILES_PREFIX + name), top: '' })
  // The newest comes first, so that each snapshot is compared with the state that resembles it most.
  for (const found of snapshots.sort((a, b) => b.snapshot.snapid - a.snapshot.snapid)) {
    const { snapshot } = found
    const section = `${SNAPSHOTS_PREFIX}${name}/${snapshot.snapid}`
    let isStored = false
    await context.section(section, async (writer) => {
      isStored = await captureSnapshot(context, source, writer, found)
    })
    if (isStored) source.stored.add({ section: context.written(section), top: snapshot.path })
    else context.note(`snapshot ${nameOf(snapshot, snapshot.path)} was removed or renamed during the backup, and is not in it`)
  }
}

export async function captureFiles(context: CaptureContext): Promise<void> {
  const { rados, signal } = context
  const root = `/.snap/${context.snapshotName}`
  for (const map of (await currentFsMap(rados)).filesystems) {
    // The walk avoids an unfound directory by itself.
    const unfound = await unfoundMetadata(rados, map, signal, 'journal')
    if (unfound) throw new SepiolaError('EIO', `cannot back up the files: ${unfound}`)
    await captureDataPools(context, map.name, map.dataPools.slice(1))
    await captureSettings(context, map)
    await withFileSystem(rados, map.name, signal, async (fs) => {
      const tree = snapshotTree(fs)
      if (!(await tree.listsSettings()))
        context.note(`the settings of directories and the metadata of snapshots in ${map.name} are not in the backup; upgrade its MDS`)
      await replacingSnapshot(() => absent(fs.rmdir(root)).then(() => fs.mkdir(root)))
      try {
        await captureStates(context, map, tree, await tree.inodeAt(root))
      } finally {
        // The objects of a removed snapshot read as absent, so the backup must fail if the snapshot has disappeared.
        await fs.rmdir(root)
      }
    })
  }
}
