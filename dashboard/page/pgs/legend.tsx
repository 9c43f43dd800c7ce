// The legend of the cells: the count and meaning of each category.
import './pgs.css'
import { useMemo } from 'preact/hooks'
import type { Pg } from '../../contract/live.ts'
import { Badge, formatNumber, href } from '../kit/mod.ts'
import { countKinds, KINDS, type Kind, kindOf, looks } from './kinds.ts'
import { text } from './texts.ts'

const Swatch = ({ kind }: { kind: Kind }) => (
  <svg class={`pgs-swatch tone-${looks[kind].tone}`} viewBox="0 0 12 12" aria-hidden="true">
    <path d={looks[kind].mark} />
  </svg>
)

export const StateBadge = ({ state }: { state: string }) => <Badge tone={looks[kindOf(state)].tone}>{state}</Badge>

/** A one-line count of the categories that occur. @param osd the OSD that these PGs belong to. */
export function Counts({ pgs, osd }: { pgs: readonly Pg[]; osd?: number }) {
  const counts = useMemo(() => countKinds(pgs), [pgs])
  return (
    <div class="pgs-counts">
      {KINDS.filter((kind) => counts.has(kind)).map((kind) => (
        <a key={kind} href={href('pgs', { state: kind, osd })} title={text.meanings[kind]}>
          <Swatch kind={kind} />
          <b>{formatNumber(counts.get(kind) ?? 0)}</b> {text.kinds[kind]}
        </a>
      ))}
    </div>
  )
}

/** The full legend. Each category is a filter button. */
export function Legend({ pgs, chosen, onChoose }: { pgs: readonly Pg[]; chosen?: Kind; onChoose(kind?: Kind): void }) {
  const counts = useMemo(() => countKinds(pgs), [pgs])
  return (
    <div class="pgs-legend">
      {KINDS.toReversed().map((kind) => (
        <button
          key={kind}
          type="button"
          class={counts.has(kind) ? '' : 'muted'}
          aria-pressed={kind === chosen}
          onClick={() => onChoose(kind === chosen ? undefined : kind)}
        >
          <Swatch kind={kind} />
          <span>{text.kinds[kind]}</span>
          <span>{formatNumber(counts.get(kind) ?? 0)}</span>
          <small>{text.meanings[kind]}</small>
        </button>
      ))}
    </div>
  )
}
