// The CRUSH section: the tree, and one descent at a time with the straws drawn in each bucket.
import './crush.css'
import { useState } from 'preact/hooks'
import type { Descent, Placement, TreeItem } from '../../contract/follow.ts'
import { Meter } from '../kit/mod.ts'
import { hex } from './placement.ts'
import { PathSection } from './section.tsx'
import { text } from './texts/placement.ts'

/** A deeper tree is indented at every width. */
const LEVELS_ACROSS_MAX = 4
const depthOf = (items: readonly TreeItem[]): number => Math.max(0, ...items.map(({ children }) => 1 + depthOf(children)))
const signOf = ({ verdict }: Descent): string => (verdict === 'chosen' ? '✓' : '✕')
const keyOf = ({ step, slot, draws }: Descent): string => [step, slot, ...draws.flatMap(({ r, winner }) => [r, winner])].join()

export function Crush({ placement: { crush, erasure, pg, raw, size } }: { placement: Placement }) {
  const { descents } = crush
  const [known] = useState(() => new Set(descents.map((one) => keyOf(one) + one.verdict)))
  const isNew = (one: Descent): boolean => !known.has(keyOf(one) + one.verdict)
  const [picked, pick] = useState<string>()
  const now = descents.find((one) => keyOf(one) === picked) ?? descents.find(isNew) ?? descents[0]
  const at = now ? descents.indexOf(now) : 0
  const slotName = ({ slot, step }: Descent): string => {
    if (descents.every((one) => one.step !== step || one.item < 0)) return text.branch(slot + 1)
    return erasure ? text.shard(slot) : text.copy(slot + 1)
  }
  const taken = descents.slice(0, at).filter(({ verdict }) => verdict === 'chosen')
  const found = raw.filter((osd) => osd >= 0).length
  return (
    <PathSection id="crush" title={text.crushTitle} why={text.crushWhy}>
      <div>
        <small class="name">{text.rule(crush.rule, pg, hex(crush.input))}</small>
        <ol class="follow-chain">
          {crush.steps.map((step, i) => (
            <li key={i}>
              <code>{i === now?.step ? <b>{step}</b> : step}</code>
            </li>
          ))}
        </ol>
      </div>
      {now && (
        <>
          <fieldset class="follow-descents row" aria-label={text.descents}>
            {descents.map((one, i) => (
              <button
                key={i}
                type="button"
                class={`small ${isNew(one) ? 'follow-changed' : ''}`}
                aria-pressed={one === now}
                onClick={() => pick(keyOf(one))}
              >
                {slotName(one)}: {one.verdict === 'chosen' ? one.name : <s>{one.name}</s>} {signOf(one)}
                {isNew(one) && ` · ${text.isNew}`}
              </button>
            ))}
            <button type="button" class="small primary" onClick={() => pick(keyOf(descents[(at + 1) % descents.length] as Descent))}>
              {at + 1 < descents.length ? text.nextDraw : text.firstDraw}
            </button>
          </fieldset>
          <output>
            <b>
              {slotName(now)}, r = {now.draws[0]?.r}.
            </b>{' '}
            {text.verdicts[now.verdict](now.name)} {now.draws.some(({ straws }) => !straws) && text.noStraws}
          </output>
          <ul class={`follow-tree ${depthOf(crush.roots) <= LEVELS_ACROSS_MAX ? 'follow-shallow' : ''}`}>
            {crush.roots.map((root) => (
              <Branch key={root.id} item={root} now={now} taken={taken} slotName={slotName} />
            ))}
          </ul>
        </>
      )}
      {crush.omitted > 0 && <small>{text.omitted(crush.omitted)}</small>}
      {found < size && <p>{text.tooFew(found, size)}</p>}
    </PathSection>
  )
}

interface BranchProps {
  readonly item: TreeItem
  readonly straw?: number
  readonly now: Descent
  /** The earlier descents that selected an item. */
  readonly taken: readonly Descent[]
  slotName(descent: Descent): string
}

function Branch({ item, straw, ...shared }: BranchProps) {
  const { now, taken, slotName } = shared
  const { id, children } = item
  const touches = ({ draws }: Descent): boolean => draws.some(({ bucket, winner }) => bucket === id || winner === id)
  const ending = [now, ...taken].find((one) => one.item === id)
  const onPath = ending === now ? (now.verdict === 'chosen' ? 'ok' : 'error') : 'accent'
  const tone = touches(now) ? onPath : ending ? 'ok' : 'neutral'
  const straws = now.draws.find(({ bucket }) => bucket === id)?.straws
  return (
    <li class={touches(now) ? 'follow-drawn' : undefined}>
      <div class={`follow-node tone-${tone}`}>
        <b class="name">{item.name}</b>
        <small>{ending ? `${signOf(ending)} ${ending.verdict === 'chosen' ? slotName(ending) : text.rejected}` : item.type}</small>
        {straw === undefined ? (
          <small>{text.weight(String(Number(item.weight.toPrecision(3))))}</small>
        ) : (
          <>
            <Meter value={straw} label={text.straw} tone={touches(now) ? tone : 'neutral'} />
            <small>{straw.toFixed(3)}</small>
          </>
        )}
      </div>
      {children.length > 0 && (
        <ul>
          {children.map((child) => (
            <Branch key={child.id} item={child} straw={straws?.[child.id]} {...shared} />
          ))}
          {item.more > 0 && (
            <li>
              <small>{text.more(item.more)}</small>
            </li>
          )}
        </ul>
      )}
    </li>
  )
}
