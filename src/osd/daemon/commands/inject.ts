// `ceph tell osd.N injectdataerr POOL OBJNAME`: makes this OSD's copy of an object unreadable, as a bad sector would.
import { SepiolaError } from '../../../base/mod.ts'
import type { CommandArgs } from '../../common/pg-command.ts'
import type { CommandHost } from './host.ts'

/** @returns what was done, in words. @throws SepiolaError EINVAL, ENOENT. */
export async function injectDataError(
  { map, pgs, store, scrubs, whoami }: Pick<CommandHost, 'map' | 'pgs' | 'store' | 'scrubs' | 'whoami'>,
  { pool: poolName, objname: name }: CommandArgs,
): Promise<string> {
  if (typeof poolName !== 'string' || typeof name !== 'string') throw new SepiolaError('EINVAL', 'injectdataerr takes a pool and an object')
  const pool = map.poolByName(poolName)
  if (!pool) throw new SepiolaError('ENOENT', `there is no pool '${poolName}'`)
  const oid = { hash: map.objectHash(name), namespace: '', name, snap: 0 }
  const { seed } = map.hashToPg(pool, oid.hash)
  const pg = [...pgs.values()].find(({ core }) => core.pg.pool === pool.id && core.pg.seed === seed)
  const stat = pg && (await store.stat(pg.cid, oid))
  if (!stat) throw new SepiolaError('ENOENT', `osd.${whoami} has no copy of '${name}' in pool '${poolName}'`)
  if (stat.size === 0) throw new SepiolaError('EINVAL', `'${name}' has no bytes to damage`)
  if (!store.injectReadError) throw new SepiolaError('EOPNOTSUPP', 'the object store of this OSD cannot inject read errors')
  store.injectReadError(pg.cid, oid)
  scrubs.clog('info', `injected a read error into ${poolName}/${name}`)
  return `osd.${whoami} can no longer read its copy of '${name}' in PG ${pg.cid}`
}
