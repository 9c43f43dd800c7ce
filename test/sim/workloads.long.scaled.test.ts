// Every workload on one seed, and in the release run on enough seeds to reach the events that matter. A seed passes only if all checks
// of its workload pass. A failure prints the command that replays it. `npm run tool -- campaign` searches new seeds.
import { expect, test } from 'vitest'
import { atLeast } from '../support/size.ts'
import type { Counts, WorkloadName } from './job.ts'
import { pass } from './pass.ts'
import { merged } from './workloads.ts'

interface Row {
  readonly guarantee: string
  readonly workload: WorkloadName
  readonly seeds: readonly number[]
  /** The behaviour of a seed changes with the code. These seeds run, one after another, only while a count is too low. */
  readonly spareSeeds?: readonly number[]
  /** The least number of these operations and faults, in all seeds together. */
  readonly least?: Counts
  /** Each seed runs twice, and must produce the same trace. */
  readonly twice?: boolean
}

const each = (names: string, count = 1): Counts => Object.fromEntries(names.split(' ').map((name) => [name, count]))

const ROWS: readonly Row[] = [
  { guarantee: 'replicated pools stay linearizable, and lose no write', workload: 'objects', seeds: [1, 3] },
  { guarantee: 'the same seed produces the same run, event for event', workload: 'objects', seeds: [11], twice: true },
  { guarantee: 'erasure-coded pools stay linearizable, and lose no write', workload: 'erasure', seeds: [3] },
  {
    guarantee: 'pool snapshots and copies are correct',
    workload: 'poolsnaps',
    seeds: [2, 3, 8, 12],
    least: { readsAtSnapshots: 301, copy: 101 },
  },
  {
    guarantee: 'images are correct although clients die, or are blocklisted while they hold the lock',
    workload: 'rbd',
    seeds: [33, 41, 65, 83],
    least: { imageSteps: 301, fenced: 1 },
  },
  {
    guarantee: 'a file system loses nothing in failovers',
    workload: 'cephfs',
    seeds: [1, 222],
    spareSeeds: [8, 10, 17],
    least: each('takeOvers successors', 5),
  },
  {
    guarantee: 'versions, locks, lifecycle and events are correct',
    workload: 's3',
    seeds: [2, 3, 5],
    least: each('expired moved movesWithData collected refusedEvents AccessDenied'),
  },
  {
    guarantee: 'every acknowledged version reaches both targets, despite killed gateways and outages',
    workload: 'replication',
    seeds: [2],
    least: each('versions delivered removedMarkers cutRequests'),
  },
  {
    guarantee: 'clients are served, and the maps settle, under each kind of lasting link fault',
    workload: 'liveness',
    seeds: [28, 15, 23, 52, 67, 26, 48],
    least: each('cut one-way chain mtu loss slow flap objects image s3 files health'),
  },
  { guarantee: 'writes go on after full disks of both kinds of store', workload: 'space', seeds: [2, 7, 10], least: { wentOn: 11 } },
  { guarantee: 'a cluster fills, deletes and fills again', workload: 'fulldisk', seeds: [1, 2, 6], least: { refused: 3 } },
  {
    guarantee: 'no read is wrong and no data is lost while OSDs lose records one after another',
    workload: 'lostrecords',
    seeds: [4, 7, 8],
    least: { noticed: 1 },
  },
  {
    guarantee: 'a PG with lost records becomes active only if an OSD has all acknowledged writes',
    workload: 'lostpgs',
    seeds: [5, 6, 7, 8],
    least: each('one two latest only'),
  },
  {
    guarantee: 'the health is an error exactly while objects are known to be unreadable',
    workload: 'unreadable',
    seeds: [0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11],
    least: each('change crash data omap overwrite read remove scan touch'),
  },
  {
    guarantee: 'a client reads the contents of each restored state, and all replicas agree',
    workload: 'states',
    seeds: [1, 2, 3],
    least: each('inPlace restarts'),
  },
  {
    guarantee: 'nothing is lost or forked while monitors are added and removed, and clients follow',
    workload: 'membership',
    seeds: [6],
    least: each('added removed toldToEnd', 4),
  },
  {
    guarantee: 'one disk grows to three balanced machines without a failed S3 request',
    workload: 'grow',
    seeds: [1],
    least: { upmaps: 1 },
  },
  {
    guarantee: 'a monitor that is behind the OSDs recovers the cluster, and no daemon follows the old monitors',
    workload: 'monrecovery',
    seeds: [1],
    least: each('mapsBehind secondQuorums'),
  },
  {
    guarantee: 'the format rises only when every daemon supports it, and then keeps older daemons out',
    workload: 'upgrade',
    seeds: [1, 2],
    least: { refused: 2 },
  },
  {
    guarantee: 'work that the manager has accepted is finished across changes of leader',
    workload: 'manager',
    seeds: [1, 2],
    least: { 'fs subvolume snapshot clone': 2 },
  },
  { guarantee: 'a backup holds the state of one instant', workload: 'backup', seeds: [3], least: { restores: 2 } },
  {
    guarantee: 'a migration that is killed and loses responses copies each version exactly once',
    workload: 'migration',
    seeds: [2],
    least: each('versions copied cutRequests'),
  },
  { guarantee: 'a server survives crashes, a full disk and bad sectors', workload: 'server', seeds: [1, 2, 45, 256] },
  { guarantee: 'staged uploads and leased downloads survive lost replies, crashes and a second OSD', workload: 'loans', seeds: [1, 2] },
  {
    guarantee: 'resends, backoffs, fencing and renewals of tickets do no harm',
    workload: 'ceph-objects',
    seeds: [70],
    spareSeeds: [74, 154, 138, 146, 168, 156],
    least: {
      ...each('resentForPrimary resentForReset resentForBackoff resentForSplit resentForUnpaused resentForFull'),
      ...each('lingersResent blocklisted refusedAsFenced ticketsRenewed idsReclaimed arrivalsListed'),
    },
  },
  { guarantee: "a pool's snapshots are correct, and the run repeats", workload: 'ceph-poolsnaps', seeds: [53], twice: true },
  {
    guarantee: "Ceph's clients and a native client share files",
    workload: 'ceph-cephfs',
    seeds: [1],
    spareSeeds: [2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12],
    least: each('reconnects replayed silentOpens uncachedWrites answeredWhileFlushing localChmods'),
  },
  { guarantee: "Sepiola's librados keeps its guarantees in an erasure-coded pool", workload: 'ceph-librados', seeds: [1] },
  { guarantee: "Sepiola's librados reads pool snapshots, and the run repeats", workload: 'ceph-librados', seeds: [13], twice: true },
  { guarantee: "images are correct in Ceph's protocol", workload: 'ceph-rbd', seeds: [1] },
  { guarantee: "S3 is correct in Ceph's protocol", workload: 'ceph-s3', seeds: [7] },
]

const firstSeeds: readonly Row[] = ROWS.filter((row) => row === ROWS.find(({ workload }) => workload === row.workload)).map(
  ({ workload, seeds }) => ({ workload, guarantee: 'its checks pass', seeds: seeds.slice(0, 1) }),
)
const rows = atLeast('release') ? ROWS : firstSeeds
const traces = new Set<string>()

test.for(rows.map((row) => [row.workload, row.guarantee, row] as const))('%s: %s', async ([, , row]) => {
  const { workload, seeds, spareSeeds = [], least = {}, twice } = row
  let counts: Counts = {}
  const tooRare = (): string[] => Object.keys(least).filter((name) => (counts[name] ?? 0) < (least[name] as number))
  async function run(seed: number): Promise<void> {
    const { operations, faults, traceHash } = await pass({ workload, seed, twice })
    counts = merged(merged(counts, operations), faults)
    expect(traces, 'the traces of the other seeds').not.toContain(traceHash)
    traces.add(traceHash)
  }
  for (const seed of seeds) await run(seed)
  for (const seed of spareSeeds) if (tooRare().length > 0) await run(seed)
  expect(tooRare(), JSON.stringify(counts)).toEqual([])
})
