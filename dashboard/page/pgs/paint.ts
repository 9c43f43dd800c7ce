// Paints a pool's cells on a canvas. Only changed cells are repainted.
import type { Pg } from '../../contract/live.ts'
import { colour } from '../kit/mod.ts'
import { cornerOf, type Grid } from './grid.ts'
import { type Kind, kindOf, looks } from './kinds.ts'

export type PgFilter = (pg: Pg) => boolean
type CellStyle = Kind | 'filtered'

/** The minimum pitch for a mark. In smaller grids, clean cells are pale so that the others stand out. */
const MARKED_PITCH = 9

function paintAlike(pen: CanvasRenderingContext2D, grid: Grid, scale: number, look: CellStyle, cells: readonly number[]): void {
  const { pitch } = grid
  const isMarked = pitch >= MARKED_PITCH
  const side = pitch - (pitch > 3 ? Math.ceil(pitch / 9) : 0)
  const { tone, mark } = look === 'filtered' ? { tone: 'neutral', mark: '' } : looks[look]
  const [square, sign] = [new Path2D(), new Path2D(mark)]
  square.roundRect(0, 0, 12, 12, 2.5)
  pen.globalAlpha = look === 'filtered' ? 0.2 : look === 'clean' && !isMarked ? 0.45 : 1
  Object.assign(pen, {
    fillStyle: colour(`${tone}-fill`),
    strokeStyle: colour('on-fill'),
    lineWidth: 1.2,
    lineCap: 'round',
    lineJoin: 'round',
  })
  pen.setTransform(scale, 0, 0, scale, 0, 0)
  for (const index of cells) {
    const { left, top } = cornerOf(grid, index)
    pen.clearRect(left, top, pitch, pitch)
    if (!isMarked) {
      pen.fillRect(left, top, side, side)
      continue
    }
    pen.save()
    pen.transform(side / 12, 0, 0, side / 12, left, top)
    pen.fill(square)
    pen.stroke(sign)
    pen.restore()
  }
}

/** Returns a painter for one grid and one theme. */
export function cellPainter(grid: Grid): (canvas: HTMLCanvasElement, pgs: readonly Pg[], filter?: PgFilter) => void {
  const scale = Math.min(2, Math.ceil(devicePixelRatio))
  const painted: CellStyle[] = []
  return (canvas, pgs, filter) => {
    if (painted.length === 0) {
      canvas.width = grid.columns * grid.pitch * scale
      canvas.height = Math.ceil(grid.count / grid.columns) * grid.pitch * scale
    }
    const changed: number[] = []
    pgs.forEach((pg, index) => {
      const look = !filter || filter(pg) ? kindOf(pg.state) : 'filtered'
      if (painted[index] !== look) changed.push(index)
      painted[index] = look
    })
    const pen = canvas.getContext('2d')
    if (pen)
      for (const [look, cells] of Map.groupBy(changed, (index) => painted[index] as CellStyle)) paintAlike(pen, grid, scale, look, cells)
  }
}
