// The categories of PG states, most severe first, and the appearance of their cells.

/** `mark` is an SVG path in a 12 x 12 box, so that colour is never the only indicator. */
export const looks = {
  inactive: { tone: 'error', mark: 'M4 4l4 4M8 4l-4 4' },
  damaged: { tone: 'error', mark: 'M6 3v3.4M6 8.8v.1' },
  unknown: { tone: 'neutral', mark: 'M4.5 4.5a1.5 1.5 0 1 1 1.5 1.7v.5M6 9v.1' },
  peering: { tone: 'accent', mark: 'M3.5 6h.1M6 6h.1M8.5 6h.1' },
  degraded: { tone: 'warn', mark: 'M3.5 6h5' },
  recovering: { tone: 'info', mark: 'M3 6h6M6.5 3.5L9 6 6.5 8.5' },
  misplaced: { tone: 'info', mark: 'M4.7 4v4M7.3 4v4' },
  scrubbing: { tone: 'ok', mark: 'M6 3.8a2.2 2.2 0 1 0 .01 0' },
  clean: { tone: 'ok', mark: '' },
} as const
export type Kind = keyof typeof looks
export const KINDS = Object.keys(looks) as Kind[]

function classify(words: readonly string[]): Kind {
  const has = (...any: string[]): boolean => any.some((word) => words.includes(word))
  if (has('stale', 'unknown')) return 'unknown'
  if (!has('active')) return has('peering', 'activating', 'creating') && !has('down', 'incomplete') ? 'peering' : 'inactive'
  if (has('inconsistent', 'recovery_unfound', 'backfill_unfound', 'failed_repair', 'snaptrim_error')) return 'damaged'
  if (has('laggy', 'wait')) return 'peering'
  if (has('recovering', 'backfilling')) return 'recovering'
  if (has('degraded', 'undersized', 'recovery_wait', 'recovery_toofull')) return 'degraded'
  if (has('remapped', 'backfill_wait', 'backfill_toofull')) return 'misplaced'
  if (has('scrubbing', 'repair')) return 'scrubbing'
  return has('clean') ? 'clean' : 'recovering'
}

/** A cache, bounded by the few hundred possible states. */
const known = new Map<string, Kind>()

export function kindOf(state: string): Kind {
  let kind = known.get(state)
  if (!kind) {
    kind = classify(state.split('+'))
    known.set(state, kind)
  }
  return kind
}

export function countKinds(pgs: readonly { readonly state: string }[]): Map<Kind, number> {
  const counts = new Map<Kind, number>()
  for (const { state } of pgs) {
    const kind = kindOf(state)
    counts.set(kind, (counts.get(kind) ?? 0) + 1)
  }
  return counts
}
