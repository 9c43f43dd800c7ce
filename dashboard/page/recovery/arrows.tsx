// Arrows: draws flows over its parent element, between descendants that have a `data-anchor`. CSS animates the dots.
import './recovery.css'
import { useLayoutEffect, useRef, useState } from 'preact/hooks'
import { useWidth } from '../kit/mod.ts'
import type { Link } from './link.ts'

interface Arrow {
  readonly key: string
  readonly path: string
  readonly width: number
}

/** A curve bent to its left, so that the two directions differ. It ends at the edge of a small element, or inside a large one. */
function curve(from: DOMRect, to: DOMRect, frame: DOMRect): string {
  const centre = ({ x, y, width, height }: DOMRect) => ({ x: x + width / 2 - frame.x, y: y + height / 2 - frame.y })
  const [a, b] = [centre(from), centre(to)]
  const bend = Math.min(0.35, 90 / (Math.hypot(b.x - a.x, b.y - a.y) || 1))
  const via = { x: (a.x + b.x) / 2 + (b.y - a.y) * bend, y: (a.y + b.y) / 2 - (b.x - a.x) * bend }
  const end = (box: DOMRect): string => {
    const { x, y } = centre(box)
    const reach = (side: number): number => Math.min(side / 2 + 6, 36)
    const share = Math.min(0.6, reach(box.width) / Math.abs(via.x - x), reach(box.height) / Math.abs(via.y - y))
    return `${Math.round(x + (via.x - x) * share)} ${Math.round(y + (via.y - y) * share)}`
  }
  return `M${end(from)}Q${Math.round(via.x)} ${Math.round(via.y)} ${end(to)}`
}

/** A curve from the right edge of `from` to the left edge of `to`. */
function band(from: DOMRect, to: DOMRect, frame: DOMRect): string {
  const [left, right] = [from.right - frame.x, to.left - frame.x - 6]
  const [start, end] = [from, to].map(({ y, height }) => y + height / 2 - frame.y)
  return `M${left} ${start}C${(left + right) / 2} ${start} ${(left + right) / 2} ${end} ${right} ${end}`
}

export function Arrows({ links, isLeftToRight }: { links: readonly Link[]; isLeftToRight?: boolean }) {
  const ref = useRef<HTMLDivElement>(null)
  const width = useWidth(ref)
  const [arrows, setArrows] = useState<readonly Arrow[]>([])
  useLayoutEffect(() => {
    const layer = ref.current as HTMLElement
    const boxOf = (anchor: string) => layer.parentElement?.querySelector(`[data-anchor="${anchor}"]`)?.getBoundingClientRect()
    const most = Math.max(1, ...links.map((link) => link.objectsPerSecond))
    const measured = links.flatMap(({ from, to, objectsPerSecond }) => {
      const [a, b] = [boxOf(from), boxOf(to)]
      if (!a || !b) return []
      const path = (isLeftToRight ? band : curve)(a, b, layer.getBoundingClientRect())
      return { key: `${from} ${to}`, path, width: 1.5 + (2.5 * objectsPerSecond) / most }
    })
    // Keep the order stable, because reordering an element restarts its animation.
    setArrows(measured.sort((a, b) => (a.key < b.key ? -1 : 1)))
  }, [links, width])
  return (
    <div class="recovery-arrows" ref={ref}>
      <svg aria-hidden="true">
        {arrows.map(({ key, path, width }) => (
          <path key={key} d={path} stroke-width={width} />
        ))}
      </svg>
      {arrows.map(({ key, path }) => (
        <div key={key} style={{ '--way': `path("${path}")` }}>
          <i />
          <i />
          <b />
        </div>
      ))}
    </div>
  )
}
