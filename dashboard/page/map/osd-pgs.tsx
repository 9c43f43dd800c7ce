// OsdPgs: the PGs on an OSD's card, as dots in the colours of their states. The OSD's details give the same information as text.
import type { Pg } from '../../contract/live.ts'
import { kindOf, looks } from '../pgs/kinds.ts'

const COLUMNS_MIN = 20

export function pgsByOsd(pgs: readonly Pg[], osds: readonly number[]): Map<number, Pg[]> {
  const held = new Map<number, Pg[]>(osds.map((id) => [id, []]))
  for (const pg of pgs) for (const id of pg.acting) held.get(id)?.push(pg)
  return held
}

export function OsdPgs({ pgs }: { pgs: readonly Pg[] }) {
  if (pgs.length === 0) return null
  const columns = Math.max(COLUMNS_MIN, Math.ceil(Math.sqrt(3 * pgs.length)))
  const specks = pgs.map(({ state }, i) => ({
    tone: looks[kindOf(state)].tone,
    path: `M${i % columns} ${Math.floor(i / columns)}h.8v.8h-.8z`,
  }))
  return (
    <svg class="map-held" viewBox={`0 0 ${columns} ${Math.ceil(pgs.length / columns)}`} aria-hidden="true">
      {[...Map.groupBy(specks, ({ tone }) => tone)].map(([tone, alike]) => (
        <path key={tone} class={`tone-${tone}`} d={alike.map(({ path }) => path).join('')} />
      ))}
    </svg>
  )
}
