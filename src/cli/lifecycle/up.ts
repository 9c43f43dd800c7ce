// `sepiola up` and `sepiola down`: start and stop a cluster whose daemons run as processes.

import { resolve } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import {
  assertNotInUseElsewhere,
  assertRunFilesKept,
  changeFinder,
  processRestarts,
  Supervisor,
  stopDirectory,
} from '../../../cluster/internal.ts'
import {
  Cluster,
  type ClusterOptions,
  checkWords,
  faultAdvice,
  hasCluster,
  hasJoined,
  isAmongOthers,
  isBeforeMds,
  processRunner,
  readLayout,
} from '../../../cluster/mod.ts'
import { DAEMONS_RUN } from '../../base/log-lines.ts'
import { isInterruption, logFailure, processLog } from '../../base/mod.ts'
import type { DaemonState } from '../../datadir/daemon-state.ts'
import { markSupervised } from '../../datadir/owner-process.ts'
import { isInImage } from '../../datadir/server-folder.ts'
import { command, type FlagValues, inGroup } from '../common/declaration.ts'
import { DIR_FLAG, type Globals } from '../common/globals.ts'
import { type CliIo, UsageError } from '../common/io.ts'
import { assertNotRootToStart } from '../common/owner.ts'
import { settingFlags, withBareValues } from '../settings/flags.ts'
import { upOptions } from '../settings/read.ts'
import { S3_TLS_FLAGS, s3TlsChoice, TLS_FLAGS, tlsChoice } from '../settings/tls-flags.ts'
import { DASHBOARD_FLAGS, DASHBOARD_TITLE, dashboardOptions } from './dashboard.ts'
import { assertMayHoldToken, inspectMachines } from './machines.ts'
import { printReady } from './ready.ts'

/** The flags with which `up` and `join` choose what happens after the start. */
export const SERVE_FLAGS = {
  detach: { help: 'run the daemons in the background and exit; without this flag, they stop when this command exits' },
  restart: { help: 'restart daemons that crash; cannot be used with --detach' },
} as const

/** @throws UsageError. */
export function checkServeFlags({ detach, restart }: FlagValues<typeof SERVE_FLAGS>): void {
  if (detach && restart) throw new UsageError('--restart cannot be used with --detach')
}

const TITLES = { daemons: 'Cluster options', network: 'Network options', s3: 'S3 options (saved across restarts)' }

export const up = command({
  name: 'up',
  summary: 'Creates a cluster in the data directory D, or restarts the cluster that is already there, and waits for HEALTH_OK.',
  description: `The defaults below apply to a new cluster. An existing cluster restarts with its saved settings, and the flags that you pass change them.
You can add OSDs and monitors, and change the number of metadata servers and gateways, the ports, the S3 keys, the options and TLS.
In a cluster of several machines, the monitors' ports and TLS cannot be changed.
The store type and the default pool size cannot be changed with flags. Lowering --osds or --mons removes nothing; use 'sepiola osd purge' or
'sepiola mon rm' for that.`,
  flags: {
    dir: DIR_FLAG,
    ...settingFlags('up', TITLES),
    ...inGroup(TITLES.daemons, SERVE_FLAGS),
    ...inGroup(TITLES.network, {
      'token-file': { value: 'F', help: 'write the join token to this file instead of printing it' },
      ...TLS_FLAGS,
    }),
    ...inGroup(TITLES.s3, S3_TLS_FLAGS),
    ...DASHBOARD_FLAGS,
    'no-dashboard': { group: DASHBOARD_TITLE, help: 'do not start the dashboard' },
  },
  notes: [
    `If a daemon of an existing cluster fails to start, the other daemons run without it, and standard error explains the cause and the remedy.
The exit code is then 0, and the JSON output (--format json) has the fields 'health' and 'down'. If the cluster cannot serve any data, all
daemons are stopped and the exit code is 1.
In a cluster of several machines, up does not wait for machines that are down. Without a quorum, the local daemons keep running, 'health' is
NO_QUORUM, and the exit code is 0.`,
  ],
  prepare: withBareValues,
  async run({ flags, globals, io }) {
    if ('topology' in flags && 'osds' in flags) throw new UsageError('--osds cannot be used with --topology, which defines the OSDs')
    if ('access-key' in flags !== 'secret-key' in flags) throw new UsageError('--access-key and --secret-key must be used together')
    const dashboard = dashboardOptions(flags)
    if (dashboard && flags['no-dashboard']) throw new UsageError('--no-dashboard cannot be used with other dashboard options')
    checkServeFlags(flags)
    const dir = resolve(globals.dir)
    const isJoined = hasCluster(dir) && hasJoined(readLayout(dir))
    const given: ClusterOptions = {
      ...upOptions(flags, { environment: process.env, isJoined }),
      s3Tls: s3TlsChoice(flags),
      tls: tlsChoice(flags, globals.tlsCa),
      dashboard: dashboard ?? !(flags['no-dashboard'] || isJoined),
    }
    await checkUsage(given)
    if (Object.keys(process.env).some((name) => /^(?:MINIO|SEPIOLA)_IDENTITY_OPENID_/.test(name)))
      io.err("warning: only 'sepiola server' reads the IDENTITY_OPENID variables; this cluster keeps its saved settings for single sign-on")
    const start: StartFunction = (more) => Cluster.start({ ...withDefaults(dir, given), mode: 'processes', ...more })
    return serve(start, { ...flags, invites: given.host !== undefined && !isJoined, tokenFile: flags['token-file'] }, globals, io)
  },
})

/** Runs a check and rethrows its error as a UsageError. */
export async function asUsage(check: () => unknown): Promise<void> {
  try {
    await check()
  } catch (error) {
    throw new UsageError((error as Error).message)
  }
}
/** Rejects values that are invalid regardless of the machine and its files. @throws UsageError. */
export const checkUsage = (given: ClusterOptions): Promise<void> => asUsage(() => checkWords(given))

type StartFunction = (more: Pick<ClusterOptions, 'onProgress' | 'onWarning' | 'signal'> & { readonly dir: string }) => Promise<Cluster>
interface ServeOptions extends FlagValues<typeof SERVE_FLAGS> {
  /** Whether to print the command that joins another machine. */
  readonly invites?: boolean
  readonly tokenFile?: string | undefined
}

/** Starts the daemons and prints their endpoints. Without --detach, it then supervises them until it is interrupted. */
export async function serve(start: StartFunction, values: ServeOptions, globals: Globals, io: CliIo): Promise<number> {
  const dir = resolve(globals.dir)
  assertNotRootToStart(dir)
  if (values.tokenFile !== undefined) assertMayHoldToken(values.tokenFile)
  reportFaults(dir, io)
  const progress = progressLine(io)
  const warnings: string[] = []
  const onWarning = (text: string): void => void warnings.push(text)
  const cluster = await start({ dir, onProgress: progress.show, onWarning, signal: io.signal }).finally(progress.clear)
  if (values.restart) markSupervised(dir)
  const { invitation, notes } = await inspectMachines(cluster, values.invites === true, values.tokenFile)
  printReady(cluster, invitation, globals, io)
  for (const note of [...cluster.notes, ...notes]) io.err(`note: ${note}`)
  for (const warning of warnings) io.err(warning)
  if (values.detach) {
    await cluster.disconnect()
    return 0
  }
  io.err(`${DAEMONS_RUN}press Ctrl-C to stop ${isAmongOthers(dir, cluster.layout) ? "this machine's daemons" : 'the cluster'}`)
  await runUntilSignal(cluster, io, values.restart === true)
  return 0
}

/** Reports injected faults. They persist across restarts and can delay `up` by a minute. */
function reportFaults(dir: string, io: CliIo): void {
  const runner = processRunner(dir, () => readLayout(dir))
  for (const line of faultAdvice(dir, runner)) io.err(`note: ${line}`)
}

/** Applies the defaults to a new cluster. An existing cluster keeps its saved settings unless a flag overrides them. */
function withDefaults(dir: string, given: ClusterOptions): ClusterOptions {
  if (hasCluster(dir)) return { ...given, mds: given.mds ?? (isBeforeMds(dir) ? 1 : undefined) }
  return { ...given, mds: given.mds ?? 1, portBase: given.portBase ?? 6789, s3Port: given.s3Port ?? 9000 }
}

export function progressLine(io: CliIo): { show(text: string): void; clear(): void } {
  let last = ''
  return {
    show(text): void {
      if (!io.interactive || text === last) return
      last = text
      io.progress(text)
    },
    clear(): void {
      if (io.interactive) io.progress('')
    },
  }
}

/** A container ends with `up`, which would kill the `down` that has waited for it there. */
const DOWN_EXITS_MS = 1000

/**
 * Runs in the foreground until Ctrl-C, SIGTERM or the loss of the terminal. Reports daemons that exit, and restarts them if `restart` is
 * set.
 */
async function runUntilSignal(cluster: Cluster, io: CliIo, restart: boolean): Promise<void> {
  const onChange = ({ name, state, ended }: DaemonState): void => {
    if (state !== 'dead') return void io.err(`${name} is ${state}`)
    const what = `${name} ${ended ?? 'has died'}`
    if (!restart) io.err(`${what}; restart it with 'sepiola cluster start ${name}'`)
    cluster.log(what).catch(logFailure(processLog, 'cannot write to the cluster log', isInterruption)) // the cluster log is unavailable without a quorum
  }
  // A daemon may have died between its start and this moment.
  const changed = changeFinder(cluster.daemons().filter(({ state }) => state !== 'dead'))
  const supervisor = new Supervisor({
    dir: cluster.dir,
    states: () => cluster.daemons(),
    restarts: restart
      ? processRestarts(
          (name) => cluster.start(name),
          (text) => io.err(text),
        )
      : undefined,
    onRound: (states) => changed(states).forEach(onChange),
  })
  const end = await supervisor.run(io.signal)
  await supervisor.settle()
  if (end !== 'aborted') {
    const isThere = end === 'stopped' && hasCluster(cluster.dir)
    io.err(
      isThere
        ? 'all daemons have been stopped'
        : `${cluster.dir} was moved or removed while the cluster was running; its daemons will exit automatically`,
    )
    if (!restart) return
    await cluster.disconnect()
    if (isInImage(process.env)) await sleep(DOWN_EXITS_MS)
    return
  }
  io.err('stopping')
  await cluster.stop()
  reportFaults(cluster.dir, io)
}

export const down = command({
  name: 'down',
  summary: "Stops all daemons of the data directory D cleanly. Run 'sepiola up' to restart them.",
  flags: { dir: DIR_FLAG },
  async run({ globals, io }) {
    const dir = resolve(globals.dir)
    const layout = readLayout(dir)
    await assertNotInUseElsewhere(dir, layout)
    await assertRunFilesKept(dir, layout)
    const stopped = await stopDirectory(dir, layout)
    io.err(stopped.length > 0 ? `stopped ${stopped.join(', ')}` : 'no daemons were running')
    reportFaults(dir, io)
    return 0
  },
})
