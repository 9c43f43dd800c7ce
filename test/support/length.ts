// The length of a test run. `npm test` runs only part of some tests, `npm run test:long` runs more, and `npm run test:release` runs all.

/** Set in the long run and in the release run. The long run includes every file that uses this constant (scripts/test-plan.ts). */
export const isLong = process.env['SEPIOLA_TEST_LONG'] === '1'
/** Set in the release run, which includes every file that uses this constant, `SOUND_OSDS` or `sampled`. */
export const isRelease = process.env['SEPIOLA_TEST_RELEASE'] === '1'

/** Arguments of `sepiola up` for client tests in which no OSD fails. One replica is a third of the work. */
export const SOUND_OSDS = ['--osds', isRelease ? '3' : '1']

/** Returns the rows of a table that this run has time for. `stride` must share no factor with the sizes of the table's dimensions. */
export const sampled = <T>(rows: readonly T[], stride: number): T[] => rows.filter((_, n) => isRelease || n % stride === 0)
