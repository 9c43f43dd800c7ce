// Exit codes: 0 for success and 2 for a usage error. A failed command exits like the corresponding Ceph program. `ceph`, `rbd` and
// `radosgw-admin` commands exit with the errno (2 ENOENT, 16 EBUSY, 22 EINVAL). `rados` and Sepiola's own commands exit with 1.
import { type ErrorCode, errno } from '../../base/errors.ts'

export const FAILED = 1
export const WRONG_USAGE = 2
/** A backup, restore, migration or salvage has finished, but some items are missing from its result. */
export const PARTIAL = 3

/** Returns the errno of an error code, or 1 if the code is not an errno name. */
export const errnoOf = (code: unknown): number => errno[code as ErrorCode] ?? FAILED
