// The filtered cluster log. It follows new entries until the user scrolls up.
import './log.css'
import { computed } from '@preact/signals'
import { useLayoutEffect, useRef, useState } from 'preact/hooks'
import { LEVELS, type Line } from '../../contract/recording.ts'
import { Badge, Card, Empty, Equivalent, Field, Segmented } from '../kit/mod.ts'
import { Connecting } from '../live/status.tsx'
import { latest, lines, moment } from '../live/store.ts'
import { formatMoment } from '../live/time-bar.tsx'
import { text } from './texts.ts'

const INITIAL_LINES = 250
const AT_END_PX = 24
const TONES = { debug: 'neutral', info: 'neutral', sec: 'info', warn: 'warn', error: 'error' } as const
const hasBegun = computed(() => latest.value !== undefined)

function Lines({ matches }: { matches(line: Line): boolean }) {
  const [held, hold] = useState<typeof lines.value>()
  const [count, setCount] = useState(INITIAL_LINES)
  const box = useRef<HTMLDivElement>(null)
  useLayoutEffect(() => {
    if (!held) box.current?.scrollTo(0, box.current.scrollHeight)
  })
  const found = (held ?? lines.value).filter((line) => line.atMs <= (moment.value ?? line.atMs) && matches(line))
  function onScroll(): void {
    const { scrollHeight, scrollTop, clientHeight } = box.current as HTMLDivElement
    if (!held && scrollHeight - scrollTop - clientHeight > AT_END_PX) hold(lines.value)
  }
  return (
    <>
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: the keyboard scrolls it */}
      <div ref={box} class="log-lines" role="log" aria-live="off" aria-label={text.lines} tabIndex={0} onScroll={onScroll}>
        {found.length === 0 && <Empty>{text.none}</Empty>}
        {found.length > count && (
          <button type="button" class="small" onClick={() => setCount(count * 2)}>
            {text.earlier}
          </button>
        )}
        {found.slice(-count).map((line) => (
          <p key={line.seq}>
            <time class="muted">{formatMoment(line.atMs)}</time>
            <Badge tone={TONES[line.level]}>{text.levels[line.level]}</Badge>
            <span class="muted name">{line.who}</span>
            <code class="name">{line.text}</code>
          </p>
        ))}
      </div>
      <div class="card-head">
        <label class="row">
          <input type="checkbox" checked={!held} onChange={() => hold(held ? undefined : lines.value)} />
          {text.follow}
        </label>
        <Equivalent to={[{ words: ['-w'] }]} />
      </div>
    </>
  )
}

export function Log() {
  const [search, setSearch] = useState('')
  const [least, setLeast] = useState<Line['level']>('info')
  const [channel, setChannel] = useState('all')
  if (!hasBegun.value) return <Connecting />
  const words = search.toLowerCase().split(/\s+/)
  const matches = (line: Line): boolean =>
    LEVELS.indexOf(line.level) >= LEVELS.indexOf(least) &&
    (channel === 'all' || line.channel === channel) &&
    words.every((word) => `${line.who} ${line.text}`.toLowerCase().includes(word))
  const levels = LEVELS.filter((level) => level !== 'sec').map((level) => [level, text.levels[level]] as const)
  return (
    <Card>
      <div class="row bottom">
        <Field label={text.filter}>
          <input type="search" value={search} onInput={({ currentTarget }) => setSearch(currentTarget.value)} />
        </Field>
        <Segmented label={text.least} value={least} choices={levels} onChange={setLeast} />
        <Segmented label={text.channel} value={channel} choices={Object.entries(text.channels)} onChange={setChannel} />
      </div>
      <Lines matches={matches} />
    </Card>
  )
}
