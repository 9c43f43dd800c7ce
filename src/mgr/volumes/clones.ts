// The life of a clone: pending, in progress, and then complete, failed or cancelled.
//
// The link in the clone index is created before the clone and removed after its last change of state. The index therefore lists every
// unfinished clone, and a link that leads to no such clone can be dropped. The link has the name of the clone's directory of files.
// Removing it cancels the clone, which therefore needs no free space.
import { SepiolaError, unless } from '../../base/mod.ts'
import { bytesText } from '../../mon/core/common/text.ts'
import { hasCode, NO_SPACE } from '../results.ts'
import { isUuid } from '../uuid.ts'
import { copyTree } from './copy-tree.ts'
import { createSubvolume } from './lifecycle.ts'
import { basePath, CLONE_INDEX, NO_GROUP, type SubvolumeName, subvolumeAt } from './paths.ts'
import { CLONED_SNAPSHOTS, snapshotFiles } from './snapshots.ts'
import { CLONE_FAILURE, incarnationOf, openGroup, SOURCE, type State, Subvolume } from './subvolume.ts'
import type { Volume } from './volume.ts'

const UNFINISHED_MAX = 1024

/** An entry of the clone index. */
export interface CloneLink {
  readonly id: string
  /** The base directory of the clone. */
  readonly target: string
}

/** Returns the links, oldest first. */
export async function cloneLinks(volume: Volume): Promise<CloneLink[]> {
  const links: (CloneLink & { atMs: number })[] = []
  for (const id of (await volume.names(CLONE_INDEX)).filter(isUuid)) {
    const stats = await volume.fs.lstat(`${CLONE_INDEX}/${id}`)
    if (stats.isSymbolicLink()) links.push({ id, target: await volume.fs.readlink(`${CLONE_INDEX}/${id}`), atMs: stats.ctimeMs })
  }
  return links.sort((a, b) => a.atMs - b.atMs)
}

/** Creates a pending clone. @param pool replaces the data pool and namespace of the source. */
export async function beginClone(source: Subvolume, snapshot: string, target: SubvolumeName, pool: string | undefined): Promise<void> {
  const { volume } = source
  const { mode, uid, gid, layout } = await volume.tree.inodeAt(await snapshotFiles(source, snapshot))
  await openGroup(volume, target.group)
  if ((await Subvolume.find(volume, target))?.isRetained === false) throw new SepiolaError('EEXIST', `subvolume '${target.name}' exists`)
  if ((await volume.names(CLONE_INDEX)).length >= UNFINISHED_MAX)
    throw new SepiolaError('EAGAIN', `there are already ${UNFINISHED_MAX} unfinished clones; try again later`)
  const id = volume.uuid()
  await volume.ensureDirectory(CLONE_INDEX, 0o700)
  await volume.fs.symlink(basePath(target), `${CLONE_INDEX}/${id}`)
  source.meta.set(CLONED_SNAPSHOTS, id, snapshot)
  await source.save()
  const inherited = layout?.objectSize ? { pool: volume.poolName(layout.pool), namespace: layout.namespace } : {}
  const settings = { mode: mode & 0o7777, uid, gid, ...(pool === undefined ? inherited : { pool }) }
  const origin = { volume: volume.name, ...(source.group !== NO_GROUP && { group: source.group }), subvolume: source.name, snapshot }
  try {
    await createSubvolume(volume, target, settings, { id, source: origin })
  } catch (error) {
    await dropLink(volume, id, source)
    throw error
  }
}

async function dropLink(volume: Volume, id: string, sourceName: SubvolumeName | undefined): Promise<void> {
  const source = await findAt(volume, sourceName && basePath(sourceName))
  // An entry without its link does not count, so it may remain.
  if (source?.meta.delete(CLONED_SNAPSHOTS, id)) await unless(source.save(), ...NO_SPACE)
  await unless(volume.fs.unlink(`${CLONE_INDEX}/${id}`), 'ENOENT')
}

/** Returns undefined unless the path is that of an intact subvolume. */
async function findAt(volume: Volume, base: string | undefined): Promise<Subvolume | undefined> {
  const name = subvolumeAt(base ?? '')
  return name && unless(Subvolume.find(volume, name), 'EINVAL')
}

function setState(clone: Subvolume, state: State, error?: unknown): Promise<void> {
  clone.noteState(state, error)
  return clone.save()
}

/** The caller stops the copy, if there is one. */
export async function cancelClone(clone: Subvolume): Promise<void> {
  if (!clone.isCloning) throw new SepiolaError('EINVAL', 'cannot cancel -- clone finished (check clone status)')
  clone.noteCancellation()
  await unless(clone.save(), ...NO_SPACE)
  await dropLink(clone.volume, incarnationOf(clone.meta), clone.source)
}

async function sourceFiles({ volume, source }: Subvolume): Promise<string> {
  const found = source && (await findAt(volume, basePath(source)))
  if (!source || !found) throw new SepiolaError('ENOENT', 'the source of the clone does not exist')
  return snapshotFiles(found, source.snapshot)
}

/**
 * Copies the files of a clone and records the outcome. Call it without the volume's lock.
 * @throws an error that does not fail the clone, such as the end of the connection. The clone can then be resumed.
 */
export async function runClone(volume: Volume, { id, target }: CloneLink, cancelled: AbortSignal): Promise<void> {
  const started = await volume.locked(async () => {
    const clone = await findAt(volume, target)
    if (!clone?.isCloning || incarnationOf(clone.meta) !== id) return void (await dropLink(volume, id, clone?.source))
    if (clone.state === 'pending') await setState(clone, 'in-progress')
    return clone
  })
  if (!started) return
  let failure: unknown
  try {
    await copyTree(volume, await volume.locked(() => sourceFiles(started)), started.path, cancelled)
    await volume.sync()
  } catch (error) {
    if (hasCode(error, 'ESHUTDOWN', 'ETIMEDOUT', 'EAGAIN')) throw error
    failure = error
  }
  await volume.locked(async () => {
    const clone = await findAt(volume, target)
    // After a cancellation, the name may already belong to another clone, which has its own link.
    if (clone?.isCloning && clone.path === started.path) await setState(clone, failure === undefined ? 'complete' : 'failed', failure)
    await dropLink(volume, id, started.source)
  })
}

async function progressOf(clone: Subvolume): Promise<object | undefined> {
  const { volume, path } = clone
  const from = await unless(sourceFiles(clone), 'ENOENT')
  const total = from && (await volume.tree.inodeAt(from)).rstat
  if (!total) return undefined
  const [bytes, files] = [Number(await volume.xattr(path, 'ceph.dir.rbytes')), Number(await volume.xattr(path, 'ceph.dir.rfiles'))]
  return {
    'percentage cloned': `${total.rbytes > 0 ? Number(Math.min(100, (100 * bytes) / total.rbytes).toFixed(3)) : 0}%`,
    'amount cloned': `${bytesText(bytes)}/${bytesText(total.rbytes)}`.replace(/ |iB|B/g, ''),
    'files cloned': `${files}/${total.rfiles}`,
  }
}

export async function cloneStatus(clone: Subvolume): Promise<object> {
  const { state, meta } = clone
  const failure = meta.entries(CLONE_FAILURE)
  return {
    state,
    ...(state !== 'complete' && { source: Object.fromEntries(meta.entries(SOURCE)) }),
    ...(failure.length > 0 && { failure: Object.fromEntries(failure) }),
    ...(state === 'in-progress' && { progress_report: await progressOf(clone) }),
  }
}
