// The rows of the benchmark's table: each measurement and its target relative to a peer.

export interface Row {
  readonly name: string
  readonly what: string
  readonly unit: 'op/s' | 'MiB/s' | 'ms' | 's' | 'us' | 'MiB' | 'GB/s'
  readonly better: 'higher' | 'lower'
  /** Of Sepiola's figure divided by the peer's, or of Sepiola's own; at least that much where higher is better, else at most. */
  readonly target?: { readonly ratio: number } | { readonly value: number }
  /** Ceph 16.2 (BlueStore, three OSDs, its best settings) on two cores on 2026-11-23: stands in where no peer is measured. */
  readonly given?: number
}

const higher = (name: string, what: string, unit: Row['unit'], given: number, ratio: number): Row => {
  return { name, what, unit, better: 'higher', target: { ratio }, given }
}
const lower = (name: string, what: string, unit: Row['unit'], given: number, target: Row['target'] & object): Row => {
  return { name, what, unit, better: 'lower', target, given }
}
/** A row that is judged only against a peer in the same run. */
const asFast = (name: string, what: string, unit: Row['unit']): Row => ({ name, what, unit, better: 'higher', target: { ratio: 1 } })

export const rows: readonly Row[] = [
  higher('rados-4k-write', 'rados bench: 4 KiB write, 16 in flight', 'op/s', 1290, 2.2),
  lower('rados-4k-write-cpu', 'CPU time of all OSDs per write', 'us', 1300, { ratio: 0.4 }),
  higher('rados-4k-read', '4 KiB random read, 16 in flight', 'op/s', 13_000, 2),
  lower('rados-4k-write-1', '4 KiB write, 1 in flight, latency', 'ms', 2, { ratio: 0.4 }),
  lower('rados-4k-read-1', '4 KiB random read, 1 in flight, latency', 'ms', 0.28, { ratio: 0.8 }),
  higher('rados-64k-write', '64 KiB write, 16 in flight', 'op/s', 1030, 1.3),
  higher('rados-64k-read', '64 KiB random read, 16 in flight', 'op/s', 7060, 1.3),
  higher('rados-4m-write', '4 MiB write, 16 in flight', 'MiB/s', 356, 1.8),
  lower('rados-4m-write-cpu', 'CPU time of all OSDs per write', 'ms', 13.1, { ratio: 0.87 }),
  higher('rados-4m-read', '4 MiB sequential read, 16 in flight', 'MiB/s', 1178, 1.5),
  higher('stock-4k-write', "Ceph's own rados bench on both: 4 KiB write, 16 in flight", 'op/s', 1290, 1.3),
  higher('stock-4k-read', '4 KiB random read, 16 in flight', 'op/s', 13_000, 1.2),
  higher('stock-4m-write', '4 MiB write, 16 in flight', 'MiB/s', 356, 1),
  higher('stock-4m-read', '4 MiB sequential read, 16 in flight', 'MiB/s', 1178, 1),
  higher('rbd-4k-write', 'RBD: 4 KiB random write, 16 in flight, no client cache', 'op/s', 1250, 2),
  higher('rbd-4k-read', '4 KiB random read, 16 in flight', 'op/s', 8130, 1.5),
  higher('rbd-4m-write', '4 MiB sequential write', 'MiB/s', 402, 1.8),
  higher('rbd-4m-read', '4 MiB sequential read', 'MiB/s', 1000, 1),
  higher('s3-4k-put', 'S3: PUT 4 KiB, 16 connections, signed payload', 'op/s', 365, 6),
  { name: 's3-4k-put-cpu', what: 'CPU time of the gateway per request', unit: 'us', better: 'lower', target: { value: 135 } },
  higher('s3-4k-get', 'GET 4 KiB', 'op/s', 2005, 3),
  { name: 's3-4k-get-cpu', what: 'CPU time of the gateway per request', unit: 'us', better: 'lower', target: { value: 73 } },
  higher('s3-1m-put', 'PUT 1 MiB', 'op/s', 124, 1.5),
  higher('s3-1m-get', 'GET 1 MiB', 'op/s', 508, 1.2),
  higher('s3-8m-put', 'PUT 8 MiB', 'MiB/s', 199, 1.5),
  higher('s3-8m-get', 'GET 8 MiB', 'MiB/s', 751, 1),
  higher('cephfs-create', 'CephFS, one client, 1 in flight: create a file', 'op/s', 2403, 1),
  higher('cephfs-write', 'create a file, write 4 KiB, fsync', 'op/s', 210, 2.5),
  higher('cephfs-stat', 'stat by a second client', 'op/s', 1424, 2),
  higher('cephfs-rename', 'rename', 'op/s', 582, 2),
  higher('cephfs-unlink', 'unlink', 'op/s', 1227, 1),
  higher('cephfs-512m-write', 'write and fsync a 512 MiB file', 'MiB/s', 181, 1.5),
  higher('cephfs-512m-read', 'read that file from a second client', 'MiB/s', 512, 1.2),
  asFast('stock-cephfs-create', "Ceph's own libcephfs on both, 1 in flight: create a file", 'op/s'),
  asFast('stock-cephfs-write', 'create a file, write 4 KiB, fsync', 'op/s'),
  asFast('stock-cephfs-stat', 'stat by a second client', 'op/s'),
  asFast('stock-cephfs-rename', 'rename', 'op/s'),
  asFast('stock-cephfs-unlink', 'unlink', 'op/s'),
  asFast('stock-cephfs-untar', 'extract a file of a source tree with the calls of tar', 'op/s'),
  asFast('stock-cephfs-512m-write', 'write and fsync a 512 MiB file', 'MiB/s'),
  asFast('stock-cephfs-512m-read', 'read that file from a second client', 'MiB/s'),
  lower('start-processes', 'new cluster to HEALTH_OK, one process per daemon', 's', 31, { value: 1 }),
  lower('start-inline', 'new cluster to HEALTH_OK, all daemons in one process', 's', 31, { value: 0.3 }),
  lower('memory-idle', 'resident memory of all daemons, idle', 'MiB', 635, { value: 400 }),
  lower('memory-loaded', 'resident memory after a minute of 4 KiB writes', 'MiB', 2100, { ratio: 0.5 }),
  lower('stall-kill', 'longest write after SIGKILL of an OSD', 's', 2.3, { value: 0.7 }),
  lower('stall-stop', 'longest write after SIGSTOP of an OSD', 's', 28, { value: 3 }),
  higher('recovery', 'recovery of 1,000 objects of 1 MiB after an OSD is lost', 'MiB/s', 77, 1),

  { name: 'memory-idle-shared', what: "memory of all daemons, idle, with Node's program counted once", unit: 'MiB', better: 'lower' },
  { name: 'stall-partition', what: 'longest write after an OSD is cut off from all others', unit: 's', better: 'lower' },
  { name: 'stall-leader', what: 'longest write after SIGKILL of the leading monitor', unit: 's', better: 'lower' },
  { name: 'stall-leader-and-osd', what: 'longest write after SIGKILL of the leader and an OSD', unit: 's', better: 'lower' },
  { name: 'stall-leader-stopped', what: 'longest write after SIGSTOP of the leader and SIGKILL of an OSD', unit: 's', better: 'lower' },
  { name: 'return-idle', what: 'recovery of an OSD that missed 1,000 objects of 1 MiB', unit: 'MiB/s', better: 'higher' },
  { name: 'return-busy', what: 'the same recovery while clients write', unit: 'MiB/s', better: 'higher' },
  { name: 'return-p99-before', what: 'p99 of 4 KiB writes by 2 clients before the recovery', unit: 'ms', better: 'lower' },
  { name: 'return-p99-during', what: 'p99 of 4 KiB writes by 2 clients during the recovery', unit: 'ms', better: 'lower' },
  { name: 'nbd-4k-write', what: 'image over NBD (fio): 4 KiB random write, 16 in flight', unit: 'op/s', better: 'higher' },
  { name: 'nbd-4k-read', what: '4 KiB random read, 16 in flight', unit: 'op/s', better: 'higher' },
  { name: 'nbd-4m-write', what: '4 MiB sequential write, 16 in flight', unit: 'MiB/s', better: 'higher' },
  { name: 'nbd-4m-read', what: '4 MiB sequential read, 16 in flight', unit: 'MiB/s', better: 'higher' },
  ...['2-1', '4-2', '8-3'].flatMap((code): Row[] => [
    { name: `ec-${code}-encode`, what: `erasure code ${code.replace('-', '+')}: encode`, unit: 'GB/s', better: 'higher' },
    {
      name: `ec-${code}-decode`,
      what: `erasure code ${code.replace('-', '+')}: decode with the maximum number of shards lost`,
      unit: 'GB/s',
      better: 'higher',
    },
  ]),
]

/** Beside SeaweedFS, one copy on each side: S3 at least as fast. */
export const seaweedRows: readonly Row[] = rows
  .filter(({ name }) => /^s3-\w+-(put|get)$/.test(name))
  .map(({ name, what, unit, better }) => ({ name, what, unit, better, target: { ratio: 1 } }))
