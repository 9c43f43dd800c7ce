// Seeds that once failed, with what they found. They run again in `npm run test:long`; none is ever taken out, though what a seed does changes
// with the code that it runs.
import type { Job } from './job.ts'

export interface Regression extends Job {
  readonly found: string
  /** A quicker test that covers the same bug. */
  readonly heldBy?: string
}

const objects = (found: string, seeds: readonly number[], options: Partial<Regression> = {}): Regression[] =>
  seeds.map((seed) => ({ workload: 'objects', seed, ...options, found }))

export const regressions: readonly Regression[] = [
  // As they were: before clients took snapshots.
  ...objects('a take-over forgot the lease that an earlier take-over was still waiting for', [6660], { snapshots: false, plain: true }),
  ...objects('a reply to an outdated attempt of a write was heeded', [108, 219, 256, 270, 475], { snapshots: false, plain: true }),
  ...objects('a failure that has not been written down', [498], { snapshots: false, plain: true }),
  ...objects('a watch ended while it was being registered', [721], { plain: true }),
  { workload: 'cephfs', seed: 222, plain: true, found: 'an MDS died between making a session and saying so' },
  ...objects('a write whose log entry had been trimmed was done again when its client sent it again', [302]),
  { workload: 'erasure', seed: 1040, found: 'two PGs of shards waited for one another to be recovered' },
  { workload: 'erasure', seed: 2072, found: 'a shard that could not be read for a moment was given up though too few others were left' },
  { workload: 'erasure', seed: 80, found: 'a primary whose own shard was damaged beside its data answered with EIO' },
  { workload: 'erasure', seed: 1404, found: 'what was damaged again while it was mended was answered with EIO' },
  { workload: 'erasure', seed: 52, pgNum: true, found: 'an object of which too few shards had been recovered was answered with EIO' },
  { workload: 'erasure', seed: 2, found: 'an OSD was said to have lost a write that too few members had, and that was undone' },
  { workload: 'rbd', seed: 100303, found: 'a copy was backfilled from one that had yet to get some objects, and took them for gone' },
  { workload: 'rbd', seed: 300043, found: 'a diff called zeros what a flattened clone had of its own' },
  ...objects('what was received in part stayed for ever when another interval began', [336]),
  ...objects('objects stayed unfound though an OSD had them that the log did not reach any more', [97]),
  { workload: 'erasure', seed: 771006, found: 'shards that had been away for long counted as empty' },
  { workload: 'erasure', seed: 771022, found: 'blocks that a disk left damaged, as it should, were taken for errors' },
  ...objects('clocks that stayed hours apart shut everybody out', [732]),
  ...objects('the last copy of an object could not be read for a moment, and was given up for ever', [700080]),
  ...objects(
    'a write that only one copy had stayed there: it had begun to lead an interval since, and was thought to agree with all',
    [2000828],
  ),
  ...objects('an OSD that a fault had yet to start again was started while its store was looked at', [2004494, 2007322, 2007348]),
  { workload: 'erasure', seed: 2000901, found: 'a fault took a place that no OSD has for an OSD' },
  { workload: 'rbd', seed: 2003363, found: 'a copied image was cleared away that had been made whole when its client died' },
  ...objects('the checker could not decide about a history within its steps', [2001819]),
  ...objects('a write into a block that the disk could not read for a moment damaged the only copy', [2002634]),
  ...objects('a PG left an OSD while its copies were compared', [2007139]),
  {
    workload: 'rbd',
    seed: 2007383,
    found: 'clients of images waited for ever: a disk could not be read for a moment, and a block was given up',
  },
  { workload: 'space', seed: 2003969, found: 'recovery filled a disk to the last byte' },
  { workload: 'erasure', seed: 2005741, found: 'a split was a larger transaction than the log takes' },
  ...objects('the warning of many repaired reads could not be taken away', [2021468]),
  { workload: 's3', seed: 44, found: 'a completed upload left the listing before its record went, and held its parts for ever' },
  { workload: 'ceph-space', seed: 27, found: 'a write that was to wait for room got ENOSPC: a disk was full before the map said so' },
  {
    workload: 'ceph-erasure',
    seed: 73,
    heldBy: 'test/unit/mon/core/osdmap/osdmap.test.ts',
    found: 'an OSD got a new address without an epoch that had it down, and nothing was sent again',
  },
  {
    workload: 'ceph-erasure',
    seed: 141,
    heldBy: 'test/unit/osd/clients/gate.test.ts',
    found: 'a write that had waited at the gate overtook those that waited in its PG',
  },
  { workload: 'ceph-garbage', seed: 1, found: 'a request that named a map of the far future kept its room at the gate for ever' },
  { workload: 'ceph-objects', seed: 510, found: 'a listing failed over a damaged record of which other OSDs had good copies' },
  { workload: 'ceph-erasure', seed: 591, found: 'a primary_temp held a merge up for ever' },
  { workload: 'ceph-objects', seed: 734, found: 'a quota that a fault had set outlasted the healing' },
  { workload: 'membership', seed: 217, found: 'a leader did not wait for the lease of a monitor that it still held for dead' },
]
