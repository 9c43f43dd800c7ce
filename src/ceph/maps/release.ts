// The Ceph release whose map encoding is used: Pacific.
export const RELEASE = 16
/** The feature bits of that release. */
export const FEATURES = 0x3f01_cfbd_fffd_ffffn
/** The client also has CRUSH_MSR, without which a cluster that has an MSR rule refuses it. */
export const CLIENT_FEATURES = FEATURES | (1n << 38n)
