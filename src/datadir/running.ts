// Detects immediately that the cluster in a directory is not running or cannot be reached from this container.

import { connect } from 'node:net'
import { dirname } from 'node:path'
import { logUnless, parseMonHosts, processLog, SepiolaError } from '../base/mod.ts'
import { commandWord } from '../env/node/mod.ts'
import { type DaemonState, daemonState, exitedAsRemoved, isAlive, isStarting } from './daemon-state.ts'
import { assertStatesKnown } from './in-use.ts'
import { type ClusterLayout, daemonsOf } from './layout.ts'
import { isOfServer } from './server-folder.ts'

/** Whether a server may be listening at the address. Only a refused connection proves that there is none. */
export function mayAnswer(host: string, port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect({ host, port, timeout: 1000 })
    const done = (answer: boolean) => (): void => {
      socket.destroy()
      resolve(answer)
    }
    socket.once('connect', done(true)).once('timeout', done(true))
    socket.once('error', (error: NodeJS.ErrnoException) => done(error.code !== 'ECONNREFUSED')())
  })
}
/** Returns the monitors of the directory that are not running. Omits removed monitors, which cannot start. */
export const downMonitors = (dir: string, { mons }: ClusterLayout): DaemonState[] =>
  mons.map(({ id }) => daemonState(dir, `mon.${id}`)).filter((state) => !isAlive(state) && !exitedAsRemoved(state))
/** Describes daemons that are not running, each with its exit cause. */
export const describeDown = (...states: readonly DaemonState[]): string =>
  states.map(({ name, ended }) => `${name} ${ended ?? 'is stopped'}`).join('; ')

/** Returns the quoted command that starts the server or the cluster of a data directory. */
export const startCommand = (dir: string): string =>
  isOfServer(dir) ? `'sepiola server ${commandWord(dirname(dir))}'` : `'sepiola up --dir ${commandWord(dir)}'`

const aliveMonitors = (dir: string, { mons }: ClusterLayout) => mons.map(({ id }) => daemonState(dir, `mon.${id}`)).filter(isAlive)

function isKnownToRun(dir: string, layout: ClusterLayout): boolean {
  try {
    return aliveMonitors(dir, layout).some(({ isElsewhere, state }) => !isElsewhere || state === 'starting') || isStarting(dir)
  } catch (error) {
    // A client needs only a monitor that answers.
    logUnless(error, processLog, 'cannot read the states of the monitors')
    return false
  }
}

/**
 * Fails immediately if no monitor is running. A client would otherwise keep retrying, because monitors may come back.
 * @throws SepiolaError ESHUTDOWN if no monitor is running anywhere, ECONNREFUSED or EBUSY if the monitors cannot be reached from here.
 */
export async function assertRunning(dir: string, layout: ClusterLayout): Promise<void> {
  if (isKnownToRun(dir, layout)) return
  if ((await Promise.all(parseMonHosts(layout.monHosts).map(({ host, port }) => mayAnswer(host, port)))).some(Boolean)) return
  if (aliveMonitors(dir, layout).some(({ isElsewhere }) => isElsewhere))
    throw new SepiolaError(
      'ECONNREFUSED',
      `cannot reach the monitors (${layout.monHosts.join(', ')}): the cluster in ${dir} is running in another container or on another machine. Run this command there`,
    )
  await assertStatesKnown(dir, layout)
  if (isKnownToRun(dir, layout)) return // It has started meanwhile.
  const down = downMonitors(dir, layout)
  const dead = down.find(({ ended }) => ended !== undefined)
  if (layout.monHosts.length > layout.mons.length && daemonsOf(layout).some(({ name }) => isAlive(daemonState(dir, name))))
    throw new SepiolaError('ESHUTDOWN', `no monitor is running at ${layout.monHosts.join(', ')}: start the machines that host the monitors`)
  const name = down[0]?.name ?? 'mon.ID'
  // Do not suggest `up`, which refuses to start while any daemon is running.
  if (daemonsOf(layout).some(({ name }) => isAlive(daemonState(dir, name))))
    throw new SepiolaError(
      'ESHUTDOWN',
      `no monitor is running (${describeDown(...down)}): start one with 'sepiola cluster start ${name} --dir ${commandWord(dir)}'`,
    )
  throw new SepiolaError(
    'ESHUTDOWN',
    `the ${isOfServer(dir) ? `server in ${dirname(dir)}` : `cluster in ${dir}`} is not running${dead ? ` (${describeDown(dead)})` : ''}: start it with ${startCommand(dir)}`,
  )
}
