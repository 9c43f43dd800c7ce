// The length of a test run. `npm test` runs only part of some tests, `npm run test:long` runs more, and `npm run test:release` runs all.

/** Set in the long run and in the release run. The long run includes every file that uses this constant (scripts/test-plan.ts). */
export const isLong = process.env['SEPIOLA_TEST_LONG'] === '1'
/** Set in the release run, which includes every file that uses this constant or `SOUND_OSDS`. */
export const isRelease = process.env['SEPIOLA_TEST_RELEASE'] === '1'

/** Arguments of `sepiola up` for client tests in which no OSD fails. One replica is a third of the work. */
export const SOUND_OSDS = ['--osds', isRelease ? '3' : '1']
