// The failures for which Ceph returns another code than Sepiola. Sepiola's own clients keep Sepiola's code.
import { findCause, type RefusalReason } from '../../base/causes.ts'
import { givesReason } from '../../base/earlier-texts.ts'
import { type ErrorCode, negativeErrno } from '../../base/mod.ts'
import type { CommandResult } from '../core/common/service.ts'

/** The command, Sepiola's code and Ceph's code, in which 0 is success. The reason is given if Sepiola's code has several. */
type Row = readonly [prefix: string, own: ErrorCode, ceph: ErrorCode | 0, reason?: RefusalReason]

const ROWS: readonly Row[] = [
  ['mon ok-to-rm', 'EINVAL', 'EBUSY', 'last-monitor'],
  ['mgr module disable', 'EINVAL', 'EPERM', 'always-on'],
  ['osd info', 'ENOENT', 'EINVAL'],
  ['osd new', 'EEXIST', 'EINVAL', 'osd-exists'],
  ...['scrub', 'deep-scrub', 'repair'].map((verb): Row => [`osd ${verb}`, 'ENOENT', 'EAGAIN']),
  ['osd destroy', 'ENOENT', 0],
  ['osd pool create', 'EINVAL', 'ERANGE', 'pgp-num-too-large'],
  ['osd pool create', 'ENOENT', 'EINVAL', 'no-such-profile'],
  ['osd pool get', 'EINVAL', 'ENOENT', 'unset-variable'],
  ['osd pool get', 'EINVAL', 'EACCES', 'inapplicable-variable'],
  ['osd pool set', 'EINVAL', 'EACCES', 'inapplicable-variable'],
  ['osd pool set', 'EPERM', 'EOPNOTSUPP', 'erasure-coded-size'],
  ['osd crush add-bucket', 'ENOENT', 'EINVAL', 'no-such-crush-type'],
  ['osd crush rule create-simple', 'ENOENT', 'EINVAL', 'no-such-crush-type'],
  ['osd crush rule create-replicated', 'ENOENT', 'EINVAL', 'no-such-crush-type'],
  ['mds metadata', 'ENOENT', 'EINVAL'],
  ['mds fail', 'ENOENT', 0],
  ['mds repaired', 'EINVAL', 'ENOENT', 'invalid-role'],
]

function translate(prefix: string, rc: number, applies: (reason: RefusalReason | undefined) => boolean): number {
  const ceph = ROWS.find((row) => row[0] === prefix && negativeErrno(row[1]) === rc && applies(row[3]))?.[2]
  return ceph === undefined ? rc : ceph && negativeErrno(ceph)
}

/** Applies the rows with a reason. The monitor that runs the command does this, because a reply has no field for the reason. */
export function withCephCode(prefix: string, result: CommandResult): CommandResult {
  const given = findCause(result, 'command-refused')?.reason
  return given ? { ...result, rc: translate(prefix, result.rc, (reason) => reason === given) } : result
}

/** Applies the other rows to a reply, and also the rows that a leader of an earlier release has not applied. */
export const cephCode = (prefix: string, rc: number, outs: string): number =>
  translate(prefix, rc, (reason) => reason === undefined || givesReason(outs, reason))
