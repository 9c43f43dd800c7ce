// The placement groups view. The URL holds the filters and the selection: #/pgs?pool=NAME&osd=N&state=KIND&pg=1.a
import { useMemo, useState } from 'preact/hooks'
import type { Pg, Picture } from '../../contract/live.ts'
import { Card, Empty, Field, formatNumber, go, href, Panel, type Query, route, Segmented, Table } from '../kit/mod.ts'
import { Connecting } from '../live/status.tsx'
import { picture } from '../live/store.ts'
import { Recovery } from '../recovery/recovery.tsx'
import { Cells } from './cells.tsx'
import { PgDetails } from './details.tsx'
import { KINDS, kindOf } from './kinds.ts'
import { Legend, StateBadge } from './legend.tsx'
import { text } from './texts.ts'

const withParams = (changes: Query): Query => ({ ...Object.fromEntries(route.value.params), ...changes })
const choose = (changes: Query): void => go('pgs', withParams(changes), { replace: true })

const PgTable = ({ pgs, selected }: { pgs: readonly Pg[]; selected?: string }) => (
  <Table
    label={text.table}
    rows={pgs}
    rowKey={(pg) => pg.id}
    isCurrent={(pg) => pg.id === selected}
    empty={text.noMatch}
    columns={[
      { title: 'PG', cell: ({ id }) => <a href={href('pgs', withParams({ pg: id }))}>{id}</a> },
      { title: text.state, cell: ({ state }) => <StateBadge state={state} /> },
      { title: text.members, cell: ({ acting }) => acting.map((osd) => (osd < 0 ? '–' : osd)).join(', '), isMinor: true },
      { title: text.objects, cell: ({ objects }) => formatNumber(objects), isNumber: true, isMinor: true },
    ]}
  />
)

function Groups({ shown }: { shown: Picture }) {
  const { params } = route.value
  const [form, setForm] = useState<'cells' | 'table'>('cells')
  const pool = shown.pools.find(({ name }) => name === params.get('pool'))
  const osd = params.get('osd') ?? ''
  const kind = KINDS.find((one) => one === params.get('state'))
  const selected = params.get('pg') || undefined

  const isOnOsd = (pg: Pg): boolean => osd === '' || pg.acting.includes(Number(osd)) || pg.up.includes(Number(osd))
  const pgs = useMemo(() => (pool ? shown.pgs.filter((pg) => pg.pool === pool.id) : shown.pgs), [shown.pgs, pool?.id])
  const counted = useMemo(() => (osd === '' ? pgs : pgs.filter(isOnOsd)), [pgs, osd])
  const filter = useMemo(() => (pg: Pg) => isOnOsd(pg) && (!kind || kindOf(pg.state) === kind), [osd, kind])
  const pg = selected ? shown.pgs.find(({ id }) => id === selected) : undefined
  const poolOfPg = shown.pools.find(({ id }) => id === pg?.pool)

  return (
    <div class="with-panel">
      <div class="stack">
        <Card>
          <p class="muted">{text.intro}</p>
          <div class="row bottom">
            <Field label={text.pool}>
              <select value={pool?.name ?? ''} onChange={(event) => choose({ pool: event.currentTarget.value || undefined })}>
                <option value="">{text.all}</option>
                {shown.pools.map(({ id, name }) => (
                  <option key={id} value={name}>
                    {name}
                  </option>
                ))}
              </select>
            </Field>
            <Field label={text.onOsd}>
              <input
                class="pgs-osd"
                type="number"
                min={0}
                placeholder={text.all}
                value={osd}
                onInput={(event) => choose({ osd: event.currentTarget.value || undefined })}
              />
            </Field>
            <Segmented
              label={text.form}
              value={form}
              onChange={(to) => setForm(to)}
              choices={[
                ['cells', text.cells],
                ['table', text.table],
              ]}
            />
            {kind && (
              <button type="button" onClick={() => choose({ state: undefined })}>
                {text.allStates}
              </button>
            )}
          </div>
          {form === 'table' ? (
            <PgTable pgs={pgs.filter(filter)} selected={selected} />
          ) : (
            <>
              <Cells
                pools={shown.pools}
                pgs={pgs}
                height={760}
                pitchMax={28}
                filter={filter}
                selected={selected}
                onSelect={(id) => choose({ pg: id })}
              />
              <small>{text.keys}</small>
            </>
          )}
        </Card>
        <Recovery shown={shown} />
      </div>
      <div class="stack">
        {selected && (
          <Panel key={selected} title={`PG ${selected}`} onClose={() => choose({ pg: undefined })}>
            {pg && poolOfPg ? <PgDetails pg={pg} pool={poolOfPg} /> : <Empty>{text.noSuchPg}</Empty>}
          </Panel>
        )}
        <Card title={text.states}>
          <Legend pgs={counted} chosen={kind} onChoose={(state) => choose({ state })} />
        </Card>
      </div>
    </div>
  )
}

export const PgsView = () => (picture.value ? <Groups shown={picture.value} /> : <Connecting />)
