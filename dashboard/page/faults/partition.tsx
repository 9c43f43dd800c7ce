// Partition: the two sides of a network partition. Clicking a daemon moves it to the other side.
import { useLayoutEffect, useRef, useState } from 'preact/hooks'
import type { Picture } from '../../contract/live.ts'
import { Action, Card, Notice } from '../kit/mod.ts'
import { text } from './texts.ts'

export function Partition({ now }: { now: Picture }) {
  const [apart, setApart] = useState<readonly string[]>(now.partition[1] ?? [])
  const [moved, setMoved] = useState<string>()
  const button = useRef<HTMLButtonElement>(null)
  useLayoutEffect(() => button.current?.focus(), [apart])
  const names = now.daemons.map(({ name }) => name)
  const sides = [false, true].map((isApart) => names.filter((name) => apart.includes(name) === isApart))
  const isReady = sides.every((side) => side.length > 0)
  function move(name: string): void {
    setApart(apart.includes(name) ? apart.filter((other) => other !== name) : [...apart, name])
    setMoved(name)
  }
  return (
    <Card title={text.partition}>
      <p class="muted">{text.partitionHint}</p>
      <div class="faults-sides">
        {sides.map((side, index) => (
          <fieldset key={index} class="faults-chips" aria-label={text.sides[index]}>
            {side.length === 0 && <small>{text.sides[index]}</small>}
            {side.map((name) => (
              <button key={name} ref={name === moved ? button : undefined} type="button" class="small" onClick={() => move(name)}>
                {name}
              </button>
            ))}
          </fieldset>
        ))}
      </div>
      <Action
        label={text.separate}
        tone="danger"
        disabled={!isReady}
        words={['cluster', 'partition', ...(isReady ? sides.map((side) => side.join()) : ['GROUP', 'GROUP'])]}
      />
      {now.partition.length > 0 && (
        <>
          <Notice tone="warn">{text.separated(now.partition.map((group) => group.join(', ')).join(' | '))}</Notice>
          <Action label={text.verbs.heal} tone="primary" words={['cluster', 'heal']} />
        </>
      )}
    </Card>
  )
}
