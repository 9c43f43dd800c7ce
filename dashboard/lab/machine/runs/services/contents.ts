// The initial contents of the services. The lessons name them without loading the services' code.

export const BUCKET = 'photos'
export const STRIPE_BYTES = 64 << 10
/** An object of the bucket that fills its head and two stripes. */
export const LARGE = { key: 'holiday.mp4', bytes: 3 * STRIPE_BYTES }

export const IMAGE = 'disk'
export const IMAGE_BYTES = 1 << 30
