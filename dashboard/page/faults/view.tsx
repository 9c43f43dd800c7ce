// The faults view: fault injection on one side, and the effects and repair steps on the other. #/faults?daemon=osd.1
import './faults.css'
import type { Picture } from '../../contract/live.ts'
import { Card, go, route } from '../kit/mod.ts'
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
import { Heal } from './heal.tsx'
import { Partition } from './partition.tsx'
import { text } from './texts.ts'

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
