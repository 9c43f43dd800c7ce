// The overview: the whole cluster on one screen.
import './overview.css'
import type { Change } from '../../contract/recording.ts'
import { Charts } from '../charts/charts.tsx'
import { EventList } from '../events/event-list.tsx'
import { Card, Empty, href } from '../kit/mod.ts'
import { Connecting } from '../live/status.tsx'
import { events, picture } from '../live/store.ts'
import { PgCells } from '../pgs/cells.tsx'
import { Daemons } from './daemons.tsx'
import { DamageCard } from './damage.tsx'
import { Figures } from './figures.tsx'
import { HealthCard } from './health.tsx'
import { text } from './texts.ts'

const RECENT_EVENTS = 6
/** Every fault causes many of these changes, which would push the fault itself off the list. */
const ROUTINE: readonly Change['what'][] = ['upThru', 'pgTemp', 'pgTempOver', 'raised', 'cleared']
const CHART_MS = 300_000

export function Overview() {
  const shown = picture.value
  if (!shown) return <Connecting />
  const recent = events.value.filter(({ atMs, changes }) => atMs <= shown.atMs && changes.some(({ what }) => !ROUTINE.includes(what)))
  return (
    <>
      <Figures picture={shown} />
      <div class="columns">
        <HealthCard picture={shown} />
        <div class="stack overview-side">
          <Card title={text.daemons} actions={<small>{text.chooseOne}</small>}>
            <Daemons picture={shown} />
          </Card>
          <Card title={text.pgs} actions={<a href={href('pgs')}>{text.closer}</a>}>
            {shown.epoch > 0 ? <PgCells /> : <Empty>{text.noAnswer}</Empty>}
          </Card>
        </div>
      </div>
      <DamageCard picture={shown} />
      <Charts subject="cluster" spanMs={CHART_MS} isBrief />
      <Card title={text.recent} actions={<a href={href('timeline')}>{text.allEvents}</a>}>
        <EventList events={recent.slice(-RECENT_EVENTS)} />
      </Card>
    </>
  )
}
