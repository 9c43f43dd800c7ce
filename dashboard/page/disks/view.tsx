// The disks view: each OSD's disk with its machine and use, and the commands for an OSD that is down.
import type { DiskRow } from '../../../src/base/commands/machine-types.ts'
import {
  ask,
  Badge,
  Card,
  type Column,
  CommandLine,
  Equivalent,
  formatBytes,
  isServer,
  Loaded,
  Meter,
  session,
  Table,
  useFetched,
} from '../kit/mod.ts'
import { latest } from '../live/store.ts'
import { text } from './texts.ts'

const REFRESH_MS = 5000
const HIGH_USE = 0.85

const nameOf = ({ osd }: DiskRow): string => `osd.${osd}`

function Use({ row }: { row: DiskRow }) {
  if (row.used_bytes === null || row.total_bytes === 0) return <>–</>
  const share = row.used_bytes / row.total_bytes
  return (
    <>
      {(100 * share).toFixed(1)}% <Meter value={share} label={`${text.use}: ${nameOf(row)}`} tone={share >= HIGH_USE ? 'warn' : 'accent'} />
    </>
  )
}

const columns = (): Column<DiskRow>[] => [
  { title: 'OSD', cell: nameOf },
  { title: text.machine, cell: ({ machine }) => <span class="name">{machine}</span> },
  {
    title: text.path,
    cell: ({ path, own_disk }) => (
      <>
        <span class="name">{path || '–'}</span> {path !== '' && !own_disk && <Badge>{text.inDirectory}</Badge>}
      </>
    ),
  },
  {
    title: text.state,
    cell: (row) => (
      <>
        <Badge tone={row.up ? 'ok' : 'error'}>{row.up ? 'up' : 'down'}</Badge> {!row.in && <Badge tone="warn">out</Badge>}
      </>
    ),
  },
  { title: text.use, cell: (row) => <Use row={row} /> },
  { title: text.used, cell: ({ used_bytes }) => (used_bytes === null ? '–' : formatBytes(used_bytes)), isNumber: true, isMinor: true },
  { title: text.capacity, cell: ({ total_bytes }) => formatBytes(total_bytes), isNumber: true },
  { title: text.weight, cell: ({ crush_weight }) => crush_weight.toFixed(5), isNumber: true, isMinor: true },
]

const DownDisk = ({ row }: { row: DiskRow }) => (
  <Card title={text.isDown(nameOf(row), row.machine)}>
    <p>{text.start}</p>
    <CommandLine words={['cluster', 'start', nameOf(row)]} />
    {/* The command cannot start a daemon inside another program, except in a server. */}
    {(isServer() || !session.value?.cluster?.isInline) && (
      <>
        <p>{text.replace}</p>
        <CommandLine words={['cluster', 'replace-osd', nameOf(row), ...(row.own_disk ? ['--disk', 'PATH'] : [])]} />
      </>
    )}
  </Card>
)

export function DisksView() {
  const { epoch = 0, atMs = 0 } = latest.value ?? {}
  const disks = useFetched((signal) => ask<DiskRow[]>(['disk', 'ls'], signal), [], `${epoch} ${Math.floor(atMs / REFRESH_MS)}`)
  return (
    <Loaded from={disks}>
      {(rows) => (
        <>
          <Card title={text.title} actions={<Equivalent to={[{ words: ['disk', 'ls'] }]} />}>
            <Table label={text.title} columns={columns()} rows={rows} rowKey={({ osd }) => osd} empty={text.none} />
          </Card>
          {rows.map((row) => !row.up && <DownDisk key={row.osd} row={row} />)}
        </>
      )}
    </Loaded>
  )
}
