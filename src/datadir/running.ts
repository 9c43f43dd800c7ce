// Tells a client immediately that the cluster of a directory is not running, or cannot be reached from this container.
import { connect } from 'node:net'
import { parseMonHosts, SepiolaError } from '../base/mod.ts'
import { commandWord } from '../env/node/mod.ts'
import { daemonState, isAlive, isStarting } from './daemon-state.ts'
import { assertStatesKnown } from './in-use.ts'
import { type ClusterLayout, daemonsOf } from './layout.ts'

/** Whether anything may answer there: only a refusal says for sure that nothing does. */
function mayAnswer(host: string, port: number): Promise<boolean> {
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
/** Of the monitors that do not run here, how they ended. */
export const downMonitors = (dir: string, { mons }: ClusterLayout): string[] =>
  mons
    .map(({ id }) => daemonState(dir, `mon.${id}`))
    .filter((state) => !isAlive(state))
    .map(({ name, ended }) => `${name} ${ended ?? 'is stopped'}`)

/** At once, where clients would go on trying: monitors may come back. @throws SepiolaError ESHUTDOWN when none runs, here or elsewhere; ECONNREFUSED, EBUSY when they run out of reach. */
export async function assertRunning(dir: string, layout: ClusterLayout): Promise<void> {
  const alive = layout.mons.map(({ id }) => daemonState(dir, `mon.${id}`)).filter(isAlive)
  if (alive.some(({ isElsewhere, state }) => !isElsewhere || state === 'starting') || isStarting(dir)) return
  if ((await Promise.all(parseMonHosts(layout.monHosts).map(({ host, port }) => mayAnswer(host, port)))).some(Boolean)) return
  if (alive.length > 0)
    throw new SepiolaError(
      'ECONNREFUSED',
      `the cluster in ${dir} is running in another container or on another machine, and its monitors (${layout.monHosts.join(', ')}) cannot be reached from here: run this command there`,
    )
  await assertStatesKnown(dir, layout)
  const down = downMonitors(dir, layout)
  const ended = down.find((text) => !text.endsWith(' is stopped'))
  if (layout.monHosts.length > layout.mons.length && daemonsOf(layout).some(({ name }) => isAlive(daemonState(dir, name))))
    throw new SepiolaError('ESHUTDOWN', `no monitor is running, at ${layout.monHosts.join(', ')}: start the machines that have them`)
  // `up` refuses a cluster of which any daemon runs.
  if (daemonsOf(layout).some(({ name }) => isAlive(daemonState(dir, name))))
    throw new SepiolaError(
      'ESHUTDOWN',
      `no monitor is running (${down.join('; ')}): 'sepiola cluster start ID --dir ${commandWord(dir)}' starts one`,
    )
  throw new SepiolaError(
    'ESHUTDOWN',
    `the cluster in ${dir} is not running${ended ? ` (${ended})` : ''}: 'sepiola up --dir ${commandWord(dir)}' starts it`,
  )
}
