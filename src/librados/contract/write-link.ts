// The order of writes to different objects, without a wait between them (../objecter/links.ts). Only Sepiola's gateway uses it.

/**
 * Stands for one write, so that later writes can follow it. A follower takes effect only after its leader has taken effect, even
 * across a power cut, so the caller need not wait for the leader. If the leader fails, the follower fails with ECANCELED, and its outcome
 * is unknown if that of the leader is.
 */
export interface WriteLink {
  /** The link of a write that has been submitted. */
  readonly leader?: WriteLink | undefined
}
