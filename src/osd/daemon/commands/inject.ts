// The command `ceph tell osd.N injectdataerr POOL OBJNAME`. It makes this OSD's replica of an object unreadable, like a bad sector.
import { READ_ERROR_LOGGED } from '../../../base/log-lines.ts'
import { SepiolaError } from '../../../base/mod.ts'
import type { CommandArgs } from '../../common/pg-command.ts'
import type { CommandHost } from './host.ts'

/** @returns a message that describes the result. @throws SepiolaError EINVAL, ENOENT. */
export async function injectDataError(
  { map, pgs, store, scrubs, whoami }: Pick<CommandHost, 'map' | 'pgs' | 'store' | 'scrubs' | 'whoami'>,
  { pool: poolName, objname: name }: CommandArgs,
): Promise<string> {
  if (typeof poolName !== 'string' || typeof name !== 'string')
    throw new SepiolaError('EINVAL', 'injectdataerr requires a pool name and an object name')
  const pool = map.poolByName(poolName)
  if (!pool) throw new SepiolaError('ENOENT', `pool '${poolName}' does not exist`)
  const oid = { hash: map.objectHash(name), namespace: '', name, snap: 0 }
  const { seed } = map.hashToPg(pool, oid.hash)
  const pg = [...pgs.values()].find(({ core }) => core.pg.pool === pool.id && core.pg.seed === seed)
  const stat = pg && (await store.stat(pg.cid, oid))
  if (!stat) throw new SepiolaError('ENOENT', `osd.${whoami} has no replica of '${name}' in pool '${poolName}'`)
  if (stat.size === 0) throw new SepiolaError('EINVAL', `cannot inject a read error: object '${name}' is empty`)
  if (!store.injectReadError)
    throw new SepiolaError('EOPNOTSUPP', "cannot inject a read error: this OSD's object store does not support it")
  store.injectReadError(pg.cid, oid)
  scrubs.clog('info', `${READ_ERROR_LOGGED}${poolName}/${name}`)
  return `osd.${whoami} can no longer read its replica of '${name}' in PG ${pg.cid}`
}
