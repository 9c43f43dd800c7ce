// Runs every check that applies. A check whose subject is out of reach is listed as unchecked, and is never left out.
import { isExpected } from '../../base/mod.ts'
import { nearbyAdvice } from '../../datadir/nearby.ts'
import type { Globals } from '../common/globals.ts'
import { checkBackups } from './checks/backups.ts'
import { checkSkew, checkStoredTimes } from './checks/clocks.ts'
import { checkDaemons } from './checks/daemons.ts'
import { checkDescriptors } from './checks/descriptors.ts'
import { checkFileSystems } from './checks/file-systems.ts'
import { checkHealth } from './checks/health.ts'
import { accessDenied, checkPermissions } from './checks/permissions.ts'
import { checkPorts } from './checks/ports.ts'
import { checkRedundancy } from './checks/redundancy.ts'
import { withPasteableCommands } from './commands.ts'
import { attempt, error, explained, type Finding, unchecked } from './finding.ts'
import type { Monitors } from './monitors.ts'
import { type Folder, readFolder, type Subject } from './subject.ts'

export type CheckedFinding = Finding & { readonly check: string }
export interface Examination extends Subject {
  readonly findings: readonly CheckedFinding[]
}

const OF_FOLDER: Readonly<Record<string, (folder: Folder) => Finding[] | Promise<Finding[]>>> = {
  daemons: checkDaemons,
  permissions: checkPermissions,
  'file system': checkFileSystems,
  'open files': checkDescriptors,
  ports: checkPorts,
  clock: checkStoredTimes,
}
const OF_MONITORS: Readonly<Record<string, (monitors: Monitors, folder: Folder | undefined) => Promise<Finding[]>>> = {
  'clock skew': checkSkew,
  health: checkHealth,
  redundancy: checkRedundancy,
  backups: checkBackups,
}

const NO_CLUSTER = 'No server or cluster was found.'

/** The subject of a group of checks. Without it, `reason` is the finding of each check, and `problem` is why. */
type Reached<T> = { readonly value: T } | { readonly value?: undefined; readonly reason: Finding; readonly problem?: CheckedFinding }

async function reachFolder({ mon, dir, isDirGiven }: Globals): Promise<Reached<Folder>> {
  if (mon !== undefined)
    return { reason: unchecked('REMOTE', 'The cluster is remote.', 'Run this command with --dir on each of its machines.') }
  try {
    const folder = await readFolder(dir)
    // The checks of a new folder would pass, and say nothing about the server that the user means.
    const nearby = folder.cluster || isDirGiven ? undefined : nearbyAdvice(dir)
    if (nearby === undefined) return { value: folder }
    const problem = { check: 'daemons', ...error('NO_CLUSTER', `${folder.dir} holds no server or cluster.`, `Pass ${nearby}.`) }
    return { reason: unchecked('NO_CLUSTER', NO_CLUSTER, 'Fix the error above.'), problem }
  } catch (thrown) {
    const problem = isExpected(thrown, 'EACCES', 'EPERM')
      ? { check: 'permissions', ...accessDenied(thrown) }
      : { check: 'daemons', ...error('FOLDER_UNUSABLE', ...explained(thrown, 'Check the folder that --dir names.')) }
    return { reason: unchecked('FOLDER_UNREAD', 'The folder cannot be read.', 'Fix the error above.'), problem }
  }
}

async function reachMonitors(connect: () => Promise<Monitors>, folder: Folder | undefined): Promise<Reached<Monitors>> {
  const cluster = folder?.cluster
  if (folder && !cluster) return { reason: unchecked('NO_CLUSTER', NO_CLUSTER, 'Run this command again when it is running.') }
  const stopped = { reason: unchecked('NOT_RUNNING', 'The cluster is not running.', 'Start it, and run this command again.') }
  if (cluster && !cluster.isRunning && !cluster.isAmongOthers) return stopped
  try {
    return { value: await connect() }
  } catch (thrown) {
    if (isExpected(thrown, 'UsageError')) throw thrown
    if (cluster && !cluster.isRunning && isExpected(thrown, 'ESHUTDOWN')) return stopped
    const remedy = isExpected(thrown, 'EACCES', 'ENOENT')
      ? 'Pass a key of this cluster with --keyring and --name.'
      : 'Check that a majority of the monitors is running, and that this machine can reach them.'
    const problem = { check: 'health', ...error('NO_CONNECTION', ...explained(thrown, remedy)) }
    return { reason: unchecked('NO_MONITORS', 'There is no connection to the monitors.', 'Fix the error above.'), problem }
  }
}

async function runAll<T>(
  checks: Readonly<Record<string, (subject: T, folder: Folder | undefined) => Finding[] | Promise<Finding[]>>>,
  reached: Reached<T>,
  folder?: Folder,
): Promise<CheckedFinding[]> {
  if ('reason' in reached) {
    const { reason, problem } = reached
    const others = Object.keys(checks).filter((check) => check !== problem?.check)
    return [...(problem ? [problem] : []), ...others.map((check) => ({ check, ...reason }))]
  }
  const results = Object.entries(checks).map(async ([check, run]) =>
    (await attempt(() => run(reached.value, folder))).map((finding) => ({ check, ...finding })),
  )
  return (await Promise.all(results)).flat()
}

export async function examine(globals: Globals, connect: () => Promise<Monitors>): Promise<Examination> {
  const local = await reachFolder(globals)
  const folder = local.value
  const findings = await runAll(OF_FOLDER, local)
  const remote = 'reason' in local && local.problem ? { reason: local.reason } : await reachMonitors(connect, folder)
  findings.push(...(await runAll(OF_MONITORS, remote, folder)))
  return {
    folder,
    monitors: 'value' in remote ? remote.value : undefined,
    findings: folder?.cluster || globals.mon !== undefined ? findings.map((one) => withPasteableCommands(one, globals)) : findings,
  }
}
