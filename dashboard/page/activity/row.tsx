// One row of the activity history: what has happened, who has done it, and the way back.
import type { ActivityGap, ActivityRow } from '../../contract/activity.ts'
import { Name } from '../browse/parts/name.tsx'
import { Badge, Facts, formatDate, href } from '../kit/mod.ts'
import { text } from './texts.ts'

const When = ({ ms }: { ms: number }) => <time dateTime={new Date(ms).toISOString()}>{formatDate(ms)}</time>

export const Gap = ({ gap: { timeMs, cause, stream, lost } }: { gap: ActivityGap }) => (
  <li class="activity-gap">
    <When ms={timeMs} />
    <div>
      <Badge tone="warn">{text.gap}</Badge> {lost ? text.lost(lost) : text.gaps[cause]} {stream && `(${text.topics[stream]})`}
    </div>
  </li>
)

function Sender({ row: { api, user, isRoot, accessKey, address, viaConsole } }: { row: ActivityRow }) {
  if (api === 'lifecycle') return <div class="muted">{text.lifecycle}</div>
  const how = [address, viaConsole && text.inConsole, api === 'command' && text.inShell].filter(Boolean)
  return (
    <div class="muted">
      <b>{user === undefined ? text.unknownUser : isRoot ? text.rootUser : <Name of={user} />}</b>
      {accessKey !== undefined && accessKey !== user && (
        <>
          {` · ${text.key} `}
          <Name of={accessKey} />
        </>
      )}
      {how.map((part) => ` · ${part}`)}
    </div>
  )
}

function Deed({ row }: { row: ActivityRow }) {
  const { kind, effect, operation, count, bucket, keys, folder, names = {} } = row
  const failure = text.failures[kind]
  const path = keys.length === 1 ? keys[0] : folder
  const isSignIn = operation === 'SignIn'
  const others = Object.entries(names).filter(([, value]) => value !== bucket)
  const subjectAt = operation.endsWith('Policy') ? others.findIndex(([name]) => /^polic/i.test(name)) : 0
  const subject = bucket === undefined ? others.splice(Math.max(subjectAt, 0), 1)[0]?.[1] : path ? `${bucket}/${path}` : bucket
  const usual = Object.hasOwn(text.operations, operation) ? text.operations[operation] : undefined
  // The subject of a new key is the key itself, or else its bucket or user.
  const known = operation === 'AddServiceAccount' && subject && subject !== names['accessKey'] ? text.createdKeyFor : usual
  const isRepeated = count > 1 && (!effect || keys.length === 1)
  return (
    <div>
      {failure && <Badge tone="error">{failure}</Badge>}{' '}
      {effect ? text.effects[effect](isRepeated ? 1 : count) : failure ? !isSignIn && operation : (known ?? operation)}{' '}
      {subject && (
        <b>
          <Name of={subject} />
        </b>
      )}
      {others.length > 0 && <Name of={` (${others.map(([name, value]) => `${name}: ${value}`).join(', ')})`} />}
      {isRepeated && ` (${text.times(count)})`}
    </div>
  )
}

function Details({ row: { keys, count, firstMs, operation, id, error, reason, names = {} } }: { row: ActivityRow }) {
  return (
    <details>
      <summary>{text.details}</summary>
      {keys.length > 1 && (
        <ul>
          {keys.map((key) => (
            <li key={key}>
              <Name of={key} />
            </li>
          ))}
          {count > keys.length && <li>{text.more(count - keys.length)}</li>}
        </ul>
      )}
      <Facts
        items={[
          [text.operation, operation],
          ...Object.entries(names).map(([name, value]) => [name, <Name key={name} of={value} />] as const),
          [text.began, count > 1 ? formatDate(firstMs) : undefined],
          [text.reason, error && <Name key="reason" of={reason ? `${error}: ${reason}` : error} />],
          [text.requestId, id],
        ]}
      />
    </details>
  )
}

function WayBack({ row: { bucket = '', keys, folder, firstMs, effect, isRestorable, isPartial } }: { row: ActivityRow }) {
  if (isPartial) return <small>{text.partial}</small>
  if (!isRestorable) return effect === 'deleted' || effect === 'replaced' ? <small>{text.notKept}</small> : null
  const place = keys.length === 1 ? { key: keys[0] } : { prefix: folder }
  return (
    <a class="button small" href={href('buckets', { bucket: bucket.replace('/', ':'), ...place, at: firstMs - 1 })}>
      {text.restore}
    </a>
  )
}

export const Row = ({ row }: { row: ActivityRow }) => (
  <li>
    <When ms={row.timeMs} />
    <div>
      <Deed row={row} />
      <Sender row={row} />
      <Details row={row} />
    </div>
    <WayBack row={row} />
  </li>
)
