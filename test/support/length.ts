// How far tests go: `npm test` has the time for a part of some, which `npm run test:long` runs whole.

/** `npm run test:long` sets the variable, and includes every file that imports this module (scripts/test-plan.ts). */
export const isLong = process.env['SEPIOLA_TEST_LONG'] === '1'

/** For `sepiola up`, in tests of clients in which no OSD fails: one copy is a third of the work. */
export const SOUND_OSDS = ['--osds', isLong ? '3' : '1']
