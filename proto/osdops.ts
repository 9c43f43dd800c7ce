// Wire constants of the requests between OSDs (osd.proto, scrub.proto). Never reuse a number.

/** PgQuery.type: the information that a primary requests from a replica. */
export const PgQueryType = { info: 1, logSince: 2, fullLog: 3 } as const

/** BackfillReserve.kind: the steps of reserving a recovery or backfill slot. A repeated request changes the priority. */
export const BackfillReserveKind = { request: 1, grant: 2, release: 3, tooFull: 4, revoke: 5 } as const

/** ScrubReserve.kind: the steps of reserving a scrub slot. */
export const ScrubReserveKind = { request: 1, grant: 2, reject: 3, release: 4 } as const
