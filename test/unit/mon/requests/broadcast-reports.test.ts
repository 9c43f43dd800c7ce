// Reports that every monitor keeps in memory reach each monitor, also during an election.
import { expect, test } from 'vitest'
import { pb } from '../../../../proto/mod.ts'
import { EMPTY_BYTES, silentLogger } from '../../../../src/base/mod.ts'
import { PgMapService } from '../../../../src/mon/core/pgmap/service.ts'
import { Dispatch, type DispatchHost } from '../../../../src/mon/requests/dispatch.ts'
import { encodeMessage } from '../../../../src/mon/requests/nested-messages.ts'

test('a monitor in an election keeps the PG statistics that another monitor has broadcast', () => {
  const pgmap = new PgMapService()
  const host = { isInQuorum: false, isLeader: false, context: () => ({}), sessions: () => [] }
  const dispatch = new Dispatch(host as unknown as DispatchHost, [pgmap], silentLogger)
  const pg = { pool: 1, seed: 0 }
  const report = encodeMessage('PgStats', { osd: 0, pgs: [{ pg, state: ['active', 'clean'] }] })
  const envelope = pb.MonForward.encode({ from: 'osd.0', caps: { mon: 'allow profile osd' }, everywhere: true, ...report })

  dispatch.onForward(pb.MonForward.decode(envelope), EMPTY_BYTES, () => {})
  dispatch.termEnded()
  host.isInQuorum = true
  dispatch.wake()

  expect(pgmap.report(pg)?.state).toEqual(['active', 'clean'])
})
