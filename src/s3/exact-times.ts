// An extension of ListObjectVersions. Listings have whole seconds, like HEAD, but a restore must tell apart the writes of one second.

/** With the value `true`, the gateway lists the times of versions with their milliseconds. */
export const EXACT_TIMES_HEADER = 'x-sepiola-exact-times'
