// Refuses to start, stop or change a cluster that is in use where this process cannot signal it: in another container that shares the directory, or
// on another machine. Only kernel locks are trusted for this.
import { existsSync } from 'node:fs'
import { SepiolaError } from '../base/mod.ts'
import { entriesOf, isStoreOpen } from '../env/node/mod.ts'
import { daemonState, isAlive, mayRunUnseen, runsElsewhere } from './daemon-state.ts'
import { type ClusterLayout, DASHBOARD, daemonsOf, paths } from './layout.ts'

async function withOpenStore(dir: string, daemons: readonly string[]): Promise<string[]> {
  const found: string[] = []
  for (const name of daemons) {
    const store = paths.orderedStore(dir, name)
    if (store !== undefined && (await isStoreOpen(store))) found.push(name)
  }
  return found
}

/** Detects daemons that are running although their files in run/ were deleted, by the locks on their stores. @throws SepiolaError EBUSY. */
export async function assertRunFilesKept(dir: string, layout: ClusterLayout): Promise<void> {
  const areGone = (): boolean => entriesOf(paths.run(dir)).length === 0
  if (!areGone()) return
  const names = daemonsOf(layout).map(({ name }) => name)
  const open = await withOpenStore(dir, names)
  if (open.length === 0 || !areGone()) return
  throw new SepiolaError(
    'EBUSY',
    `the store of ${open.join(', ')} is in use, but the PID files in ${paths.run(dir)} are missing, so the daemons cannot be identified. Send SIGTERM to the processes whose command line ends with '--dir ${dir}', then try again.`,
  )
}

/**
 * Detects daemons of older releases in another container, by the locks on their stores. They hold no per-daemon lock, so they look dead
 * from here.
 * @throws SepiolaError EBUSY.
 */
export async function assertStatesKnown(dir: string, layout: ClusterLayout): Promise<void> {
  if (!existsSync(paths.run(dir))) await assertRunFilesKept(dir, layout)
  const isUnseen = (name: string): boolean => mayRunUnseen(dir, name)
  const names = daemonsOf(layout).map(({ name }) => name)
  const open = (await withOpenStore(dir, names.filter(isUnseen))).filter(isUnseen)
  if (open.length === 0) return
  throw new SepiolaError(
    'EBUSY',
    `the cluster in ${dir} is in use by a process that has the store of ${open.join(', ')} open. That process cannot be identified from here. If the cluster is running in another container, run this command there.`,
  )
}

/** @throws SepiolaError EBUSY. */
export async function assertNotInUseElsewhere(dir: string, layout: ClusterLayout): Promise<void> {
  const names = [...daemonsOf(layout).map(({ name }) => name), DASHBOARD].filter((name) => daemonState(dir, name).isElsewhere)
  if (names.length > 0) throw runsElsewhere(`the cluster in ${dir}`, names)
  await assertStatesKnown(dir, layout)
}

/** Before stores are replaced: checks that no other program, such as `objectstore`, has the store of a stopped daemon open. @throws SepiolaError EBUSY. */
export async function assertStoresClosed(dir: string, daemons: readonly string[]): Promise<void> {
  const stopped = daemons.filter((name) => !isAlive(daemonState(dir, name)))
  const [name] = await withOpenStore(dir, stopped)
  if (name !== undefined)
    throw new SepiolaError('EBUSY', `${paths.data(dir, name)} is in use by another process. Wait for it to exit, then try again.`)
}
