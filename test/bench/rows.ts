// The rows of the benchmark's tables. A target is a ratio to a peer that was measured in the same run.
import type { PeerName } from './sides/side.ts'

/** The loads of fio, and the units of their results. */
export const DISK_UNITS = { write: 'MiB/s', read: 'MiB/s', sync: 'ms' } as const
export type DiskLoad = keyof typeof DISK_UNITS

export interface Row {
  readonly name: string
  readonly what: string
  readonly unit: 'op/s' | 'keys/s' | 'files/s' | 'MiB/s' | 'GB/s' | 'µs' | 'ms' | 's' | 'MiB' | 'syncs' | 'per GiB'
  /** The limit for Sepiola's figure divided by the best peer's: a minimum for a rate, and otherwise a maximum. */
  readonly target?: number
  /** The maximum for Sepiola's own figure, in a row that does not depend on the machine's speed. */
  readonly limit?: number
  /** The peer to which the target refers, instead of the best one. */
  readonly targetPeer?: PeerName
  /** The load of fio that is shown beside a row that the disk bounds. */
  readonly disk?: DiskLoad
  /** The row that measures the same requests on a warm server. */
  readonly warmRow?: string
  /** It is measured only if `--only` selects it. */
  readonly isOptional?: boolean
}

export const isRate = ({ unit }: Row): boolean => unit.endsWith('/s')

const row = (name: string, what: string, unit: Row['unit'], more: Partial<Row> = {}): Row => ({ name, what, unit, ...more })
const all = (more: Partial<Row>, rows: readonly Row[]): Row[] => rows.map((one) => ({ ...more, ...one }))

export const MEMORY_UNDER_LOAD: readonly string[] = ['memory-peak', 'memory-after', 'memory-later']
const memoryRows = (more: Partial<Row> = {}): Row[] => [
  row('memory-idle', 'Memory (PSS) when idle', 'MiB', more),
  row('memory-peak', 'Memory at its peak during the loads', 'MiB'),
  row('memory-after', 'Memory after the loads', 'MiB', more),
  row('memory-later', 'Memory two minutes later', 'MiB'),
]

export const COLD_SECONDS = 5

const readRows = (name: string, what: string, unit: Row['unit'], more: Partial<Row> = {}): Row[] => [
  row(`${name}-first`, `${what}, first read`, unit, more),
  row(name, `${what}, cached`, unit, more),
]
const ofMinio = (target: number): Partial<Row> => ({ target, targetPeer: 'minio' })

export const serverRows: readonly Row[] = [
  row('s3-4k-put', 'PUT 4 KiB', 'op/s', ofMinio(2.3)),
  row('s3-4k-get', 'GET 4 KiB', 'op/s', ofMinio(2.1)),
  row('s3-4k-head', 'HEAD', 'op/s', ofMinio(2.5)),
  row('s3-4k-list', 'List 1,000 keys', 'op/s', { target: 1.5 }),
  row('s3-4k-delete', 'DELETE', 'op/s'),
  row('s3-1m-put', 'PUT 1 MiB', 'op/s', { ...ofMinio(1.3), disk: 'write' }),
  ...readRows('s3-1m-get', 'GET 1 MiB', 'op/s', ofMinio(1.1)),
  row('s3-8m-put', 'PUT 8 MiB', 'MiB/s', { ...ofMinio(1.1), disk: 'write' }),
  ...readRows('s3-8m-get', 'GET 8 MiB', 'MiB/s', ofMinio(1.1)),
  row('cold-put', `PUT 4 KiB, first ${COLD_SECONDS} seconds`, 'op/s', { warmRow: 's3-4k-put' }),
  row('cold-get', `GET 4 KiB, first ${COLD_SECONDS} seconds`, 'op/s', { warmRow: 's3-4k-get' }),
  row('start', 'Time until a new server has stored an object', 's'),
  ...memoryRows(ofMinio(0.7)),
]

export const RESIDENT_PEAK = 'memory-resident'

const collections = (name: string, what: string): Row => row(`gc-${name}`, `Full garbage collections: ${what}`, 'per GiB')

export const everydayRows: readonly Row[] = [
  row('folders-idle', 'List 100 folders', 'op/s', ofMinio(0.7)),
  row('folders-busy', 'List 100 folders while the bucket is written', 'op/s', ofMinio(0.7)),
  row('copy-1g', 'CopyObject of 1 GiB', 'MiB/s', ofMinio(10)),
  row('copy-1g-space', 'New disk space for that copy', 'MiB', { limit: 10 }),
  row('copy-parts', 'UploadPartCopy of 1 GiB, 10 parts at a time', 'MiB/s'),
  row('copy-8m', 'CopyObject of 8 MiB', 'op/s', ofMinio(1)),
  row('https-get-1', 'HTTPS GET 8 MiB, one client', 'MiB/s', ofMinio(0.75)),
  row('https-get-16', 'HTTPS GET 8 MiB, 16 clients', 'MiB/s', ofMinio(0.8)),
  row('https-put-1', 'HTTPS PUT 8 MiB, one client', 'MiB/s', ofMinio(0.8)),
  row('https-put-16', 'HTTPS PUT 8 MiB, 16 clients', 'MiB/s', ofMinio(0.8)),
  row('range-64k', 'Ranges of 64 KiB in a multipart object, one client', 'op/s', ofMinio(1.1)),
  row('range-1m', 'Ranges of 1 MiB in a multipart object, 4 clients', 'op/s'),
  row('one-get', 'GET 4 KiB, one client', 'op/s', ofMinio(1)),
  row('one-put', 'PUT 4 KiB, one client', 'op/s', ofMinio(0.8)),
  row('versioned-1', 'Versioned PUT 4 KiB, one client', 'op/s'),
  row('versioned-syncs', 'Syncs for each such PUT', 'syncs', { limit: 2 }),
  row('versioned-16', 'Versioned PUT 4 KiB, 16 clients', 'op/s'),
  row('delete-1000', 'DeleteObjects of 1,000 keys', 'keys/s', ofMinio(1.8)),
  row('fresh-1m-put', 'PUT 1 MiB, 16 clients, new server', 'op/s', { warmRow: 's3-1m-put' }),
  row('s3-1m-put', 'PUT 1 MiB, 16 clients, warm server', 'op/s'),
  row('fresh-8m-put', 'PUT 8 MiB, 16 clients, new server', 'MiB/s', { warmRow: 's3-8m-put' }),
  row('s3-8m-put', 'PUT 8 MiB, 16 clients, warm server', 'MiB/s'),
  row('rclone-sync', '`rclone sync` of 5,000 files of 4 KiB', 'files/s'),
  row('aws-up', '`aws s3 cp` of 1 GiB, upload', 'MiB/s'),
  row('aws-down', '`aws s3 cp` of 1 GiB, download', 'MiB/s'),
  row(RESIDENT_PEAK, 'Peak resident memory under these loads', 'MiB', { limit: 350 }),
  collections('http-put', 'PUT'),
  collections('http-get', 'GET'),
  collections('https-put', 'HTTPS PUT'),
  collections('https-get', 'HTTPS GET'),
  collections('sse-put', 'PUT with SSE-S3'),
  collections('sse-get', 'GET with SSE-S3'),
  collections('chunked', 'PUT with an `aws-chunked` body'),
  collections('copy-plain', 'CopyObject'),
  collections('copy-sse', 'CopyObject that encrypts'),
]

const fileRows = (prefix: string, client: string): Row[] => [
  row(`${prefix}-create`, `${client}: create a file`, 'op/s'),
  row(`${prefix}-write`, `${client}: create a file, write 4 KiB and sync it`, 'op/s'),
  row(`${prefix}-stat`, `${client}: stat from a second client`, 'op/s'),
  row(`${prefix}-rename`, `${client}: rename`, 'op/s'),
  row(`${prefix}-unlink`, `${client}: unlink`, 'op/s'),
  row(`${prefix}-512m-write`, `${client}: write and sync a 512 MiB file`, 'MiB/s', { disk: 'write' }),
  row(`${prefix}-512m-read`, `${client}: read that file from a second client`, 'MiB/s'),
]

/** Sepiola should be at least as fast as Ceph in each of these. */
const speedRows = all({ target: 1 }, [
  row('rados-4k-write', 'RADOS: 4 KiB write', 'op/s'),
  row('rados-4k-write-cpu', 'RADOS: CPU time of all OSDs per 4 KiB write', 'µs'),
  row('rados-4k-read', 'RADOS: 4 KiB random read', 'op/s'),
  row('rados-4k-write-1', 'RADOS: latency of a single 4 KiB write', 'ms', { disk: 'sync' }),
  row('rados-4k-read-1', 'RADOS: latency of a single 4 KiB read', 'ms'),
  row('rados-64k-write', 'RADOS: 64 KiB write', 'op/s'),
  row('rados-64k-read', 'RADOS: 64 KiB random read', 'op/s'),
  row('rados-4m-write', 'RADOS: 4 MiB write', 'MiB/s', { target: 1.1, disk: 'write' }),
  row('rados-4m-write-cpu', 'RADOS: CPU time of all OSDs per 4 MiB write', 'ms'),
  row('rados-4m-read', 'RADOS: 4 MiB sequential read', 'MiB/s', { target: 1.1, disk: 'read' }),
  row('stock-4k-write', "Ceph's `rados bench`: 4 KiB write", 'op/s'),
  row('stock-4k-read', "Ceph's `rados bench`: 4 KiB random read", 'op/s'),
  row('stock-4m-write', "Ceph's `rados bench`: 4 MiB write", 'MiB/s', { target: 1.1, disk: 'write' }),
  row('stock-4m-read', "Ceph's `rados bench`: 4 MiB sequential read", 'MiB/s', { target: 1.1, disk: 'read' }),
  row('rbd-4k-write', 'RBD: 4 KiB random write', 'op/s'),
  row('rbd-4k-read', 'RBD: 4 KiB random read', 'op/s'),
  row('rbd-4m-write', 'RBD: 4 MiB sequential write', 'MiB/s', { target: 1.1, disk: 'write' }),
  row('rbd-4m-read', 'RBD: 4 MiB sequential read', 'MiB/s', { target: 1.1, disk: 'read' }),
  row('s3-4k-put', 'S3: PUT 4 KiB', 'op/s'),
  row('s3-4k-put-cpu', 'S3: CPU time of the gateway per 4 KiB PUT', 'µs'),
  row('s3-4k-get', 'S3: GET 4 KiB', 'op/s'),
  row('s3-4k-get-cpu', 'S3: CPU time of the gateway per 4 KiB GET', 'µs'),
  row('s3-4k-head', 'S3: HEAD', 'op/s'),
  row('s3-4k-list', 'S3: list 1,000 keys', 'op/s'),
  row('s3-4k-delete', 'S3: DELETE', 'op/s'),
  row('s3-1m-put', 'S3: PUT 1 MiB', 'op/s', { disk: 'write' }),
  ...readRows('s3-1m-get', 'S3: GET 1 MiB', 'op/s'),
  row('s3-8m-put', 'S3: PUT 8 MiB', 'MiB/s', { target: 1.1, disk: 'write' }),
  ...readRows('s3-8m-get', 'S3: GET 8 MiB', 'MiB/s', { target: 1.1 }),
  ...fileRows('cephfs', 'CephFS'),
  ...all({ isOptional: true }, [
    ...fileRows('stock-cephfs', 'libcephfs'),
    row('stock-cephfs-untar', 'libcephfs: extract a file with the calls that `tar` makes', 'op/s'),
  ]),
])

export const clusterRows: readonly Row[] = [
  ...speedRows,
  row('start', 'Time until a new cluster has stored an S3 object', 's'),
  ...memoryRows(),
  // The remaining rows are measured for Sepiola alone.
  row('start-inline', 'Time until a new cluster is healthy, with all daemons in one process', 's'),
  row('stall-kill', 'Longest write after an OSD is killed (SIGKILL)', 's'),
  row('stall-stop', 'Longest write after an OSD hangs (SIGSTOP)', 's'),
  row('recovery', 'Recovery of 1,000 objects of 1 MiB after an OSD is lost', 'MiB/s'),
  ...all({ isOptional: true }, [
    row('stall-partition', 'Longest write after an OSD is cut off from all others', 's'),
    row('stall-leader', 'Longest write after the leading monitor is killed', 's'),
    row('stall-leader-and-osd', 'Longest write after the leading monitor and an OSD are killed', 's'),
    row('stall-leader-stopped', 'Longest write after the leading monitor hangs and an OSD is killed', 's'),
    row('return-idle', 'Recovery of an OSD that missed 1,000 objects of 1 MiB', 'MiB/s'),
    row('return-busy', 'The same recovery while clients write', 'MiB/s'),
    row('return-p99-before', 'p99 of 4 KiB writes by 2 clients before the recovery', 'ms'),
    row('return-p99-during', 'p99 of 4 KiB writes by 2 clients during the recovery', 'ms'),
    row('nbd-4k-write', 'NBD: 4 KiB random write', 'op/s'),
    row('nbd-4k-read', 'NBD: 4 KiB random read', 'op/s'),
    row('nbd-4m-write', 'NBD: 4 MiB sequential write', 'MiB/s'),
    row('nbd-4m-read', 'NBD: 4 MiB sequential read', 'MiB/s'),
    ...['2-1', '4-2', '8-3'].flatMap((code) => [
      row(`ec-${code}-encode`, `Erasure code ${code.replace('-', '+')}: encode`, 'GB/s'),
      row(`ec-${code}-decode`, `Erasure code ${code.replace('-', '+')}: decode with the maximum number of shards lost`, 'GB/s'),
    ]),
  ]),
]
