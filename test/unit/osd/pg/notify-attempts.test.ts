// Several attempts of a notify can wait at a primary, and finish in any order. The client accepts only the reply to its latest attempt.
import { expect, test } from 'vitest'
import { EMPTY_BYTES, silentLogger } from '../../../../src/base/mod.ts'
import { SimWorld } from '../../../../src/env/sim/mod.ts'
import type { ClientOp } from '../../../../src/osd/common/client-op.ts'
import type { ObjectContext } from '../../../../src/osd/core/mod.ts'
import { PgWatches, type WatchHost } from '../../../../src/osd/pg/watches.ts'

const silentWatcher = { client: 'client.w', nonce: 1, cookie: '1', addr: '10.0.0.1:0/1', timeoutMs: 30_000 }
const context = { exists: true, info: { watchers: [silentWatcher] } } as unknown as ObjectContext
const request = { oid: { name: 'x', namespace: '', hash: 0, snap: 0 }, reqid: { client: 'client.n', incarnation: 1, tid: 1 }, done() {} }

test.each(['012', '021', '102', '120', '201', '210'])('attempts in the order %s get one reply, for the latest', async (order) => {
  const world = new SimWorld({ seed: 1 })
  const [answered, abandoned]: [number[], number[]] = [[], []]
  const watches = new PgWatches({
    ...{ env: world.process('osd.0'), log: silentLogger, pool: 1, intervalSince: 1 },
    map: { isBlocklisted: () => false } as unknown as WatchHost['map'],
    answer: ({ attempt }) => answered.push(attempt),
    abandon: ({ attempt }) => abandoned.push(attempt),
    changeWatchers: async () => {},
  })
  for (const attempt of [...order].map(Number))
    watches.carryOut({ ...request, attempt } as ClientOp, context, [{ kind: 'notify', step: 0, timeoutMs: 100, payload: EMPTY_BYTES }], [])
  await world.run(200)
  expect([answered, abandoned.sort()]).toEqual([[2], [0, 1]])
})
