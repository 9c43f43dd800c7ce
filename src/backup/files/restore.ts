// Restores file systems, directories and files. A tree is built in a hidden directory beside its destination, and is moved when complete.
import { hash } from 'node:crypto'
import { execute, type Refusal } from '../../base/commands/ask.ts'
import { forEachLimit, SepiolaError } from '../../base/mod.ts'
import { currentFsMap, type FileSystem } from '../../cephfs/mod.ts'
import { absent, isDamage, unlessDamaged } from '../errors.ts'
import { RESTORE_PREFIX, type RestoreContext, type RestoreStep } from '../section.ts'
import { withDataPools } from './data-pools.ts'
import { withFileSystem } from './mount.ts'
import { RootWriter } from './root.ts'
import { differingFsSettings, savedSettings, withFsSettings } from './settings.ts'
import {
  entriesOf,
  isWithin,
  type Place,
  parentOf,
  parsePlace,
  recordAt,
  type SnapshotState,
  type State,
  selectedPlaces,
  snapshotsIn,
  stateAt,
} from './states.ts'
import { TreeWriter } from './tree-writer.ts'
import { isDirectory, keyOf } from './types.ts'

interface Part {
  readonly state: State
  /** The snapshots of the state's directories, oldest first. */
  readonly snapshots: readonly SnapshotState[]
  readonly to: Place
  readonly isFileAlone: boolean
}

const exists = async (fs: FileSystem, path: string): Promise<boolean> => (await absent(fs.lstat(path))) !== undefined

/** Returns the names in the top directory of a state. */
async function namesIn(state: State): Promise<string[]> {
  const names = new Set<string>()
  for await (const { path } of entriesOf(state))
    if (path !== state.top) names.add(path.slice(state.top.length + 1).split('/', 1)[0] as string)
  return [...names]
}

/** A directory that has snapshots cannot be removed. */
async function removeSnapshots(fs: FileSystem, path: string): Promise<void> {
  for (const name of await fs.readdir(`${path}/.snap`)) await absent(fs.rmdir(`${path}/.snap/${name}`))
  for (const entry of await fs.readdir(path, { withFileTypes: true }))
    if (entry.isDirectory()) await absent(removeSnapshots(fs, `${path}/${entry.name}`))
}

async function withSavedSettings(context: RestoreContext, fs: string, restoreFiles: () => Promise<void>): Promise<void> {
  const onRefusal = (name: string, reason: string): void => context.note(`${name} of file system ${fs} is not restored: ${reason}`)
  await withFsSettings(context, { fs, wanted: await savedSettings(context, fs), onRefusal }, restoreFiles)
}

function stepFor(context: RestoreContext, { state, snapshots, to, isFileAlone }: Part): RestoreStep {
  const { rados, signal } = context
  const name = `${isFileAlone ? 'file' : 'directory'} ${to.fs}:${to.path || '/'}`
  let isLost = false
  const parent = `${parentOf(to.path)}/`
  const hidden = `.${RESTORE_PREFIX}${context.backupId}`
  /** It differs between the restores into one directory, so that none takes the tree of another. */
  const scope = hash('sha256', JSON.stringify([state.section.name, state.top, to.path]), 'hex').slice(0, 16)
  const complete = `${parent}${hidden}.${scope}.complete`
  /** Each attempt has its own directory, because the MDS may still run the queued requests of a killed attempt. */
  const building = `${parent}${hidden}-${rados.instanceId}`
  const removeAttempts = async (fs: FileSystem): Promise<void> => {
    const attempts = ((await absent(fs.readdir(parent))) ?? []).filter((entry) => entry.startsWith(`${hidden}-`))
    for (const [n, entry] of attempts.entries()) {
      // The rename comes first, or a queued request could mark a half-removed tree as complete.
      await absent(fs.rename(parent + entry, `${building}-${n}`))
      if (snapshots.length > 0) await absent(removeSnapshots(fs, `${building}-${n}`))
      await fs.rm(`${building}-${n}`, { recursive: true, force: true, maxRetries: 3 })
    }
  }
  const hasRootSnapshots = to.path === '' && snapshots.some(({ top }) => top === state.top)
  const hasFileSystem = async (): Promise<boolean> => (await currentFsMap(rados)).fsByName(to.fs) !== undefined
  /** The root always exists, so its entries are restored one by one. */
  const isTaken = async (fs: FileSystem): Promise<boolean> => {
    if (to.path !== '') return exists(fs, to.path)
    const present = new Set(await fs.readdir('/'))
    return present.size > 0 && (await namesIn(state)).some((entry) => present.has(entry))
  }
  const move = async (fs: FileSystem, source: string, destination: string): Promise<void> => {
    // A queued request of a killed attempt can make the same move at any time.
    if (!(await exists(fs, destination))) await absent(fs.rename(source, destination))
    if (await exists(fs, source))
      throw new SepiolaError('EEXIST', `${destination} was created during the restore; move it away, and run the restore again`)
  }

  async function restore(fs: FileSystem, isResumed: boolean): Promise<void> {
    const root = to.path === '' ? new RootWriter(context, fs, hidden) : undefined
    const setRoot = () => root?.setAttributes(state, hasRootSnapshots && !hasOtherEntries)
    await root?.undoVisit(`${building}-visit`)
    await removeAttempts(fs)
    const hasOtherEntries = hasRootSnapshots && (await fs.readdir('/')).some((entry) => !entry.startsWith(hidden))
    if (!(await exists(fs, complete))) {
      if (isResumed && (await isTaken(fs))) return context.note(`${name} exists already, and was left as it is`)
      await fs.mkdir(parent, { recursive: true, mode: 0o755 })
      await fs.mkdir(building, { mode: 0o700 })
      const snapshotRoot = root && ((snapshot: SnapshotState) => root.takeSnapshot(snapshot, building))
      await new TreeWriter(context, fs, state, { building, snapshotRoot }).write(snapshots)
      await fs.rename(building, complete)
    }
    const tree = `${complete}/tree`
    if (to.path === '') {
      await forEachLimit((await absent(fs.readdir(tree))) ?? [], 16, (entry) => move(fs, `${tree}/${entry}`, `/${entry}`))
      await absent(fs.rmdir(tree))
    } else if (await exists(fs, tree)) await move(fs, tree, to.path)
    else isLost = !(await exists(fs, to.path))
    await removeAttempts(fs)
    // The first call survives a kill after the removal. The second corrects the time that the removal has changed.
    await setRoot()
    await absent(fs.rmdir(complete))
    await setRoot()
    const directory = await fs.open(parent)
    await directory.sync().finally(directory.close)
  }

  return {
    name,
    isLost: () => isLost,
    conflicts: async () => (await hasFileSystem()) && withFileSystem(rados, to.fs, signal, isTaken),
    async run(isResumed) {
      if (!(await hasFileSystem())) {
        const explain = ({ code, outs }: Refusal): Error => new SepiolaError(code, `cannot create file system ${to.fs}: ${outs}`)
        await execute(rados, { prefix: 'fs volume create', name: to.fs }, { explain })
      }
      const restoreFiles = () => withFileSystem(rados, to.fs, signal, (fs) => restore(fs, isResumed))
      await (context.selection ? restoreFiles() : withDataPools(context, to.fs, () => withSavedSettings(context, to.fs, restoreFiles)))
    },
  }
}

/** An empty file system is not worth a metadata server. If the cluster has it anyway, it receives its settings. */
async function stepsForEmpty(context: RestoreContext, fs: string): Promise<RestoreStep[]> {
  const map = (await currentFsMap(context.rados)).fsByName(fs)
  if (!map) context.note(`file system ${fs} is empty, so it is not created`)
  if (!map || Object.keys(differingFsSettings(await savedSettings(context, fs), map)).length === 0) return []
  return [
    { name: `settings of file system ${fs}`, conflicts: async () => false, run: () => withSavedSettings(context, fs, async () => {}) },
  ]
}

/** Damaged records count as content, so that the restore reports them. */
async function hasContent(context: RestoreContext, { state: { section, top }, snapshots, to }: Part): Promise<boolean> {
  try {
    if (!context.selection) return snapshots.length > 0 || !(await section.records(keyOf('/')).next()).done
    const record = await recordAt(section, top)
    if (record && to.path === '' && !isDirectory(record))
      throw new SepiolaError('ENOTDIR', `${top} is not a directory, so it cannot be restored as /`)
    return record !== undefined
  } catch (error) {
    if (!isDamage(error)) throw error
    return true
  }
}

export async function planFiles(context: RestoreContext): Promise<RestoreStep[]> {
  const { selection } = context
  const parts: Part[] = []
  const steps: RestoreStep[] = []
  for (const from of selectedPlaces(context)) {
    const state = await stateAt(context, from)
    if (!state) continue
    const to = selection?.as === undefined ? from : parsePlace(selection.as, from.fs)
    if (`${to.path}/`.includes('/.snap/'))
      throw new SepiolaError('EINVAL', `cannot restore to ${to.path}, because a snapshot is read-only; choose another path with --as`)
    // Damage is reported when the entries are read.
    const record = await unlessDamaged(recordAt(state.section, state.top))
    const isFileAlone = record !== undefined && !isDirectory(record)
    const all = state.snapshot || isFileAlone ? [] : await snapshotsIn(context, from.fs)
    const part = { state, snapshots: all.filter(({ top }) => isWithin(top, state.top)), to, isFileAlone }
    if (await hasContent(context, part)) parts.push(part)
    else if (!selection) steps.push(...(await stepsForEmpty(context, from.fs)))
  }
  if (parts.length === 0) return steps
  const { filesystems, daemons } = await currentFsMap(context.rados)
  const needed = new Set([...filesystems.map(({ name }) => name), ...parts.map(({ to }) => to.fs)]).size
  if (daemons.length < needed)
    throw new SepiolaError(
      'ENOENT',
      `nothing was restored, because the files need ${needed} running metadata servers and the cluster has ${daemons.length}; add one with 'sepiola cluster add-mds'`,
    )
  return [...parts.map((part) => stepFor(context, part)), ...steps]
}
