// The Ceph release whose map encoding is used: Pacific.
export const RELEASE = 16
/** The feature bits of that release. */
export const FEATURES = 0x3f01_cfbd_fffd_ffffn
