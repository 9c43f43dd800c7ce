// The geometry of the cell grid: cell size, hit testing and keyboard navigation.

export interface Grid {
  readonly count: number
  readonly columns: number
  /** The distance between adjacent cells, in CSS pixels. */
  readonly pitch: number
}

const PITCH_MIN = 3
const PAGE_ROWS = 10

/** Returns the pitch at which `count` cells cover about `area` square pixels. */
export const pitchFor = (count: number, area: number, max: number): number =>
  Math.max(PITCH_MIN, Math.min(max, Math.floor(Math.sqrt(area / Math.max(1, count)))))

export const cornerOf = ({ columns, pitch }: Grid, index: number): { left: number; top: number } => ({
  left: (index % columns) * pitch,
  top: Math.floor(index / columns) * pitch,
})

export function cellAt({ count, columns, pitch }: Grid, x: number, y: number): number | undefined {
  const index = Math.floor(y / pitch) * columns + Math.floor(x / pitch)
  return x >= 0 && y >= 0 && x < columns * pitch && index < count ? index : undefined
}

/** Returns the cell that a key moves to, or undefined if it is not a navigation key. */
export function cellAfter({ count, columns }: Grid, index: number, key: string): number | undefined {
  const page = columns * PAGE_ROWS
  const step = {
    ArrowLeft: -1,
    ArrowRight: 1,
    ArrowUp: -columns,
    ArrowDown: columns,
    PageUp: -page,
    PageDown: page,
    Home: -count,
    End: count,
  }[key]
  return step === undefined ? undefined : Math.max(0, Math.min(count - 1, index + step))
}
