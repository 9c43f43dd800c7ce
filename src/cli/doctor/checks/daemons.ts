// Checks that the daemons of the folder are running and have their disks, or that a server could be created in the folder.

import { existsSync, statSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { assertMayCreateIn } from '../../../datadir/creation.ts'
import type { DaemonState } from '../../../datadir/daemon-state.ts'
import { whyDiskMissing } from '../../../datadir/disks.ts'
import { type ClusterLayout, parseDaemonId, paths } from '../../../datadir/layout.ts'
import { nearbyAdvice } from '../../../datadir/nearby.ts'
import { startCommand } from '../../../datadir/running.ts'
import { isOfServer } from '../../../datadir/server-folder.ts'
import { commandWord } from '../../../env/node/mod.ts'
import { counted } from '../../common/text.ts'
import { surveyServerFolder } from '../../server/folder.ts'
import { error, explained, type Finding, ok, orElse, unchecked, warning } from '../finding.ts'
import type { Folder } from '../subject.ts'

/** Unlike `existsSync`, this fails for a folder that is closed to this user. */
const isAbsent = (path: string): boolean => statSync(path, { throwIfNoEntry: false }) === undefined

function ofEmptyFolder(dir: string): Finding {
  try {
    const { dataDir } = surveyServerFolder(isOfServer(dir) ? dirname(dir) : dir)
    if (!isOfServer(dataDir))
      return warning('CLUSTER_IN_SUBFOLDER', `The cluster is in ${dataDir}, and was not checked.`, `Pass --dir ${commandWord(dataDir)}.`)
    if (existsSync(dataDir)) assertMayCreateIn(dataDir)
    const cause = `${dir} holds no server or cluster, so only this machine is checked.`
    return unchecked('NO_CLUSTER', cause, `To check one, pass ${nearbyAdvice(dir) ?? 'its folder with --dir'}.`)
  } catch (thrown) {
    return error('FOLDER_UNUSABLE', ...explained(thrown, 'Pass the folder of a server or cluster, or an empty or new folder, with --dir.'))
  }
}

function ofDaemon(dir: string, { name, state, ended }: DaemonState, isRunning: boolean): Finding[] {
  const start = isRunning ? `'sepiola cluster start ${name}'` : startCommand(dir)
  if (state === 'dead') return [error('DAEMON_DEAD', `${name} ${ended}.`, `Fix the cause, and run ${start}.`)]
  if (state === 'starting') return [warning('DAEMON_STARTING', `${name} is still starting.`, 'Wait, and read its log if this lasts.')]
  if (state === 'paused') {
    const remedy = `Run 'sepiola cluster resume ${name}', or send SIGCONT to its process.`
    return [error('DAEMON_PAUSED', `${name} is paused.`, remedy)]
  }
  return state === 'stopped' && isRunning ? [warning('DAEMON_STOPPED', `${name} is stopped.`, `Run ${start}.`)] : []
}

/** Returns a missing part of a daemon's store. A new daemon has none yet, because it creates its store at its first start. */
function missingPart(dir: string, name: string, { store }: ClusterLayout): string | undefined {
  const parts = { mon: ['store.db'], osd: store === 'block' ? ['block', 'db'] : [], mds: [], rgw: [] }[parseDaemonId(name).kind]
  return existsSync(paths.mkfs(dir, name)) ? undefined : parts.map((part) => join(paths.data(dir, name), part)).find(isAbsent)
}

export function checkDaemons({ dir, cluster }: Folder): Finding[] {
  if (!cluster) return [ofEmptyFolder(dir)]
  const { layout, daemons, isRunning } = cluster
  const problems = daemons.flatMap((daemon) => {
    const { name } = daemon
    const why = whyDiskMissing(dir, name, layout)
    if (why !== undefined)
      return error(
        'DISK_MISSING',
        `${name} cannot run: ${why}.`,
        `Mount its disk, or replace it with 'sepiola cluster replace-osd ${name} --disk PATH'.`,
      )
    const part = missingPart(dir, name, layout)
    if (part === undefined) return ofDaemon(dir, daemon, isRunning)
    const remedy = "Put it back before you stop or start anything, or follow the manual's page operations/damaged-disk.md."
    return error('STORE_MISSING', `${name} has lost ${part}.`, remedy)
  })
  if (!isRunning)
    problems.unshift(
      warning(
        'NOT_RUNNING',
        `No daemon of ${dir} is running, so damage inside its stores cannot be seen.`,
        `Start it with ${startCommand(dir)}${isOfServer(dir) ? ', and its usual flags and variables' : ''}. If that fails, follow its message.`,
      ),
    )
  return orElse(problems, ok('RUNNING', `This machine runs ${counted(daemons.length, 'daemon')}, and none is missing.`))
}
