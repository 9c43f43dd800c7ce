// What `up` and `join` do with a cluster: they start it, print its endpoints, and supervise its daemons in the foreground.
import { resolve } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { changeFinder, processRestarts, Supervisor } from '../../../cluster/internal.ts'
import { type Cluster, type ClusterOptions, hasCluster, isAmongOthers } from '../../../cluster/mod.ts'
import { DAEMONS_RUN } from '../../base/log-lines.ts'
import { isInterruption, logFailure, processLog } from '../../base/mod.ts'
import type { DaemonState } from '../../datadir/daemon-state.ts'
import { markSupervised } from '../../datadir/owner-process.ts'
import { isInImage } from '../../datadir/server-folder.ts'
import type { FlagValues } from '../common/declaration.ts'
import type { Globals } from '../common/globals.ts'
import { type CliIo, UsageError } from '../common/io.ts'
import { assertNotRootToStart } from '../common/owner.ts'
import { progressLine } from '../common/progress-line.ts'
import { reportFaults } from './fault-notes.ts'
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

export type StartFunction = (
  more: Pick<ClusterOptions, 'onProgress' | 'onWarning' | 'signal'> & { readonly dir: string },
) => Promise<Cluster>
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
