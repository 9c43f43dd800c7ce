// The Ceph release whose map encoding is used: Pacific.
export const RELEASE = 16
