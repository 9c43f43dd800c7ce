// The faults view: fault injection on one side, and the effects and repair steps on the other. #/faults?daemon=osd.1

import { useLayoutEffect, useRef, useState } from 'preact/hooks'
import { shellLine } from '../../contract/commands.ts'
import type { Picture } from '../../contract/live.ts'
import { Action, Card, go, Notice, notify, route, run } from '../kit/mod.ts'
import { conditions, conditionsIn } from '../live/condition.ts'
import { LiveOnly } from '../live/live-only.tsx'
import { Connecting } from '../live/status.tsx'
import { picture } from '../live/store.ts'
import { text as liveText } from '../live/texts.ts'
import { PgCells } from '../pgs/cells.tsx'
import { Recovery } from '../recovery/recovery.tsx'
import { DaemonActions } from './daemon-actions.tsx'
import { Damage } from './damage.tsx'
import { AddDaemons, Load } from './grow.tsx'
import { repairStepsOf } from './repair-steps.ts'
import { text } from './texts.ts'

import './faults.css'

function Daemons({ now }: { now: Picture }) {
  const chosen = route.value.params.get('daemon') || (now.daemons.find(({ kind }) => kind === 'osd') ?? now.daemons[0])?.name
  const kind = now.daemons.find(({ name }) => name === chosen)?.kind
  const named = conditionsIn(now)
  return (
    <Card title={text.breakOne}>
      <fieldset class="faults-chips faults-daemons" aria-label={text.daemons}>
        {now.daemons.map(({ name }) => {
          const condition = named.get(name) ?? 'up'
          return (
            <button
              key={name}
              type="button"
              class={`tone-${conditions[condition].tone}`}
              aria-pressed={name === chosen}
              onClick={() => go('faults', { daemon: name }, { replace: true })}
            >
              {name} <small>{liveText.conditions[condition]}</small>
            </button>
          )
        })}
      </fieldset>
      {kind && <p class="muted">{text.kinds[kind]}</p>}
      {chosen && <DaemonActions name={chosen} />}
    </Card>
  )
}

const REPAIRS_SHOWN_MAX = 12

/** A button to undo each current fault, and a button to undo all of them. */
function Heal({ now }: { now: Picture }) {
  const cures = repairStepsOf(now)
  const [isBusy, setBusy] = useState(false)
  async function healAll(): Promise<void> {
    if (isBusy) return
    setBusy(true)
    // A daemon that fails to start must not block the remaining steps.
    for (const { words } of cures) await run(words).catch((error: Error) => notify(`${shellLine(words)}: ${error.message}`, 'error'))
    setBusy(false)
  }
  return (
    <Card
      title={text.heal}
      actions={
        <button type="button" class="primary" disabled={cures.length === 0} aria-busy={isBusy} onClick={healAll}>
          {text.healAll}
        </button>
      }
    >
      <p class="muted">{cures.length === 0 ? text.whole : text.healHint}</p>
      {cures.slice(0, REPAIRS_SHOWN_MAX).map(({ verb, of, words }) => (
        <Action key={words.join()} label={`${text.verbs[verb]} ${of}`.trim()} words={words} />
      ))}
      {cures.length > REPAIRS_SHOWN_MAX && <small>{text.more(cures.length - REPAIRS_SHOWN_MAX)}</small>}
    </Card>
  )
}

/** The two sides of a network partition. Clicking a daemon moves it to the other side. */
function Partition({ now }: { now: Picture }) {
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

export function FaultsView() {
  const now = picture.value
  if (!now) return <Connecting />
  return (
    <LiveOnly>
      <div class="columns">
        <div class="stack">
          <Daemons now={now} />
          <Partition now={now} />
          <Damage now={now} />
        </div>
        <div class="stack">
          <Load now={now} />
          <Card title={text.effect}>
            <PgCells />
          </Card>
          <Heal now={now} />
          <Recovery shown={now} />
          <AddDaemons now={now} />
        </div>
      </div>
    </LiveOnly>
  )
}
