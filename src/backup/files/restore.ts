// Restores file systems and directories. A tree is built in a hidden directory beside its destination, and is moved when complete.
import { hash } from 'node:crypto'
import { posix } from 'node:path'
import { errorCodeOf, forEachLimit, SepiolaError } from '../../base/mod.ts'
import { currentFsMap, type FileSystem } from '../../cephfs/mod.ts'
import { absent } from '../errors.ts'
import { RESTORE_PREFIX, type RestoreContext, type RestoreStep, type SectionReader } from '../section.ts'
import { withDataPools } from './data-pools.ts'
import { withFileSystem } from './mount.ts'
import { entriesOf, TreeWriter } from './tree-writer.ts'
import { FILES_PREFIX, keyOf } from './types.ts'

/** A path in a file system. The root is ''. */
interface Place {
  readonly fs: string
  readonly path: string
}

/** Parses [FS:]/PATH. */
function parsePlace(text: string, defaultFs: string): Place {
  const [, fs = defaultFs, path] = /^(?:([\w.-]+):)?(\/.*)$/s.exec(text) ?? []
  if (path === undefined) throw new SepiolaError('EINVAL', `invalid directory '${text}': expected /PATH or FILE-SYSTEM:/PATH`)
  return { fs, path: posix.resolve(path).replace(/^\/$/, '') }
}

const exists = async (fs: FileSystem, path: string): Promise<boolean> => (await absent(fs.lstat(path))) !== undefined

/** Returns the names in a directory of the backup. */
async function namesIn(section: SectionReader, path: string): Promise<string[]> {
  const names: string[] = []
  for await (const entry of entriesOf(section, path)) if (entry.path.lastIndexOf('/') === 0) names.push(entry.path.slice(1))
  return names
}

function stepFor(context: RestoreContext, section: SectionReader, from: string, to: Place): RestoreStep {
  const { rados, signal } = context
  const name = `directory ${to.fs}:${to.path || '/'}`
  const parent = to.path.slice(0, to.path.lastIndexOf('/') + 1) || '/'
  const hidden = `.${RESTORE_PREFIX}${context.backupId}`
  /** It differs between the restores into one directory, so that none takes the tree of another. */
  const scope = hash('sha256', JSON.stringify([section.name, from, to.path]), 'hex').slice(0, 16)
  const complete = `${parent}${hidden}.${scope}.complete`
  /** Each attempt has its own directory, because the MDS may still run the queued requests of a killed attempt. */
  const building = `${parent}${hidden}-${rados.instanceId}`
  const removeAttempts = async (fs: FileSystem): Promise<void> => {
    const attempts = ((await absent(fs.readdir(parent))) ?? []).filter((entry) => entry.startsWith(`${hidden}-`))
    for (const [n, entry] of attempts.entries()) {
      // The rename comes first, or a queued request could mark a half-removed tree as complete.
      await absent(fs.rename(parent + entry, `${building}-${n}`))
      await fs.rm(`${building}-${n}`, { recursive: true, force: true, maxRetries: 3 })
    }
  }
  const hasFileSystem = async (): Promise<boolean> => (await currentFsMap(rados)).fsByName(to.fs) !== undefined
  /** The root always exists, so its entries are restored one by one. */
  const isTaken = async (fs: FileSystem): Promise<boolean> => {
    if (to.path !== '') return exists(fs, to.path)
    const present = new Set(await fs.readdir('/'))
    return present.size > 0 && (await namesIn(section, from)).some((entry) => present.has(entry))
  }
  const move = async (fs: FileSystem, source: string, destination: string): Promise<void> => {
    // A queued request of a killed attempt can make the same move at any time.
    if (!(await exists(fs, destination))) await absent(fs.rename(source, destination))
    if (await exists(fs, source))
      throw new SepiolaError('EEXIST', `${destination} was created during the restore; move it away, and run the restore again`)
  }

  async function restore(fs: FileSystem, isResumed: boolean): Promise<void> {
    const writer = new TreeWriter(context, fs)
    await removeAttempts(fs)
    if (!(await exists(fs, complete))) {
      if (isResumed && (await isTaken(fs))) return context.note(`${name} exists already, and was left as it is`)
      await fs.mkdir(parent, { recursive: true, mode: 0o755 })
      await fs.mkdir(building, { mode: 0o700 })
      await writer.write(section, from, `${building}/tree`, to.path === '')
      await fs.rename(building, complete)
    }
    const tree = `${complete}/tree`
    if (to.path === '') {
      await forEachLimit((await absent(fs.readdir(tree))) ?? [], 16, (entry) => move(fs, `${tree}/${entry}`, `/${entry}`))
      await absent(fs.rmdir(tree))
    } else if (await exists(fs, tree)) await move(fs, tree, to.path)
    await removeAttempts(fs)
    // The first call survives a kill after the removal. The second corrects the time that the removal has changed.
    if (to.path === '') await writer.setRoot(section, from)
    await absent(fs.rmdir(complete))
    if (to.path === '') await writer.setRoot(section, from)
    const directory = await fs.open(parent)
    await directory.sync().finally(directory.close)
  }

  return {
    name,
    conflicts: async () => (await hasFileSystem()) && withFileSystem(rados, to.fs, signal, isTaken),
    async run(isResumed) {
      if (!(await hasFileSystem())) {
        const { rc, outs } = await rados.monCommand({ prefix: 'fs volume create', name: to.fs })
        if (rc < 0) throw new SepiolaError(errorCodeOf(rc), `cannot create file system ${to.fs}: ${outs}`)
      }
      const restoreFiles = () => withFileSystem(rados, to.fs, signal, (fs) => restore(fs, isResumed))
      await (context.selection ? restoreFiles() : withDataPools(context, to.fs, restoreFiles))
    },
  }
}

export async function planFiles(context: RestoreContext): Promise<RestoreStep[]> {
  const { selection } = context
  if (selection && selection.type !== 'directory') return []
  const sections = new Map(context.sections(FILES_PREFIX).map((section) => [section.name.slice(FILES_PREFIX.length), section]))
  const { filesystems, daemons } = await currentFsMap(context.rados)
  const parts: { section: SectionReader; from: string; to: Place }[] = []
  if (selection) {
    const from = parsePlace(selection.name, sections.keys().next().value ?? '')
    const section = sections.get(from.fs)
    const to = parsePlace(selection.as ?? selection.name, from.fs)
    if (section && (await section.get(keyOf(from.path)))) parts.push({ section, from: from.path, to })
  } else {
    for (const [fs, section] of sections) {
      // An empty file system is not worth a metadata server.
      if (!(await section.records(keyOf('/')).next()).done) parts.push({ section, from: '', to: { fs, path: '' } })
    }
  }
  const needed = new Set([...filesystems.map(({ name }) => name), ...parts.map(({ to }) => to.fs)]).size
  if (parts.length > 0 && daemons.length < needed)
    throw new SepiolaError(
      'ENOENT',
      `nothing was restored, because the files need ${needed} running metadata servers and the cluster has ${daemons.length}; add one with 'sepiola cluster add-mds'`,
    )
  return parts.map(({ section, from, to }) => stepFor(context, section, from, to))
}
