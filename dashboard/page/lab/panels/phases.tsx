// Phases: every PG as each OSD sees it.
import type { LabCopy, LabPg } from '../../../../src/lab-contract/types.ts'
import { Badge, Card, type Column, Facts, formatDuration, Table } from '../../kit/mod.ts'
import { roleOf, roles } from '../appearance.ts'
import type { RunProps } from '../player.ts'
import { text } from '../texts.ts'

function Copy({ copy, nowMs }: { copy: LabCopy; nowMs: number }) {
  const { sign, tone } = roles[roleOf(copy)]
  const { leaseUntilMs, waitsUntilMs = 0 } = copy
  const notes = [
    `${copy.version} · ${text.objects(copy.objects)}`,
    copy.shard !== undefined && text.shard(copy.shard),
    copy.missing > 0 && text.missing(copy.missing),
    copy.isBackfilling && text.backfilling,
    leaseUntilMs !== undefined && (leaseUntilMs > nowMs ? text.lease(formatDuration(leaseUntilMs - nowMs)) : text.leaseOver),
    waitsUntilMs > nowMs && text.waits(formatDuration(waitsUntilMs - nowMs)),
  ]
  return (
    <div class="lab-copy" title={text.phaseMeanings[copy.phase]}>
      <Badge tone={tone}>
        <span aria-hidden="true">{sign}</span> {copy.phase}
      </Badge>
      {notes.map((note, i) => note && <small key={i}>{note}</small>)}
    </div>
  )
}

const Head = ({ id, acting, state }: LabPg) => (
  <div class="lab-pg">
    <b>{id}</b> <small title={text.acting}>[{acting.join(', ').replaceAll('osd.', '')}]</small>
    <br />
    <small>{state.replaceAll('+', '+\u200b')}</small>
  </div>
)

export function Phases({ frame }: RunProps) {
  const columnOf = (osd: string): Column<LabPg> => ({
    title: osd,
    cell: ({ copies }) => copies.map((copy) => copy.osd === osd && <Copy key={copy.shard} copy={copy} nowMs={frame.timeMs} />),
  })
  const columns = [{ title: 'PG', cell: Head }, ...frame.nodes.filter(({ kind }) => kind === 'osd').map(({ name }) => columnOf(name))]
  const pools = frame.pools.map(({ id, name, size, minSize }) => (
    <Badge key={id}>
      {name}: size {size}, min_size {minSize}
    </Badge>
  ))
  return (
    <Card title={text.phases} actions={pools}>
      <Table label={text.phases} columns={columns} rows={frame.pgs} rowKey={({ id }) => id} />
      <details>
        <summary>{text.aboutPhases}</summary>
        <Facts items={Object.entries(text.phaseMeanings)} />
      </details>
    </Card>
  )
}
