// The details of one PG: its states, its OSDs, scrub findings and actions.
import { NO_OSD, type Pg, type Pool } from '../../contract/live.ts'
import { Action, ask, Equivalent, Facts, formatBytes, formatNumber, href, Loaded, Notice, useFetched } from '../kit/mod.ts'
import { LiveOnly } from '../live/live-only.tsx'
import { StateBadge } from './legend.tsx'
import { stateTexts } from './state-texts.ts'
import { text } from './texts.ts'

const FINDINGS_MAX = 20

interface Finding {
  readonly object: { readonly name: string }
  readonly errors: readonly string[]
  readonly shards: readonly { readonly osd: number; readonly errors: readonly string[] }[]
}

function findingText({ object, errors, shards }: Finding): string {
  const copies = shards.filter((copy) => copy.errors.length > 0).map((copy) => `osd.${copy.osd} ${copy.errors.join(' ')}`)
  return `${object.name}: ${[...errors, ...copies].join(', ')}`
}

/** The scrub findings of an inconsistent PG. */
export function Findings({ pg }: { pg: Pg }) {
  const words = ['rados', 'list-inconsistent-obj', pg.id]
  const found = useFetched((signal) => ask<{ inconsistents: Finding[] }>(words, signal), [pg.id], pg.state)
  return (
    <>
      <Loaded from={found}>
        {({ inconsistents }) =>
          inconsistents.length > 0 && <Notice tone="warn">{inconsistents.slice(0, FINDINGS_MAX).map(findingText).join('\n')}</Notice>
        }
      </Loaded>
      <Equivalent to={[{ words }]} />
    </>
  )
}

function Members({ pg: { acting, up, primary }, pool }: { pg: Pg; pool: Pool }) {
  const serving = Array.from({ length: Math.max(pool.size, acting.length) }, (_, place) => {
    const osd = acting[place] ?? NO_OSD
    const isThere = osd !== NO_OSD
    const roles = [
      isThere && osd === primary ? text.primary : !pool.erasure && text.replica,
      pool.erasure && text.shard(place),
      isThere && !up.includes(osd) && text.standsIn,
    ]
    return { osd, role: roles.filter(Boolean).join(' · ') }
  })
  const coming = up.filter((osd) => osd !== NO_OSD && !acting.includes(osd)).map((osd) => ({ osd, role: text.isFilled }))
  return (
    <ul class="pgs-members" aria-label={text.members}>
      {[...serving, ...coming].map(({ osd, role }, place) => (
        <li key={place} class={osd === NO_OSD ? 'pgs-vacant' : ''}>
          {osd === NO_OSD ? text.vacant : <a href={href('map', { osd })}>osd.{osd}</a>}
          <small>{role}</small>
        </li>
      ))}
    </ul>
  )
}

export function PgDetails({ pg, pool }: { pg: Pg; pool: Pool }) {
  const words = pg.state.split('+')
  const ifAny = (count: number) => (count > 0 ? formatNumber(count) : undefined)
  return (
    <>
      <p>
        <StateBadge state={pg.state} />
      </p>
      <Facts items={words.map((word) => [word, stateTexts[word as keyof typeof stateTexts]])} />
      <Members pg={pg} pool={pool} />
      <Facts
        items={[
          [
            text.pool,
            <a key="pool" class="name" href={href('objects', { pool: pool.name })}>
              {pool.name}
            </a>,
          ],
          ['size / min_size', `${pool.size} / ${pool.minSize}`],
          [text.objects, `${formatNumber(pg.objects)} · ${formatBytes(pg.bytes)}`],
          [text.degraded, ifAny(pg.degraded)],
          [text.misplaced, ifAny(pg.misplaced)],
          [text.unfound, ifAny(pg.unfound)],
        ]}
      />
      <LiveOnly>
        {words.includes('inconsistent') && <Findings pg={pg} />}
        {(['scrub', 'deep-scrub', 'repair'] as const).map((verb) => (
          <Action key={verb} label={text.verbs[verb]} words={['pg', verb, pg.id]} />
        ))}
      </LiveOnly>
    </>
  )
}
