// Opens the gateway's store for one piece of work. Each store starts with empty caches, so it sees every earlier change.
import type { Rados } from '../../../src/librados/mod.ts'
import { isRefusedByCluster } from '../../../src/rgw/common/errors.ts'
import { openStore } from '../../../src/rgw/mod.ts'
import { Store } from '../../../src/rgw/service/store.ts'
import type { ClusterHost } from '../host.ts'
import { HttpError } from '../http/route.ts'
import { OPERATORS, Shares } from '../http/shares.ts'
import { answerWithin, READ_MS } from '../timeouts.ts'

/** The maximum number of a party's pieces of work that wait for the cluster. They cannot be cancelled. */
const PENDING_MAX = 64
const SILENT = "cannot read the gateway's records: some PGs of its pools are inactive"

interface Connection {
  readonly pending: Shares
  context?: Store['context']
}
const connections = new WeakMap<Rados, Connection>()

export const noGateway = (): HttpError => new HttpError(404, "this cluster has no S3 gateway; add one with 'sepiola up --rgw 1'")

/** @throws HttpError 404, 503 or 504, and any error of `work`. */
export async function withStore<T>(host: ClusterHost, work: (store: Store) => Promise<T>, party = OPERATORS): Promise<T> {
  // Opening the store would create the gateway's pools.
  if (host.layout().rgws.length === 0) throw noGateway()
  const rados = await host.rados()
  host.signal.throwIfAborted()
  const connection = connections.get(rados) ?? { pending: new Shares(PENDING_MAX) }
  connections.set(rados, connection)
  if (!connection.pending.take(party, 1)) throw new HttpError(503, SILENT)
  async function run(): Promise<T> {
    if (!connection.context) {
      const first = await openStore(rados.env, rados)
      await first.stop()
      connection.context = first.context
    }
    const { openId: providers = [], accessKeyId: rootKey } = host.layout().s3
    const store = new Store(connection.context, { signOn: { providers, rootKey } })
    return work(store).finally(() => store.stop())
  }
  return answerWithin(READ_MS, SILENT, host.signal, () => run().finally(() => connection.pending.giveBack(party, 1))).catch(
    (error: unknown) => {
      if (isRefusedByCluster(error)) throw new HttpError(503, `cannot use the gateway's records: ${(error as Error).message}`)
      const cause = error instanceof HttpError && error.message === SILENT ? rados.oldestWait()?.cause : undefined
      throw cause === undefined ? error : new HttpError(504, `cannot read the gateway's records: ${cause}`)
    },
  )
}
