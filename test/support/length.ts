// The length of a test run. `npm test` runs only part of some tests, which `npm run test:long` runs completely.

/** `npm run test:long` sets the variable, and includes every file that imports this module (scripts/test-plan.ts). */
export const isLong = process.env['SEPIOLA_TEST_LONG'] === '1'

/** Arguments of `sepiola up` for client tests in which no OSD fails. One replica is a third of the work. */
export const SOUND_OSDS = ['--osds', isLong ? '3' : '1']
