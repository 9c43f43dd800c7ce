// The backups view: the latest backup to each target, a later attempt that has not succeeded, and the schedule.
import type { BackupStatus } from '../../../src/backup/status-type.ts'
import { ask, Badge, Card, Equivalent, formatBytes, formatDate, formatDuration, Loaded, pasteable, Table, useFetched } from '../kit/mod.ts'
import { latest } from '../live/store.ts'
import { text } from './texts.ts'

const REFRESH_MS = 5000
const WORDS = ['backup', 'status']

function State({ row: { state, attempted, error, latest, damage } }: { row: BackupStatus }) {
  const tone = ({ ok: 'ok', unfinished: 'accent', failed: 'error', none: 'accent' } as const)[state]
  const { unreadable, lacking } = latest ?? {}
  const notes = [
    state !== 'ok' && [attempted && formatDate(attempted), error].filter(Boolean).join(': '),
    unreadable && text.unreadable(unreadable),
    lacking && text.lacking(lacking),
    damage,
  ]
  return (
    <>
      <Badge tone={state === 'ok' && (unreadable || damage) ? 'warn' : tone}>
        {state === 'ok' && (lacking || damage) ? text.problems[damage ? 'damaged' : 'incomplete'] : text.states[state]}
      </Badge>{' '}
      <small class="name">{notes.filter(Boolean).join('; ')}</small>
    </>
  )
}

function Schedule({ row: { schedule } }: { row: BackupStatus }) {
  if (!schedule) return <>–</>
  const { name, settings, running, next, problems } = schedule
  const when = `${text.every(settings.every ?? '1d')}${settings.at ? ` (${settings.at} UTC)` : ''}`
  return (
    <>
      <span class="name">{name}</span> <small>{`${when}, ${running ? text.jobs[running.job] : text.next(formatDate(next))}`}</small>
      {problems.map(({ kind, message }) => (
        <div key={message}>
          <Badge tone="warn">{text.problems[kind]}</Badge> <small class="name">{message}</small>
        </div>
      ))}
    </>
  )
}

export function BackupsView() {
  const nowMs = latest.value?.atMs ?? Date.now()
  const status = useFetched((signal) => ask<BackupStatus[]>(WORDS, signal), [], Math.floor(nowMs / REFRESH_MS))
  const ofLatest = (show: (backup: NonNullable<BackupStatus['latest']>) => string) => (row: BackupStatus) =>
    row.latest ? show(row.latest) : '–'
  return (
    <Card title={text.title} actions={<Equivalent to={[{ words: WORDS }]} />}>
      <Loaded from={status}>
        {(rows) => (
          <Table
            label={text.title}
            rows={rows}
            rowKey={({ repository, target }) => repository || target}
            empty={pasteable(text.none)}
            columns={[
              { title: text.target, cell: ({ target }) => <span class="name">{target}</span> },
              { title: text.state, cell: (row) => <State row={row} /> },
              { title: text.schedule, cell: (row) => <Schedule row={row} /> },
              { title: text.id, cell: ofLatest(({ id }) => id), isMinor: true },
              {
                title: text.age,
                cell: ofLatest(({ started }) => formatDuration(Math.max(0, nowMs - Date.parse(started)))),
                isNumber: true,
              },
              {
                title: text.duration,
                cell: ofLatest(({ started, finished }) => formatDuration(Date.parse(finished) - Date.parse(started))),
                isNumber: true,
                isMinor: true,
              },
              { title: text.written, cell: ofLatest(({ bytes_written }) => formatBytes(bytes_written)), isNumber: true, isMinor: true },
            ]}
          />
        )}
      </Loaded>
    </Card>
  )
}
