// The size at which tests run, from SEPIOLA_TEST_SIZE. Each run sets the variable to its own name.
// A test file that depends on the size is named `*.scaled.test.ts`. It runs only at the largest size that was asked for, so each size must
// cover what the smaller sizes cover.

export const SIZES = ['short', 'long', 'release', 'campaign'] as const
export type Size = (typeof SIZES)[number]
/** A value for some sizes. A size without a value has the value of the next smaller size. */
export type BySize<T> = { readonly [name in Size]?: T }

export function parseSize(text: string): Size {
  const found = SIZES.find((name) => name === text)
  if (!found) throw new Error(`'${text}' is not a test size; use ${SIZES.join(', ')}`)
  return found
}

export const size = parseSize(process.env['SEPIOLA_TEST_SIZE'] || 'short')

export const reaches = (given: Size, least: Size): boolean => SIZES.indexOf(given) >= SIZES.indexOf(least)

/** Guard a test with `if (atLeast(...))` instead of skipping it, because a skipped test is reported as a gap of this machine. */
export const atLeast = (least: Size): boolean => reaches(size, least)

/** Returns the value of the largest listed size that `given` reaches. */
export function valueAt<T>(given: Size, values: BySize<T>): T | undefined {
  const found = SIZES.findLast((name) => name in values && reaches(given, name))
  return found && values[found]
}

/** Returns the value for this run. If the run is smaller than all listed sizes, it is the value of the smallest. */
export const sized = <T>(values: BySize<T>): T => (valueAt(size, values) ?? values[SIZES.find((name) => name in values)!]) as T

/** Arguments of `sepiola up` for client tests in which no OSD fails. One replica is a third of the work. */
export const SOUND_OSDS = ['--osds', sized({ short: '1', release: '3' })]

/** Returns the rows of a table that this run has time for. `stride` must share no factor with the sizes of the table's dimensions. */
export const sampled = <T>(rows: readonly T[], stride: number): T[] => rows.filter((_, n) => atLeast('release') || n % stride === 0)
