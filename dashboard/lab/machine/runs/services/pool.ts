// The default service: each name is a RADOS object of one pool.
import { fromUtf8, utf8 } from '../../../../../src/base/mod.ts'
import { pgText } from '../../wire/values.ts'
import type { Service } from './types.ts'

const POOL = 'lab'

export const poolService: Service = {
  pool: POOL,
  create: async (admin, pgNum) => void (await admin.createPool(POOL, { pgNum })),
  async open(rados) {
    const pool = await rados.openPool(POOL)
    return {
      read: (name) => pool.read(name).then(fromUtf8),
      write: (name, value) => pool.writeFull(name, utf8(value)),
      pgOf: (name) => pgText(rados.osdMap.objectToPg(pool.poolId, { name })),
    }
  },
}
