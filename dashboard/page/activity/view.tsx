// The activity history: who has deleted, replaced or changed what. #/activity?bucket=B&prefix=P&topic=T&search=S
import { useState } from 'preact/hooks'
import type { ActivityPage } from '../../contract/activity.ts'
import { Name } from '../browse/parts/name.tsx'
import { Card, Empty, Field, get, go, href, Loaded, may, Notice, type Query, route, useFetched } from '../kit/mod.ts'
import './activity.css'
import { Gap, Row } from './row.tsx'
import { text } from './texts.ts'

/** One page of rows, followed by the next page or by its button. */
function Rows({ query, cursor }: { query: Query; cursor?: number }) {
  const page = useFetched((signal) => get<ActivityPage>('activity/list', { ...query, cursor }, signal), [])
  const [isContinued, setContinued] = useState(false)
  return (
    <Loaded from={page}>
      {({ rows, state, keepsDays, cursor: next }) => (
        <>
          {state !== 'on' && cursor === undefined && <Notice tone="warn">{text.states[state]}</Notice>}
          {rows.length > 0 && (
            <ol class="activity-rows">
              {rows.map((row, at) => (row.kind === 'gap' ? <Gap key={at} gap={row} /> : <Row key={at} row={row} />))}
            </ol>
          )}
          {rows.length === 0 && cursor === undefined && <Empty>{text.nothing}</Empty>}
          {next === undefined && <small>{text.keeps(keepsDays)}</small>}
          {next !== undefined &&
            (isContinued ? (
              <Rows query={query} cursor={next} />
            ) : (
              <button type="button" onClick={() => setContinued(true)}>
                {text.earlier}
              </button>
            ))}
        </>
      )}
    </Loaded>
  )
}

export function ActivityView() {
  const { bucket = '', prefix = '', topic = '', search = '' } = Object.fromEntries(route.value.params)
  const query = Object.fromEntries(Object.entries({ bucket, prefix, topic, search }).filter(([, value]) => value !== ''))
  const [round, setRound] = useState(0)
  const seesAll = may('ServerTrace')
  function apply(form: HTMLFormElement): void {
    const given = Object.fromEntries([...new FormData(form)].map(([name, value]) => [name, String(value).trim() || undefined]))
    go('activity', { ...given, prefix: (given['bucket'] === bucket && prefix) || undefined }, { replace: true })
  }
  function refresh(event: SubmitEvent): void {
    event.preventDefault()
    apply(event.currentTarget as HTMLFormElement)
    setRound(round + 1)
  }
  return (
    <Card>
      <form class="activity-filters" onChange={(event) => apply(event.currentTarget)} onSubmit={refresh}>
        <Field label={text.topic}>
          <select name="topic" value={topic}>
            {Object.entries(text.topics).map(([value, name]) => (
              <option key={value} value={value}>
                {name}
              </option>
            ))}
          </select>
        </Field>
        <Field label={text.bucket}>
          <input name="bucket" value={bucket} placeholder={seesAll ? text.anyBucket : ''} autocapitalize="off" spellcheck={false} />
        </Field>
        <Field label={text.search}>
          <input name="search" type="search" value={search} autocapitalize="off" spellcheck={false} />
        </Field>
        <button type="submit">{text.refresh}</button>
      </form>
      {prefix !== '' && (
        <p>
          {text.below} <Name of={prefix} /> · <a href={href('activity', { ...query, prefix: undefined })}>{text.wholeBucket}</a>
        </p>
      )}
      {seesAll || bucket !== '' ? <Rows key={`${JSON.stringify(query)} ${round}`} query={query} /> : <Empty>{text.chooseBucket}</Empty>}
    </Card>
  )
}
