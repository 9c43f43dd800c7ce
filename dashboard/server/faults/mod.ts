// Finds candidates for read error injection: the non-empty objects among the first objects of a pool.

import { pgIdString } from '../../../src/base/mod.ts'
import { absent, type Rados } from '../../../src/librados/mod.ts'
import type { PlacedObject } from '../../contract/faults.ts'
import type { ClusterHost } from '../host.ts'
import type { Routes } from '../http/route.ts'
import { answerWithin, READ_MS } from '../timeouts.ts'
import { checkFaultsOffered } from './offered.ts'

const LOOKED_AT_MAX = 200
const OFFERED_MAX = 30
const TIMEOUT_MESSAGE = 'cannot list the pool: some of its PGs are not responding'

async function objectsOf(rados: Rados, pool: string, signal: AbortSignal): Promise<PlacedObject[]> {
  const io = await rados.openPool(pool)
  const found: PlacedObject[] = []
  let lookedAt = 0
  for await (const { oid: name } of io.list({ signal })) {
    const pg = rados.osdMap.objectToPg(io.poolId, { name })
    if (pg && (await absent(io.stat(name, { signal })))?.size) found.push({ name, pg: pgIdString(pg) })
    if (found.length === OFFERED_MAX || ++lookedAt === LOOKED_AT_MAX) break
  }
  return found
}

export const routes = (host: ClusterHost): Routes => ({
  'GET objects': ({ query, signal }) => {
    checkFaultsOffered(host)
    return answerWithin(READ_MS, TIMEOUT_MESSAGE, signal, async (wait) => objectsOf(await host.rados(), query.get('pool') ?? '', wait))
  },
})
