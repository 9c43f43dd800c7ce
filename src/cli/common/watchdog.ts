// A watchdog that ends a command that would otherwise wait forever. Clients wait for a cluster indefinitely, which is wrong after the user
// has interrupted the command or the cluster has been removed.
import { setTimeout as sleep } from 'node:timers/promises'
import { SepiolaError } from '../../base/mod.ts'
import type { Rados } from '../../librados/mod.ts'
import type { CliIo } from './io.ts'

/** Limits in seconds. The watchdog checks once a second. */
export interface WatchdogLimits {
  /** The maximum time that an interrupted command may wait without receiving a reply. */
  readonly unanswered: number
  /** The maximum time that an interrupted command may continue while it receives replies, for example to clean up partial work. */
  readonly interrupted: number
}
export const COMMAND_LIMITS: WatchdogLimits = { unanswered: 3, interrupted: 15 }
/** A server holds its clients' writes, so it waits long enough for a daemon to restart. */
export const SERVER_LIMITS: WatchdogLimits = { unanswered: 30, interrupted: Number.POSITIVE_INFINITY }

/** The state of a cluster that was found through its data directory. `stopped` is a message that explains how to start it. */
export type ClusterPresence = 'there' | 'removed' | { readonly stopped: string }
export interface WatchedCluster {
  readonly rados: Pick<Rados, 'counters'>
  readonly dir: string
  presence(): Promise<ClusterPresence>
}

/** Resolves only after `over` aborts. @throws SepiolaError ECANCELED (interrupted), ESHUTDOWN (the cluster was removed). */
export async function runWatchdog(
  { rados, dir, presence }: WatchedCluster,
  io: Pick<CliIo, 'signal' | 'err'>,
  limits: WatchdogLimits,
  over: AbortSignal,
  nextCheck = (): Promise<void> => sleep(1000, undefined, { ref: false }),
): Promise<void> {
  let [interrupted, unanswered, answers] = [0, 0, 0]
  let hasReported = false
  for (await nextCheck(); !over.aborted; await nextCheck()) {
    if (io.signal.aborted) {
      const completed = rados.counters.opsCompleted
      unanswered = completed === answers ? unanswered + 1 : 0
      answers = completed
      // A command may also wait for something else, such as the target of a backup.
      const cause = rados.counters.opsInFlight > 0 ? ' while waiting for the cluster' : ''
      if (unanswered >= limits.unanswered || ++interrupted >= limits.interrupted)
        throw new SepiolaError('ECANCELED', `interrupted${cause}; the operation may or may not have completed`)
    }
    const now = await presence()
    if (now === 'removed') throw new SepiolaError('ESHUTDOWN', `the cluster in ${dir} has been removed or moved`)
    if (now !== 'there' && !hasReported && !over.aborted) io.err(`waiting: ${now.stopped}`)
    hasReported = now !== 'there'
  }
}
