// The charts view, for the cluster, a pool (?pool=NAME) or an OSD (?osd=N).
import { useState } from 'preact/hooks'
import type { Subject } from '../../contract/recording.ts'
import { Empty, Field, go, type Query, route, Segmented } from '../kit/mod.ts'
import { Connecting } from '../live/status.tsx'
import { picture } from '../live/store.ts'
import { Charts } from './charts.tsx'
import { text } from './texts.ts'

const MINUTES = [1, 5, 15, 60]

interface Choice {
  readonly subject: Subject
  readonly name: string
  readonly query: Query
}
const option = ({ subject, name }: Choice) => (
  <option key={subject} value={subject}>
    {name}
  </option>
)

export function ChartsView() {
  const [minutes, setMinutes] = useState(5)
  if (!picture.value) return <Connecting />
  const cluster: Choice = { subject: 'cluster', name: text.cluster, query: {} }
  const pools = picture.value.pools.map(({ id, name }): Choice => ({ subject: `pool.${id}`, name, query: { pool: name } }))
  const osds = picture.value.osds.map(({ id }): Choice => ({ subject: `osd.${id}`, name: `osd.${id}`, query: { osd: String(id) } }))
  const all = [cluster, ...pools, ...osds]
  const chosen = all.find(({ query }) => ['pool', 'osd'].every((key) => (query[key] ?? null) === route.value.params.get(key)))
  return (
    <>
      <div class="row bottom">
        <Field label={text.subject}>
          <select
            class="charts-subject"
            value={chosen?.subject ?? ''}
            onChange={({ currentTarget }) => go('charts', all[currentTarget.selectedIndex]?.query)}
          >
            {option(cluster)}
            <optgroup label={text.pools}>{pools.map(option)}</optgroup>
            <optgroup label={text.osds}>{osds.map(option)}</optgroup>
          </select>
        </Field>
        <Segmented label={text.span} value={minutes} choices={MINUTES.map((n) => [n, text.minutes(n)])} onChange={setMinutes} />
      </div>
      {chosen ? <Charts subject={chosen.subject} spanMs={minutes * 60_000} /> : <Empty>{text.noSubject}</Empty>}
      <p class="muted">{text.explanation}</p>
    </>
  )
}
