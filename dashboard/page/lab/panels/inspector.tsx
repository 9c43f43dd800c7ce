// Inspector: one message with all its fields.
import { useEffect, useRef } from 'preact/hooks'
import type { LabValue } from '../../../../src/lab-contract/types.ts'
import { Badge, Card, Empty, formatBytes, formatDuration } from '../../kit/mod.ts'
import { messageTone } from '../appearance.ts'
import type { RunProps } from '../player.ts'
import { say, text } from '../texts.ts'
import { Scroll } from './scroll.tsx'

function Value({ value }: { value: LabValue }) {
  if (typeof value !== 'object') return <span class="name">{String(value)}</span>
  if (Array.isArray(value) && value.every((item) => typeof item !== 'object')) return <span class="name">[{value.join(', ')}]</span>
  return (
    <ul class="lab-fields mono">
      {Object.entries(value).map(([name, inner]) => (
        <li key={name}>
          <span class="muted">{name}:</span> <Value value={inner} />
        </li>
      ))}
    </ul>
  )
}

export function Inspector({ player, frame: { inspected: message } }: RunProps) {
  const about = useRef<HTMLParagraphElement>(null)
  useEffect(() => void about.current?.scrollIntoView({ block: 'nearest' }), [player.inspections.value])
  if (!message) {
    return (
      <Card title={text.message}>
        <Empty>{text.chooseMessage}</Empty>
      </Card>
    )
  }
  return (
    <Card class="lab-inspector" title={message.type} actions={<Badge tone={messageTone(message)}>{text.fates[message.fate]}</Badge>}>
      <p class="muted">
        {message.from} → {message.to} · {formatBytes(message.bytes)}
        {message.endMs !== undefined && ` · ${formatDuration(message.endMs - message.sentMs)}`}
      </p>
      <p ref={about}>{say(message.about)}</p>
      <Scroll>
        <Value value={message.fields} />
      </Scroll>
      <button type="button" class="small" onClick={() => player.seek(message.sentStep)}>
        {text.toSending}
      </button>
    </Card>
  )
}
