// The replication view: the backlog of each destination, the failed versions, and the registered targets.
import type { ReplicationStatus } from '../../../src/rgw/service/admin/replication-status.ts'
import {
  Action,
  ask,
  Badge,
  Card,
  Equivalent,
  formatBytes,
  formatDuration,
  formatNumber,
  Loaded,
  pasteable,
  Table,
  useFetched,
} from '../kit/mod.ts'
import { latest } from '../live/store.ts'
import { text } from './texts.ts'

const REFRESH_MS = 5000
const COUNTED_MAX = 40_000
const FAILURES_SHOWN = 100

type Failure = Readonly<Record<'key' | 'version_id' | 'destination' | 'error', string>>
type Target = Readonly<Record<'name' | 'owner' | 'endpoint' | 'type', string>>

const name = (given: string) => <span class="name">{given}</span>

function State({ row: { error, failed, pending, scanning } }: { row: ReplicationStatus }) {
  if (error === undefined && failed > 0) return <Badge tone="error">{text.states.failed}</Badge>
  if (error === undefined)
    return pending > 0 || scanning ? <Badge tone="accent">{text.states.busy}</Badge> : <Badge tone="ok">{text.states.done}</Badge>
  return (
    <>
      <Badge tone="warn">{text.states.delayed}</Badge> <small class="name">{error}</small>
    </>
  )
}

function Failures({ bucket, count, onRetry }: { bucket: string; count: number; onRetry(): void }) {
  const words = ['replication', 'failures', `--bucket=${bucket}`, `--max-entries=${FAILURES_SHOWN}`]
  const failures = useFetched((signal) => ask<Failure[]>(words, signal), [bucket], count)
  return (
    <Card title={text.failuresOf(bucket)}>
      <Loaded from={failures}>
        {(rows) => (
          <Table
            label={text.failuresOf(bucket)}
            rows={rows}
            rowKey={(row) => rows.indexOf(row)}
            columns={[
              { title: text.key, cell: ({ key }) => name(key) },
              { title: text.version, cell: ({ version_id }) => name(version_id), isMinor: true },
              { title: text.destination, cell: ({ destination }) => name(destination), isMinor: true },
              { title: text.reason, cell: ({ error }) => name(error) },
            ]}
          />
        )}
      </Loaded>
      <Action label={text.retry} words={['replication', 'retry', `--bucket=${bucket}`]} onDone={onRetry} />
    </Card>
  )
}

function Replication() {
  const round = Math.floor((latest.value?.atMs ?? 0) / REFRESH_MS)
  const status = useFetched(
    (signal) => ask<ReplicationStatus[]>(['replication', 'status', `--max-entries=${COUNTED_MAX}`], signal),
    [],
    round,
  )
  const targets = useFetched((signal) => ask<Target[]>(['replication', 'target', 'list'], signal), [], round)
  const failing = Map.groupBy(status.value?.filter(({ failed }) => failed > 0) ?? [], ({ bucket }) => bucket)
  return (
    <>
      <Card title={text.destinations} actions={<Equivalent to={[{ words: ['replication', 'status'] }]} />}>
        <Loaded from={status}>
          {(rows) => (
            <Table
              label={text.destinations}
              rows={rows}
              rowKey={({ bucket, destination }) => `${bucket} ${destination}`}
              empty={text.noRules}
              columns={[
                { title: text.bucket, cell: ({ bucket }) => name(bucket) },
                { title: text.destination, cell: ({ destination }) => name(destination) },
                { title: text.state, cell: (row) => <State row={row} /> },
                {
                  title: text.lag,
                  cell: ({ pending, lag_seconds }) => (pending > 0 ? formatDuration(lag_seconds * 1000) : '–'),
                  isNumber: true,
                },
                { title: text.pending, cell: ({ pending }) => formatNumber(pending) + (pending >= COUNTED_MAX ? '+' : ''), isNumber: true },
                { title: text.size, cell: ({ pending_bytes }) => formatBytes(pending_bytes), isNumber: true, isMinor: true },
                { title: text.failed, cell: ({ failed }) => formatNumber(failed), isNumber: true, isMinor: true },
              ]}
            />
          )}
        </Loaded>
      </Card>
      {[...failing].map(([bucket, rows]) => (
        <Failures key={bucket} bucket={bucket} count={rows.reduce((sum, { failed }) => sum + failed, 0)} onRetry={status.reload} />
      ))}
      <Card title={text.targets} actions={<Equivalent to={[{ words: ['replication', 'target', 'list'] }]} />}>
        <Loaded from={targets}>
          {(rows) => (
            <Table
              label={text.targets}
              rows={rows}
              rowKey={(row) => row.name}
              empty={pasteable(text.noTargets)}
              columns={[
                { title: text.name, cell: (row) => name(row.name) },
                { title: text.endpoint, cell: ({ endpoint }) => name(endpoint) },
                { title: text.type, cell: ({ type }) => type, isMinor: true },
                { title: text.owner, cell: ({ owner }) => name(owner) },
              ]}
            />
          )}
        </Loaded>
      </Card>
    </>
  )
}

export function ReplicationView() {
  if (!latest.value) return null
  // The commands would create the gateway's pools.
  return latest.value.pools.some((pool) => pool.name === '.rgw.root') ? <Replication /> : <Card>{text.noGateway}</Card>
}
