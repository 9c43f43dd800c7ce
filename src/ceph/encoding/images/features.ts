// RBD image features: the bits of the header keys `features` and `op_features`, with the names that `rbd` prints.

export const ImageFeature = {
  layering: 1,
  striping: 2,
  'exclusive-lock': 4,
  'object-map': 8,
  'fast-diff': 16,
  'deep-flatten': 32,
  journaling: 64,
  'data-pool': 128,
  /** Set while any OpFeature is set. */
  operations: 256,
  migrating: 512,
  'non-primary': 1024,
  'dirty-cache': 2048,
} as const

/** Features that a client must support for maintenance operations on an image, but not for reads and writes. */
export const OpFeature = { 'clone-parent': 1, 'clone-child': 2, group: 4, 'snap-trash': 8 } as const
