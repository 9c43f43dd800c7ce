// PgCells: every PG as a cell, grouped by pool. For keyboards and screen readers, a pool is a list box whose only option is the cursor.
import './pgs.css'
import { useId, useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks'
import type { Pg, Pool } from '../../contract/live.ts'
import { Empty, formatNumber, go, href, theme, useWidth } from '../kit/mod.ts'
import { picture } from '../live/store.ts'
import { cellAfter, cellAt, cornerOf, pitchFor } from './grid.ts'
import { Counts } from './legend.tsx'
import { cellPainter, type PgFilter } from './paint.ts'
import { text } from './texts.ts'

interface Choice {
  /** PGs that do not match are dimmed. */
  readonly filter?: PgFilter
  readonly selected?: string
  onSelect(pg: string): void
}

const describe = ({ id, state, acting }: Pg): string => `${id} ${state} [${acting.map((osd) => (osd < 0 ? '–' : osd))}]`

function PoolCells(props: Choice & { pool: Pool; pgs: readonly Pg[]; columns: number; pitch: number }) {
  const { pool, pgs, columns, pitch, filter, selected } = props
  const grid = { count: pgs.length, columns, pitch }
  const canvas = useRef<HTMLCanvasElement>(null)
  const option = useRef<HTMLDivElement>(null)
  const id = useId()
  const paint = useMemo(() => cellPainter(grid), [grid.count, columns, pitch, theme.value])
  useLayoutEffect(() => paint(canvas.current as HTMLCanvasElement, pgs, filter), [paint, pgs, filter])

  const chosen = useMemo(() => (selected ? pgs.findIndex((pg) => pg.id === selected) : -1), [selected, grid.count])
  const [moved, setCursor] = useState<number>()
  const cursor = Math.min(moved ?? Math.max(0, chosen), grid.count - 1)
  const boxOf = (index: number) => ({ ...cornerOf(grid, index), width: pitch, height: pitch })
  const select = (index: number | undefined) => index !== undefined && props.onSelect((pgs[index] as Pg).id)
  function point({ offsetX, offsetY }: MouseEvent): number | undefined {
    const index = cellAt(grid, offsetX, offsetY)
    if (index !== undefined) setCursor(index)
    return index
  }
  function press(event: KeyboardEvent): void {
    if (event.altKey || event.metaKey) return
    const next = cellAfter(grid, cursor, event.key)
    if (next !== undefined) {
      setCursor(next)
      requestAnimationFrame(() => option.current?.scrollIntoView({ block: 'nearest' }))
    } else if (event.key === 'Enter' || event.key === ' ') select(cursor)
    else return
    event.preventDefault()
  }

  return (
    <div class="pgs-pool" style={{ width: `${columns * pitch}px` }}>
      <div class="pgs-pool-name">
        <a href={href('pgs', { pool: pool.name })} title={pool.name}>
          {pool.name}
        </a>
        <span>{formatNumber(grid.count)}</span>
      </div>
      <div
        class="pgs-grid"
        role="listbox"
        tabIndex={0}
        aria-label={text.ofPool(pool.name)}
        aria-activedescendant={`${id}-${cursor}`}
        onKeyDown={press}
        onPointerMove={point}
        onClick={(event) => select(point(event))}
      >
        <canvas ref={canvas} />
        {chosen >= 0 && <div class="pgs-chosen" style={inPixels(boxOf(chosen))} />}
        <div
          key={cursor}
          ref={option}
          id={`${id}-${cursor}`}
          class="pgs-cursor"
          role="option"
          tabIndex={-1}
          aria-label={describe(pgs[cursor] as Pg)}
          aria-selected={cursor === chosen}
          aria-posinset={cursor + 1}
          aria-setsize={grid.count}
          style={inPixels(boxOf(cursor))}
        />
        <div
          class="pgs-tip"
          aria-hidden="true"
          style={{ top: `${boxOf(cursor).top}px`, '--along': `${((cursor % columns) / columns) * 100}%` }}
        >
          {describe(pgs[cursor] as Pg)}
        </div>
      </div>
    </div>
  )
}

const inPixels = (box: Record<string, number>) => Object.fromEntries(Object.entries(box).map(([side, length]) => [side, `${length}px`]))

/** Small pools are placed side by side, in blocks of this many columns. */
const BLOCK_COLUMNS = 8
const BLOCK_ROWS = 4
/** In pixels: the width for a pool's name. GAP is half the distance between two pools. */
const NAME_WIDTH = 172
const GAP = 8

/** @param height the target height of all cells together. It is exceeded if the cells would become too small. */
export function Cells({
  pools,
  pgs,
  height,
  pitchMax,
  ...choice
}: Choice & { pools: readonly Pool[]; pgs: readonly Pg[]; height: number; pitchMax: number }) {
  const ref = useRef<HTMLDivElement>(null)
  const width = useWidth(ref)
  const byPool = useMemo(() => Map.groupBy(pgs, (pg) => pg.pool), [pgs])
  // Two blocks fit side by side even on a phone.
  const pitch = pitchFor(pgs.length, width * height, Math.min(pitchMax, Math.floor(width / (2 * BLOCK_COLUMNS + 1))))
  const columnsFor = (count: number): number =>
    Math.min(
      Math.floor(width / pitch),
      Math.max(BLOCK_COLUMNS, Math.floor(Math.min(NAME_WIDTH, width / 2 - GAP) / pitch), Math.ceil(count / BLOCK_ROWS)),
    )
  return (
    <div class="pgs-cells" ref={ref}>
      {pgs.length === 0 && <Empty>{text.none}</Empty>}
      {width >= pitch &&
        pools.map((pool) => {
          const own = byPool.get(pool.id)
          return own && <PoolCells key={pool.id} pool={pool} pgs={own} pitch={pitch} columns={columnsFor(own.length)} {...choice} />
        })}
    </div>
  )
}

/** A compact version of the cells and their counts for other views. Clicking a cell opens the PG. */
export function PgCells() {
  if (!picture.value) return null
  const { pools, pgs } = picture.value
  return (
    <div class="stack tight">
      <Counts pgs={pgs} />
      <Cells pools={pools} pgs={pgs} height={220} pitchMax={17} onSelect={(pg) => go('pgs', { pg })} />
    </div>
  )
}
