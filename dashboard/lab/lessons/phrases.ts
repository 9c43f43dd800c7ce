// Formats lists and durations for the lessons' texts.

export const and = (names: readonly string[]): string => listed(names, ', ', ' and ')
export const andZh = (names: readonly string[]): string => listed(names, '、', ' 和 ')

const listed = (names: readonly string[], comma: string, last: string): string =>
  names.length > 1 ? `${names.slice(0, -1).join(comma)}${last}${names.at(-1)}` : names.join()

export const duration = (ms: number): string => (ms >= 1000 ? `${(ms / 1000).toFixed(1)} s` : `${ms.toFixed(ms < 10 ? 1 : 0)} ms`)
