// Checks that this user can use the folder, that its files have one owner, and that other users cannot read its keys.
import { existsSync, statSync } from 'node:fs'
import { dirname } from 'node:path'
import { daemonContents, directoryContents } from '../../../datadir/contents.ts'
import { type ClusterLayout, daemonsOf, paths } from '../../../datadir/layout.ts'
import { assertPermitted, assertReadable } from '../../../datadir/permissions.ts'
import { isOfServer } from '../../../datadir/server-folder.ts'
import { commandWord, type FolderContents, surveyFolder } from '../../../env/node/mod.ts'
import { isOpenToAll } from '../../../env/node/modes.ts'
import { error, explained, type Finding, ok, orElse, warning } from '../finding.ts'
import { type Folder, nearestExisting } from '../subject.ts'

type Part = readonly [folder: string, contents: FolderContents]
const NOTHING: FolderContents = { files: { test: () => false } }

const partsOf = (dir: string, layout: ClusterLayout): Part[] => [
  [dir, directoryContents],
  ...daemonsOf(layout).map(({ name, kind }): Part => [paths.data(dir, name), daemonContents[kind]]),
]

export const accessDenied = (thrown: unknown): Finding =>
  error('ACCESS_DENIED', ...explained(thrown, 'Run the command as the user who runs Sepiola.'))

function obstacleIn(parts: readonly Part[], own: string): Finding | undefined {
  try {
    // At each start, a server lists its folder for buckets to create.
    if (isOfServer(own) && existsSync(own)) assertReadable(dirname(own), NOTHING, own)
    for (const [folder, contents] of parts) assertPermitted(folder, contents, own)
    return undefined
  } catch (thrown) {
    return accessDenied(thrown)
  }
}

/** Root can use every file, so its access proves nothing about the user who runs the daemons. */
function ofOwners(dir: string, parts: readonly Part[]): Finding[] {
  const all = parts.flatMap(([folder, contents]) => {
    const { files, folders } = surveyFolder(folder, contents)
    return [...(folder === dir ? [] : [folder]), ...folders, ...files]
  })
  const owned = all.flatMap((path) => [statSync(path, { throwIfNoEntry: false })].flatMap((found) => (found ? { path, ...found } : [])))
  const user = owned.find(({ uid }) => uid !== 0)
  const other = user && owned.find(({ uid }) => uid !== user.uid)
  if (!other) return []
  const cause = `${other.path} is owned by user ${other.uid}, but ${user.path} by user ${user.uid}.`
  return [warning('MIXED_OWNERS', cause, `Give all files to the user who runs Sepiola, as with: chown -RL ${user.uid} ${commandWord(dir)}`)]
}

function ofKeys(dir: string): Finding[] {
  const open = [paths.layout, paths.keyring, paths.cephKeyring, paths.machineKeyring, paths.dashboard]
    .map((of) => of(dir))
    .filter(isOpenToAll)
  if (open.length === 0 || !isOpenToAll(dir)) return []
  const remedy = `Replace the keys if others may have read them, and run: chmod o= ${open.map((path) => commandWord(path)).join(' ')}`
  return [warning('KEYS_EXPOSED', `The modes of ${dir} let every user read its keys.`, remedy)]
}

export function checkPermissions({ dir, cluster }: Folder): Finding[] {
  if (!cluster) {
    // Below the nearest folder there is nothing of Sepiola's, so the remedy must not change that folder's tree.
    const obstacle = obstacleIn([[nearestExisting(dir), NOTHING]], dir)
    return [obstacle ?? ok('PERMITTED', `This user can ${existsSync(dir) ? 'write to' : 'create'} ${dir}.`)]
  }
  const parts = partsOf(dir, cluster.layout)
  const obstacle = obstacleIn(parts, dir)
  if (obstacle) return [obstacle]
  return orElse([...ofOwners(dir, parts), ...ofKeys(dir)], ok('PERMITTED', 'This user can use all files, and they have one owner.'))
}
