// The failures for which Ceph returns another code than Sepiola. Sepiola's own clients keep Sepiola's code.
import { type ErrorCode, negativeErrno } from '../../../../base/mod.ts'

/** The command, Sepiola's code, a part of its message, and Ceph's code. 0 is success. */
type Row = readonly [prefix: string, own: ErrorCode, message: string, ceph: ErrorCode | 0]

const ROWS: readonly Row[] = [
  ['mon ok-to-rm', 'EINVAL', 'it is the last monitor', 'EBUSY'],
  ['mgr module disable', 'EINVAL', 'always-on', 'EPERM'],
  ['osd info', 'ENOENT', 'does not exist', 'EINVAL'],
  ['osd new', 'EEXIST', 'already exists', 'EINVAL'],
  ...['scrub', 'deep-scrub', 'repair'].map((verb): Row => [`osd ${verb}`, 'ENOENT', 'does not exist', 'EAGAIN']),
  ['osd destroy', 'ENOENT', 'does not exist', 0],
  ['osd pool create', 'EINVAL', 'must not be greater than pg_num', 'ERANGE'],
  ['osd pool create', 'ENOENT', 'unknown erasure code profile', 'EINVAL'],
  ['osd pool get', 'EINVAL', 'is not set on pool', 'ENOENT'],
  ['osd pool get', 'EINVAL', 'is not applicable', 'EACCES'],
  ['osd pool set', 'EINVAL', 'is not applicable', 'EACCES'],
  ['osd pool set', 'EPERM', 'size of an erasure-coded pool', 'EOPNOTSUPP'],
  ['osd crush add-bucket', 'ENOENT', 'CRUSH type', 'EINVAL'],
  ['osd crush rule create-simple', 'ENOENT', 'CRUSH type', 'EINVAL'],
  ['osd crush rule create-replicated', 'ENOENT', 'CRUSH type', 'EINVAL'],
  ['mds metadata', 'ENOENT', 'does not exist', 'EINVAL'],
  ['mds fail', 'ENOENT', 'does not exist', 0],
  ['mds repaired', 'EINVAL', 'invalid MDS role', 'ENOENT'],
]

export function cephCode(prefix: string, rc: number, message: string): number {
  const ceph = ROWS.find((row) => row[0] === prefix && negativeErrno(row[1]) === rc && message.includes(row[2]))?.[3]
  return ceph === undefined ? rc : ceph && negativeErrno(ceph)
}
