// The history of backups: the recent jobs, newest first, and how each ended.
import type { BackupAttempt } from '../../../src/base/commands/backup-types.ts'
import { ask, Card, type Column, Equivalent, formatBytes, formatDate, formatDuration, Loaded, Table, useFetched } from '../kit/mod.ts'
import { Result } from './result.tsx'
import { text } from './texts.ts'

const WORDS = ['backup', 'history']

/** The end of a job that crashed is unknown, so only a job that succeeded has a duration. */
const durationOf = ({ state, started, ended }: BackupAttempt): string =>
  state === 'ok' && ended ? formatDuration(Math.max(0, Date.parse(ended) - Date.parse(started))) : '–'

function Attempts({ attempts }: { attempts: readonly BackupAttempt[] }) {
  const hasTargets = new Set(attempts.map(({ target }) => target)).size > 1
  const columns: Column<BackupAttempt>[] = [
    {
      title: text.job,
      cell: ({ started, job, schedule, target }) => (
        <>
          {formatDate(started)}
          <br />
          <small class="name">{hasTargets ? `${text.jobs[job]}: ${schedule ?? target}` : text.jobs[job]}</small>
        </>
      ),
    },
    {
      title: text.result,
      cell: (one) => (
        <>
          <Result {...one} /> {one.repeated && <small>({text.repeated(one.repeated.count, formatDate(one.repeated.since))})</small>}
          {one.backup && <small>{one.backup.id}</small>}
        </>
      ),
    },
    { title: text.duration, cell: durationOf, isNumber: true, isMinor: true },
    {
      title: text.written,
      cell: ({ bytes_written }) => (bytes_written === undefined ? '–' : formatBytes(bytes_written)),
      isNumber: true,
      isMinor: true,
    },
  ]
  return (
    <Table label={text.history} rows={attempts} rowKey={({ started, job, target }) => `${started} ${job} ${target}`} columns={columns} />
  )
}

/** @param version triggers a reload when it changes. */
export function History({ version }: { version: unknown }) {
  const history = useFetched((signal) => ask<BackupAttempt[]>(WORDS, signal), [], version)
  return (
    <Card title={text.history} actions={<Equivalent to={[{ words: WORDS }]} />}>
      <Loaded from={history}>{(attempts) => <Attempts attempts={attempts} />}</Loaded>
    </Card>
  )
}
