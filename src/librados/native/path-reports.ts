// Tells the monitors that this client cannot reach a daemon, or gets no replies from it, so that health names both.
import type { PathState } from '../../base/mod.ts'
import type { Env } from '../../env/mod.ts'
import type { MonClientApi } from '../../msg/mod.ts'
import type { ClientInstance } from '../ports/ports.ts'

/** Monitors of an earlier format close the session of a client that sends such a report. */
const PATH_REPORT_FORMAT = 5

/** @param format returns the cluster's format. */
export const pathReporter =
  (env: Env, monitors: Pick<MonClientApi, 'send'>, format: () => number): ((peer: string, state: PathState) => void) =>
  (peer, state) => {
    if (format() >= PATH_REPORT_FORMAT) monitors.send('ClientPath', { peer, state, hostname: env.machine?.['hostname'] ?? '' })
  }

/** @param format returns the cluster's format. */
export const waitReporter =
  (
    { env, nonce }: ClientInstance,
    monitors: Pick<MonClientApi, 'send'>,
    format: () => number,
  ): ((osd: number, count: number, waitedMs: number) => void) =>
  (osd, count, waitedMs) => {
    if (format() >= PATH_REPORT_FORMAT)
      monitors.send('ClientWait', { osd, count, waitedMs, nonce, hostname: env.machine?.['hostname'] ?? '' })
  }
