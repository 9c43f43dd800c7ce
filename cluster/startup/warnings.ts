// The warnings about a cluster that has started with missing daemons, without a quorum, or without HEALTH_OK.
import type { Replies } from '../../src/base/commands/replies.ts'
import { isInterruption, logFailure, processLog } from '../../src/base/mod.ts'
import { type AdviceContext, describeMissing, namesOf } from './missing-daemons.ts'
import { allActive, describe } from './status.ts'
import type { StartupResult } from './types.ts'

/** Emits a Node warning, which is printed to stderr and delivered to `process.on('warning')`. */
export function emitWarning(text: string): void {
  const [first = '', ...rest] = text.split('\n')
  process.emitWarning(first, { type: 'SepiolaWarning', detail: rest.join('\n') })
}

/** Whether the status overlooks a missing OSD or gateway. The monitors learn of a failure only after a while. */
function isOutdated({ status, missing }: StartupResult): boolean {
  if (!status) return false
  const lost = (kind: string): number => missing.filter(({ name }) => name.startsWith(`${kind}.`)).length
  return status.osdmap.num_osds - status.osdmap.num_up_osds < lost('osd') || (status.health.status === 'HEALTH_OK' && lost('rgw') > 0)
}

export function healthAtStart(result: StartupResult): string {
  const health = result.status?.health.status ?? 'NO_QUORUM'
  return health === 'HEALTH_OK' && isOutdated(result) ? 'HEALTH_WARN' : health
}

/** Passes each warning to `warn`. Missing daemons are also written to the cluster log if there is a quorum. */
export function warnAboutStartup(
  cluster: AdviceContext & { log(text: string): Promise<void> },
  { status, missing, waiting }: StartupResult,
  warn: (text: string) => void,
): void {
  for (const daemon of missing) {
    const text = describeMissing(cluster, daemon, status && allActive(status) ? 'all' : 'some')
    warn(text)
    if (status)
      cluster.log(text.split('\n', 1)[0] as string).catch(logFailure(processLog, 'cannot write to the cluster log', isInterruption)) // the warning has already been reported
  }
  const without = missing.length > 0 ? ` without ${namesOf(missing)}` : ''
  if (!status) warn(`${waiting}; this machine's daemons are running and will serve requests as soon as there is a quorum`)
  else if (isOutdated({ status, missing })) warn(`the cluster is up${without}, but its status does not show this yet`)
  else if (without || status.health.status !== 'HEALTH_OK') warn(`the cluster is up${without}: ${describe(status)}`)
}

export function warnAboutUpgrade({ status }: StartupResult, warn: (text: string) => void): void {
  // The public type omits this part of the reply.
  if ((status as Replies['status'] | undefined)?.upgrade?.finalized !== false) return
  warn(
    "the upgrade is not finalized, so some new features are off, and the previous release can still run this server. When you no longer need to go back, run 'sepiola upgrade finalize'",
  )
}
