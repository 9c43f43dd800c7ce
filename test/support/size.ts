// The size at which tests run, from SEPIOLA_TEST_SIZE. Each run sets the variable to its own name.
// A test file that depends on the size is named `*.scaled.test.ts`, so that the later runs repeat it.

export const SIZES = ['short', 'long', 'release'] as const
export type Size = (typeof SIZES)[number]

export function parseSize(text: string): Size {
  const found = SIZES.find((name) => name === text)
  if (!found) throw new Error(`'${text}' is not a test size; use ${SIZES.join(', ')}`)
  return found
}

export const size = parseSize(process.env['SEPIOLA_TEST_SIZE'] || 'short')

/** Guard a test with `if (atLeast(...))` instead of skipping it, because a skipped test is reported as a gap of this machine. */
export const atLeast = (least: Size): boolean => SIZES.indexOf(size) >= SIZES.indexOf(least)

/** Returns the value of the largest listed size that this run reaches, or else the value of the smallest listed size. */
export function sized<T>(values: { readonly [name in Size]?: T }): T {
  const listed = SIZES.filter((name) => name in values)
  return values[listed.findLast(atLeast) ?? listed[0]!] as T
}

/** Arguments of `sepiola up` for client tests in which no OSD fails. One replica is a third of the work. */
export const SOUND_OSDS = ['--osds', sized({ short: '1', release: '3' })]

/** Returns the rows of a table that this run has time for. `stride` must share no factor with the sizes of the table's dimensions. */
export const sampled = <T>(rows: readonly T[], stride: number): T[] => rows.filter((_, n) => atLeast('release') || n % stride === 0)
