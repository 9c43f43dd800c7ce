// The manager's background work, which is retried after a failure.
import { Worker } from '../env/mod.ts'
import type { ManagerHost } from '../mon/types.ts'

const RETRY_MS = 5000

/**
 * Returns a worker that logs and retries a failed round. Its owner does not await `stop`, because a round that waits for the cluster ends
 * only when the manager abandons its connection.
 * @param round returns the delay in milliseconds before the next round, or undefined if no work is left.
 */
export function retryingWorker(host: Pick<ManagerHost, 'env' | 'log'>, what: string, round: () => Promise<number | undefined>): Worker {
  const worker: Worker = new Worker(host.env, round, (error) => {
    if (!worker.isStopped) host.log.warn({ error: (error as Error).message }, `${what} failed and will be retried`)
    return RETRY_MS
  })
  return worker
}
