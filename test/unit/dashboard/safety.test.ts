// The figures of a server's first card never promise more than the PGs report.
import { expect, test } from 'vitest'
import { copiesOf, type PgReport, scrubsOf } from '../../../cluster/safety/summary.ts'

const stamp = (day: number): string => `2030-01-0${day}T00:00:00.000000+0000`
const pg = (acting: number[], sums: Partial<PgReport['stat_sum']> = {}, more: Partial<PgReport> = {}): PgReport => ({
  ...{ pgid: '1.0', state: 'active+clean', acting, last_deep_scrub: "0'0", last_deep_scrub_stamp: stamp(1), ...more },
  stat_sum: { num_objects: 10, num_objects_degraded: 0, num_objects_unfound: 0, num_scrub_errors: 0, ...sums },
})
/** The letter is the machine. OSDs 0 and 1 share a disk. */
const places = new Map(['a1', 'a1', 'a2', 'b1', 'c1'].map((disk, osd) => [osd, { disk, machine: disk.charAt(0) }]))
const coded = { size: 3, dataChunks: 2 }

test.for<[string, { size: number }, PgReport[], [count: number, disks: number, machines: number, spareDisks: number] | undefined]>([
  ['one disk', { size: 1 }, [pg([0])], [1, 1, 1, 0]],
  ['two OSDs on one disk', { size: 2 }, [pg([0, 1])], [2, 1, 1, 0]],
  ['two disks', { size: 2 }, [pg([0, 2])], [2, 2, 1, 1]],
  ['three machines', { size: 3 }, [pg([0, 3, 4])], [3, 3, 3, 2]],
  ['one badly placed PG', { size: 2 }, [pg([0, 3]), pg([0, 1])], [2, 1, 1, 0]],
  ['an OSD that is down', { size: 3 }, [pg([0, 3, 9], { num_objects_degraded: 10 })], [2, 2, 2, 1]],
  ['a second copy that is being filled', { size: 2 }, [pg([0, 2], { num_objects_degraded: 4 })], [1, 1, 1, 0]],
  ['a damaged copy', { size: 3 }, [pg([0, 1, 3], { num_scrub_errors: 1 })], [2, 1, 1, 0]],
  ['shards on three disks', coded, [pg([0, 2, 3])], [3, 3, 2, 1]],
  ['two shards on one disk', coded, [pg([0, 1, 3])], [3, 2, 2, 0]],
  ['a stale PG', { size: 1 }, [pg([0], {}, { state: 'stale+active+clean' })], undefined],
  ['no OSD that is up', { size: 1 }, [pg([9])], undefined],
  ['an unfound object', { size: 2 }, [pg([0, 2], { num_objects_unfound: 1 })], undefined],
])('the copies are counted with %s', ([, pool, pgs, expected]) => {
  const found = copiesOf(pgs, [{ id: 1, ...pool }], places)
  expect(found && [found.count, found.disks, found.machines, found.spareDisks]).toEqual(expected)
})

test('the creation of a PG is not a scrub, and the oldest PG limits what counts as checked', () => {
  expect(scrubsOf([pg([0])])).toEqual({ isRunning: false, errors: 0 })
  const scrubbed = pg([0], { num_scrub_errors: 2 }, { last_deep_scrub: "5'7", last_deep_scrub_stamp: stamp(3) })
  expect(scrubsOf([scrubbed, pg([0])])).toMatchObject({ latestMs: Date.UTC(2030, 0, 3), completeMs: Date.UTC(2030, 0, 1), errors: 2 })
})
