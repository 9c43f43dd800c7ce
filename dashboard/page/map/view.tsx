// The CRUSH map view. The URL holds the current bucket and the selected OSD: #/map?at=BUCKET&osd=N
import './map.css'
import { useLayoutEffect, useMemo, useRef } from 'preact/hooks'
import type { Osd, Picture } from '../../contract/live.ts'
import { BucketActions, DaemonActions } from '../faults/daemon-actions.tsx'
import { Badge, Card, Empty, Facts, formatNumber, go, href, Notice, Panel, route } from '../kit/mod.ts'
import { conditions, conditionsIn } from '../live/condition.ts'
import { Connecting } from '../live/status.tsx'
import { picture } from '../live/store.ts'
import { text as liveText } from '../live/texts.ts'
import { Counts } from '../pgs/legend.tsx'
import { Arrows } from '../recovery/arrows.tsx'
import { Recovery } from '../recovery/recovery.tsx'
import { pgsByOsd } from './osd-pgs.tsx'
import { text } from './texts.ts'
import { densityOf, type Scene, spaceOf, spaceText, Tiles } from './tiles.tsx'
import { ELSEWHERE, linksIn, type Part, pathTo, treeOf } from './tree.ts'

function Crumbs({ path }: { path: readonly Part[] }) {
  const ref = useRef<HTMLElement>(null)
  // The link to this bucket has been removed, so the focus was lost.
  useLayoutEffect(() => {
    if (document.activeElement === document.body) ref.current?.querySelector<HTMLElement>('[aria-current]')?.focus()
  }, [path.at(-1)?.bucket?.id])
  return (
    <nav class="map-crumbs" aria-label={text.path} ref={ref}>
      {path.map(({ bucket }, depth) => (
        <a key={bucket?.id} href={href('map', { at: bucket?.name })} aria-current={depth === path.length - 1 ? 'location' : undefined}>
          <small>{bucket?.type}</small> {bucket?.name ?? text.cluster}
        </a>
      ))}
    </nav>
  )
}

const Summary = ({ part, scene }: { part: Part; scene: Scene }) => (
  <div class="row">
    {[...Map.groupBy(part.all, scene.condition)]
      .sort(([a], [b]) => (a < b ? 1 : -1))
      .map(([condition, { length }]) => (
        <Badge key={condition} tone={conditions[condition].tone}>
          {conditions[condition].sign} {formatNumber(length)} {liveText.conditions[condition]}
        </Badge>
      ))}
    <small>{spaceText(spaceOf(part, scene))}</small>
  </div>
)

function OsdDetails({ osd, shown }: { osd: Osd; shown: Picture }) {
  const { id } = osd
  const pgs = useMemo(() => shown.pgs.filter(({ acting }) => acting.includes(id)), [shown.pgs, id])
  const bucket = shown.crush.find((one) => one.id === osd.parent)
  return (
    <>
      <Facts
        items={[
          [text.inMap, [osd.isUp ? 'up' : 'down', osd.isIn ? 'in' : 'out', ...osd.flags].join(', ')],
          [
            text.place,
            bucket && (
              <a href={href('map', { at: bucket.name, osd: id })}>
                {bucket.type} {bucket.name}
              </a>
            ),
          ],
          [text.deviceClass, osd.deviceClass || undefined],
          [text.weight, `${Number(osd.weight.toFixed(5))} × ${formatNumber(osd.reweight)}`],
          [text.space, spaceText(osd)],
          [text.primaryOf, text.pgCount(formatNumber(pgs.filter(({ primary }) => primary === id).length))],
        ]}
      />
      <Counts pgs={pgs} osd={id} />
      <div class="row">
        <a class="button small" href={href('pgs', { osd: id })}>
          {text.itsPgs}
        </a>
        <a class="button small" href={href('charts', { osd: id })}>
          {text.itsCharts}
        </a>
      </div>
      <DaemonActions name={`osd.${id}`} />
    </>
  )
}

function CrushMap({ shown }: { shown: Picture }) {
  const { params } = route.value
  const at = params.get('at') || undefined
  const tree = useMemo(() => treeOf(shown), [shown.crush, shown.osds])
  const found = at === undefined ? [tree] : pathTo(tree, at)
  const part = found.at(-1) ?? tree
  const osds = new Map(shown.osds.map((osd) => [osd.id, osd]))
  const named = conditionsIn(shown)
  const chosen = params.get('osd')
  const osd = chosen ? osds.get(Number(chosen)) : undefined
  const density = densityOf(part)
  const scene: Scene = {
    density,
    held: density === 'cards' ? pgsByOsd(shown.pgs, part.all) : undefined,
    at,
    selected: osd?.id,
    totalBytes: shown.totals.totalBytes,
    osd: (id) => osds.get(id) as Osd,
    condition: (id) => named.get(`osd.${id}`) ?? 'up',
  }
  return (
    <div class={chosen ? 'with-panel' : ''}>
      <div class="stack">
        {found.length === 0 && <Notice tone="warn">{text.noSuchBucket(at ?? '')}</Notice>}
        <Card>
          <div class="card-head">
            <Crumbs path={found.length > 0 ? found : [tree]} />
            <Summary part={part} scene={scene} />
          </div>
          <div class={`map-stage map-${scene.density}`}>
            {part.all.length + part.parts.length === 0 && <Empty>{text.noOsds}</Empty>}
            <Tiles part={part} scene={scene} />
            {part.all.length < osds.size && (
              <a class="map-elsewhere" href={href('map')} data-anchor={ELSEWHERE}>
                {text.elsewhere}
              </a>
            )}
            <Arrows links={linksIn(part, shown.flows)} />
          </div>
          <small>{text.intro}</small>
        </Card>
        <Recovery shown={shown} />
        {part !== tree && part.bucket && <BucketActions key={at} bucket={part.bucket} osds={part.all} />}
      </div>
      {chosen && (
        <Panel key={chosen} title={`osd.${chosen}`} onClose={() => go('map', { at })}>
          {osd ? <OsdDetails osd={osd} shown={shown} /> : <Empty>{text.noSuchOsd}</Empty>}
        </Panel>
      )}
    </div>
  )
}

export const MapView = () => (picture.value ? <CrushMap shown={picture.value} /> : <Connecting />)
