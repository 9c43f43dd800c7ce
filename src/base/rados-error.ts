// The error of a failed call to the cluster. librados exports it, and the layers below librados throw it for a failed monitor command.
import { errorCodeOf, MAX_ERRNO, SepiolaError } from './errors.ts'

/** The error of a failed operation. `code` is the errno name, as in librados. `retriable` is true if the same call may succeed later. */
export class RadosError extends SepiolaError {
  override readonly name: string = 'RadosError'
  /** For a failed `cmpExt` (ECANCELED), the position of the first differing byte, relative to the offset of the comparison. */
  declare readonly mismatchOffset?: number

  /** Creates an error from a negative errno in a reply. */
  static of(rval: number, message: string): RadosError {
    if (rval <= -MAX_ERRNO) return Object.assign(new RadosError('ECANCELED', message), { mismatchOffset: -MAX_ERRNO - rval })
    return new RadosError(errorCodeOf(rval), message)
  }
}
