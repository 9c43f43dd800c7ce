// Ends a command that would wait for ever. Clients wait for a cluster for as long as it takes, which is wrong once the user has interrupted them, and once
// the cluster has been removed.
import { setTimeout as sleep } from 'node:timers/promises'
import { SepiolaError } from '../../base/mod.ts'
import type { Rados } from '../../librados/mod.ts'
import type { CliIo } from './io.ts'

/** In looks, of which there is one a second. */
export interface WatchdogLimits {
  /** How long an interrupted command may wait without an answer. */
  readonly unanswered: number
  /** How long it may go on while it is answered: it may be taking away what it has half made. */
  readonly interrupted: number
}
export const COMMAND_LIMITS: WatchdogLimits = { unanswered: 3, interrupted: 15 }
/** It holds writes of its own clients, and a daemon that restarts is worth waiting for. */
export const SERVER_LIMITS: WatchdogLimits = { unanswered: 30, interrupted: Number.POSITIVE_INFINITY }

/** Of the cluster that a command has found by its directory. `stopped` says how it is started. */
export type ClusterPresence = 'there' | 'removed' | { readonly stopped: string }
export interface WatchedCluster {
  readonly rados: Pick<Rados, 'counters'>
  readonly dir: string
  fate(): Promise<ClusterPresence>
}

/** Never resolves before `over`. @throws SepiolaError ECANCELED (interrupted), ESHUTDOWN (the cluster is gone). */
export async function runWatchdog(
  { rados, dir, fate }: WatchedCluster,
  io: Pick<CliIo, 'signal' | 'err'>,
  patience: WatchdogLimits,
  over: AbortSignal,
  nextLook = (): Promise<void> => sleep(1000, undefined, { ref: false }),
): Promise<void> {
  let [interrupted, unanswered, answers] = [0, 0, 0]
  let isTold = false
  for (await nextLook(); !over.aborted; await nextLook()) {
    if (io.signal.aborted) {
      const completed = rados.counters.opsCompleted
      unanswered = completed === answers ? unanswered + 1 : 0
      answers = completed
      if (unanswered >= patience.unanswered || ++interrupted >= patience.interrupted)
        throw new SepiolaError('ECANCELED', 'interrupted while it waited for the cluster: what it had asked for may or may not be done')
    }
    const now = await fate()
    if (now === 'removed') throw new SepiolaError('ESHUTDOWN', `the cluster in ${dir} has been removed, or moved`)
    if (now !== 'there' && !isTold && !over.aborted) io.err(`waiting: ${now.stopped}`)
    isTold = now !== 'there'
  }
}
