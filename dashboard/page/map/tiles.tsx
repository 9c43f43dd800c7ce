// Tiles: nested CRUSH buckets and their OSDs. As the number of visible OSDs grows, each shrinks from a card to a numbered chip to a dot.
import type { Osd, Pg } from '../../contract/live.ts'
import { formatBytes, formatNumber, href } from '../kit/mod.ts'
import { type Condition, conditions } from '../live/condition.ts'
import { text as liveText } from '../live/texts.ts'
import { OsdPgs } from './osd-pgs.tsx'
import { text } from './texts.ts'
import type { Part } from './tree.ts'

/** Sizes in pixels, matching map.css: an OSD including its gap, and a bucket's padding. */
const sizes = { cards: { osd: 132, rim: 34 }, chips: { osd: 42, rim: 22 }, dots: { osd: 14, rim: 14 } } as const
type Density = keyof typeof sizes
export const densityOf = ({ all }: Part): Density => (all.length <= 30 ? 'cards' : all.length <= 240 ? 'chips' : 'dots')

export interface Scene {
  readonly density: Density
  /** The bucket that is zoomed into. */
  readonly at?: string
  readonly selected?: number
  /** By OSD; for cards only. */
  readonly held?: ReadonlyMap<number, readonly Pg[]>
  /** The total capacity. OSDs that share a disk each report all of it, so their sum would be too high. */
  readonly totalBytes: number
  osd(id: number): Osd
  condition(id: number): Condition
}

type Space = Pick<Osd, 'usedBytes' | 'totalBytes'>
const percentOf = ({ usedBytes, totalBytes }: Space): number => (totalBytes > 0 ? Math.round((100 * usedBytes) / totalBytes) : 0)
export const spaceText = (space: Space): string =>
  space.totalBytes > 0 ? text.used(formatBytes(space.usedBytes), formatBytes(space.totalBytes)) : text.noSpace
export const spaceOf = ({ all }: Part, { osd, totalBytes }: Scene): Space => ({
  usedBytes: all.reduce((sum, id) => sum + osd(id).usedBytes, 0),
  totalBytes: Math.min(
    totalBytes,
    all.reduce((sum, id) => sum + osd(id).totalBytes, 0),
  ),
})

/** Returns the width at which each part is roughly square. */
function widthOf(parts: readonly Part[], density: Density): number {
  const { osd, rim } = sizes[density]
  const widths = parts.map(({ own, parts: inner }) =>
    Math.max(
      Math.min(own.length, Math.ceil(Math.sqrt(2 * own.length))) * osd,
      Math.ceil(0.6 * Math.sqrt(inner.length)) * widthOf(inner, density),
    ),
  )
  return Math.max(64, osd, ...widths) + rim
}

/** A plain function, because rendering a thousand components takes longer than a frame. */
function osdTile(id: number, scene: Scene, isNested: boolean) {
  const { density } = scene
  const [osd, condition] = [scene.osd(id), scene.condition(id)]
  const { tone, sign } = conditions[condition]
  const percent = percentOf(osd)
  const label = `osd.${id} · ${liveText.conditions[condition]}${osd.totalBytes > 0 ? ` · ${percent}%` : ''}`
  return (
    <a
      key={id}
      class={`map-osd tone-${tone}`}
      href={href('map', { at: scene.at, osd: id })}
      title={label}
      aria-label={density === 'cards' ? undefined : label}
      aria-current={id === scene.selected || undefined}
      // Keyboard users reach a dot by zooming into its bucket.
      tabIndex={density === 'dots' && isNested ? -1 : undefined}
      data-anchor={id}
      style={{ '--used': `${percent}%` }}
    >
      {density === 'cards' ? (
        <>
          <b>osd.{id}</b>
          <span>
            {sign} {liveText.conditions[condition]}
          </span>
          <OsdPgs pgs={scene.held?.get(id) ?? []} />
          <small>{text.pgCount(formatNumber(osd.pgs))}</small>
          <small>{spaceText(osd)}</small>
        </>
      ) : density === 'chips' ? (
        `${sign}${id}`
      ) : (
        sign
      )}
    </a>
  )
}

function Bucket({ part, scene }: { part: Part; scene: Scene }) {
  const { bucket, all } = part
  const well = all.filter((id) => scene.condition(id) === 'up').length
  const isLost = all.length > 0 && all.every((id) => scene.condition(id).startsWith('down'))
  const isTerse = scene.density === 'dots' && part.parts.length === 0
  const space = spaceOf(part, scene)
  return (
    <div class={`map-bucket ${isLost ? 'map-lost' : ''}`}>
      <a
        class="map-bucket-head"
        href={href('map', { at: bucket?.name })}
        title={`${bucket?.type} ${bucket?.name} · ${text.well(well, all.length)}`}
      >
        {!isTerse && <small>{bucket?.type}</small>}
        <b data-anchor={bucket?.id}>{bucket?.name}</b>
        {!isTerse && (
          <small class={well < all.length ? 'map-unwell' : ''}>
            {well}/{all.length}
            {space.totalBytes > 0 && ` · ${percentOf(space)}%`}
          </small>
        )}
      </a>
      <Tiles isNested part={part} scene={scene} />
    </div>
  )
}

export function Tiles({ part: { parts, own }, scene, isNested = false }: { part: Part; scene: Scene; isNested?: boolean }) {
  return (
    <>
      {parts.length > 0 && (
        <div class="map-parts" style={{ '--part': `${widthOf(parts, scene.density)}px` }}>
          {parts.map((part) => (
            <Bucket key={part.bucket?.id} part={part} scene={scene} />
          ))}
        </div>
      )}
      {own.length > 0 && <div class="map-osds">{own.map((id) => osdTile(id, scene, isNested))}</div>}
    </>
  )
}
