// The hash section: shows how an object's name is hashed, and how the last bits of the hash select a PG.
import type { ObjectPosition, Placement } from '../../contract/follow.ts'
import { Badge, href } from '../kit/mod.ts'
import { type Changes, hex } from './placement.ts'
import { PathSection } from './section.tsx'
import { text } from './texts/placement.ts'

const CELLS_MAX = 32

export function Hash({ spot, placement, changes: { first } }: { spot: ObjectPosition; placement: Placement; changes: Changes }) {
  const { hash, pg, pgNum, seed } = placement
  const width = 32 - Math.clz32(pgNum - 1)
  const isFolded = hash % 2 ** width !== seed
  const used = isFolded ? width - 1 : width
  const bits = hash.toString(2).padStart(32, '0')
  const from = seed - (seed % CELLS_MAX)
  const seeds = Array.from({ length: Math.min(CELLS_MAX, pgNum - from) }, (_, i) => from + i)
  return (
    <PathSection id="hash" title={text.hashTitle} why={text.hashWhy}>
      <div class="stack tight">
        <code class="name">
          rjenkins({spot.namespace && `${spot.namespace}, `}
          {spot.oid}) = <b>{hex(hash)}</b>
        </code>
        <code class="follow-bits">
          {bits.slice(0, 32 - used)}
          {used > 0 && <mark>{bits.slice(32 - used)}</mark>}
        </code>
        <p class="name">
          {text.lastBits(spot.pool, pgNum, used)} <a href={href('pgs', { pg })}>PG {pg}</a> {isFolded && text.folded}{' '}
          {first && first.pg !== pg && <Badge tone="warn">{text.was(first.pg)}</Badge>}
        </p>
        <div class="follow-cells" aria-hidden="true">
          {from > 0 && '…'}
          {seeds.map((one) => (one === seed ? <mark key={one}>{one.toString(16)}</mark> : <span key={one}>{one.toString(16)}</span>))}
          {from + CELLS_MAX < pgNum && '…'}
        </div>
      </div>
    </PathSection>
  )
}
