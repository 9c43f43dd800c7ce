// Damage: injects a read error into one replica of an object, then offers a deep scrub to find it and a repair to fix it.
import { useState } from 'preact/hooks'
import type { PlacedObject } from '../../contract/faults.ts'
import { NO_OSD, type Picture, type Pool } from '../../contract/live.ts'
import { Action, Card, Empty, Field, get, href, Loaded, useFetched } from '../kit/mod.ts'
import { Findings } from '../pgs/details.tsx'
import { StateBadge } from '../pgs/legend.tsx'
import { DEMO_POOL } from './grow.tsx'
import { text } from './texts.ts'

/** Uses the NAME=VALUE form if the value could be parsed as an option or as another argument. */
const argument = (name: string, value: string): string => (/^-|=/.test(value) ? `${name}=${value}` : value)

const Choice = (props: { label: string; value: string; among: readonly string[]; onChange(value: string): void }) => (
  <Field label={props.label}>
    <select value={props.value} onChange={(event) => props.onChange(event.currentTarget.value)}>
      {props.among.map((name) => (
        <option key={name} value={name}>
          {name}
        </option>
      ))}
    </select>
  </Field>
)

function Steps({ now, pool, objects }: { now: Picture; pool: Pool; objects: readonly PlacedObject[] }) {
  const [name, setName] = useState<string>()
  const [holder, setHolder] = useState<string>()
  const object = objects.find((one) => one.name === name) ?? objects[0]
  const pg = now.pgs.find(({ id }) => id === object?.pg)
  const holders = pg?.acting.filter((id) => id !== NO_OSD).map((id) => `osd.${id}`) ?? []
  // Do not default to the primary: a client read would repair its replica before a scrub finds the error.
  const osd = holders.find((one) => one === holder) ?? holders.at(-1)
  if (!object || !pg || !osd) return <Empty>{text.noObjects}</Empty>
  return (
    <>
      <div class="faults-fields">
        <Choice label={text.object} value={object.name} among={objects.map((one) => one.name)} onChange={setName} />
        <Choice label={text.copyOn} value={osd} among={holders} onChange={setHolder} />
      </div>
      <Action
        label={text.steps.damage}
        tone="danger"
        words={['tell', osd, 'injectdataerr', argument('pool', pool.name), argument('objname', object.name)]}
        onDone={() => setName(object.name)}
      />
      <Action label={text.steps.scrub} words={['pg', 'deep-scrub', pg.id]} />
      <Action label={text.steps.repair} words={['pg', 'repair', pg.id]} />
      <output class="row">
        <a href={href('pgs', { pg: pg.id })}>PG {pg.id}</a>
        <StateBadge state={pg.state} />
      </output>
      {pg.state.includes('inconsistent') && <Findings pg={pg} />}
    </>
  )
}

export function Damage({ now }: { now: Picture }) {
  const [name, setName] = useState(DEMO_POOL)
  const pools = now.pools.filter(({ storedBytes }) => storedBytes > 0)
  const pool = pools.find((one) => one.name === name) ?? pools[0]
  const objects = useFetched(
    async (signal) => (pool ? get<PlacedObject[]>('faults/objects', { pool: pool.name }, signal) : []),
    [pool?.id, pool?.pgNum],
    // Reload when the object count doubles or halves, not on every write.
    Math.clz32(pool?.objects ?? 0),
  )
  return (
    <Card title={text.damage}>
      <p class="muted">{text.damageHint}</p>
      {pool ? (
        <>
          <Choice label={text.pool} value={pool.name} among={pools.map((one) => one.name)} onChange={setName} />
          <Loaded from={objects}>{(found) => <Steps now={now} pool={pool} objects={found} />}</Loaded>
        </>
      ) : (
        <Empty>{text.noObjects}</Empty>
      )}
    </Card>
  )
}
