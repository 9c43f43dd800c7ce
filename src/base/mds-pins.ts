// Ceph's limits for the pins of a directory. The MDS applies them to Ceph's clients, and the manager to its commands.
import { SepiolaError } from './errors.ts'

const RANKS_MAX = 256
/** The default of Ceph's `mds_export_ephemeral_random_max`. */
const RANDOM_SHARE_MAX = 0.01

/** Returns the error with which Ceph refuses this value of the xattr, if it does. */
export function pinRefusal(xattr: string, value: number): SepiolaError | undefined {
  if (xattr === 'ceph.dir.pin' && value >= RANKS_MAX)
    return new SepiolaError('EDOM', `invalid rank ${value}: expected a rank below ${RANKS_MAX}, or -1 for none`)
  if (xattr !== 'ceph.dir.pin.random' || (value >= 0 && value <= RANDOM_SHARE_MAX)) return undefined
  const code = value >= 0 && value <= 1 ? 'EINVAL' : 'EDOM'
  return new SepiolaError(code, `invalid random pin ${value}: expected a share from 0 to ${RANDOM_SHARE_MAX}`)
}
