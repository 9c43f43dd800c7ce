// Opens the S3 gateway's store on either side of a migration.
import { Options, silentLogger } from '../../../base/mod.ts'
import { Store } from '../../../rgw/service/store.ts'
import { defaultLimits, ensurePools, gatewayApplication, gatewayPoolNames } from '../../../rgw/stored-format.ts'
import type { Side } from '../job.ts'

/** Whether a gateway has created all its pools, so that opening the store changes nothing. */
export function hasGateway({ rados, kind }: Side): boolean {
  return Object.values(gatewayPoolNames(kind)).every((name) => {
    const pool = rados.osdMap.poolByName(name)
    return pool !== undefined && (kind === 'sepiola' || Object.hasOwn(pool.application, gatewayApplication(kind)))
  })
}

/** Creates the gateway's pools if they are missing. Listings through this store never repair the index. */
export async function storeOn({ rados }: Side): Promise<Store> {
  const limits = { ...defaultLimits, pendingStaleMs: Number.POSITIVE_INFINITY }
  return new Store({ env: rados.env, pools: await ensurePools(rados), options: new Options(), log: silentLogger, limits })
}
