// Pool lookup for records that refer to a pool by id.
import { type IoCtx, RadosError } from '../../librados/types.ts'

/** @throws RadosError ENOENT naming the pool. */
export async function openPoolById(io: IoCtx, poolId: number, namespace: string, what: string): Promise<IoCtx> {
  if (poolId === io.poolId) return namespace === io.namespace ? io : io.withNamespace(namespace)
  const find = () => io.client.listPools().find(({ id }) => id === poolId)
  // The client that wrote the record may have had a newer OSDMap.
  if (!find()) await io.client.waitForLatestOsdMap()
  const pool = find()
  if (!pool) throw new RadosError('ENOENT', `${what} is stored in pool ${poolId}, which does not exist`)
  return io.client.openPool(pool.name, { namespace })
}
