// The activity history: who has deleted, replaced or changed what. #/activity?bucket=B&prefix=P
import { useState } from 'preact/hooks'
import type { ActivityPage } from '../../contract/activity.ts'
import type { BucketEntry, Page } from '../../contract/browse.ts'
import { Name } from '../browse/parts/name.tsx'
import { useTyping } from '../browse/parts/typing.ts'
import { Card, Empty, Field, get, href, Loaded, may, Notice, type Query, route, useFetched } from '../kit/mod.ts'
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

/** Suggestions for the field. Without them, a name can still be typed. */
function BucketChoices() {
  const { value } = useFetched((signal) => get<Page<BucketEntry>>('browse/buckets/all', {}, signal), [])
  return (
    <datalist id="activity-buckets">
      {value?.entries.map(({ name }) => (
        <option key={name} value={name} />
      ))}
    </datalist>
  )
}

function Activity({ first, prefix }: { first: string; prefix: string }) {
  const [topic, setTopic] = useState('')
  const [typedBucket, setBucket, bucket] = useTyping(first)
  const [typedSearch, setSearch, search] = useTyping('')
  const [round, setRound] = useState(0)
  const query = { bucket: bucket.trim(), prefix: bucket === first ? prefix : '', topic, search }
  const seesAll = may('ServerTrace')
  function refresh(event: SubmitEvent): void {
    event.preventDefault()
    setRound(round + 1)
  }
  return (
    <Card>
      <form class="activity-filters" onSubmit={refresh}>
        <Field label={text.topic}>
          <select value={topic} onChange={(event) => setTopic(event.currentTarget.value)}>
            {Object.entries(text.topics).map(([value, name]) => (
              <option key={value} value={value}>
                {name}
              </option>
            ))}
          </select>
        </Field>
        <Field label={text.bucket}>
          <input
            list="activity-buckets"
            value={typedBucket}
            onInput={(event) => setBucket(event.currentTarget.value)}
            placeholder={seesAll ? text.anyBucket : ''}
            autocapitalize="off"
            spellcheck={false}
          />
        </Field>
        <Field label={text.search}>
          <input
            type="search"
            value={typedSearch}
            onInput={(event) => setSearch(event.currentTarget.value)}
            autocapitalize="off"
            spellcheck={false}
          />
        </Field>
        <button type="submit">{text.refresh}</button>
      </form>
      <BucketChoices />
      {query.prefix !== '' && (
        <p>
          {text.below} <Name of={prefix} /> · <a href={href('activity', { bucket })}>{text.wholeBucket}</a>
        </p>
      )}
      {seesAll || query.bucket !== '' ? (
        <Rows key={`${JSON.stringify(query)} ${round}`} query={query} />
      ) : (
        <Empty>{text.chooseBucket}</Empty>
      )}
    </Card>
  )
}

export function ActivityView() {
  const { bucket = '', prefix = '' } = Object.fromEntries(route.value.params)
  return <Activity key={`${bucket}/${prefix}`} first={bucket} prefix={prefix} />
}
