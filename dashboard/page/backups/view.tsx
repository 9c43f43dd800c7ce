// The backups view: a card for each target with its latest backup and its schedule, and below them the history.
// The monitors run the jobs and keep all state, so the view only asks, and a closed tab changes nothing.
import { useEffect } from 'preact/hooks'
import type { BackupStatus } from '../../../src/backup/status-type.ts'
import {
  Action,
  ask,
  Badge,
  Card,
  CommandLine,
  Facts,
  formatDate,
  formatDuration,
  Loaded,
  Notice,
  pasteable,
  useFetched,
} from '../kit/mod.ts'
import { latest } from '../live/store.ts'
import { History } from './history.tsx'
import { Result } from './result.tsx'
import { text } from './texts.ts'

const REFRESH_MS = 5000
const BUSY_REFRESH_MS = 1000

const agoText = (stamp: string): string =>
  formatDuration(1000 * Math.max(1, Math.round(((latest.value?.atMs ?? Date.now()) - Date.parse(stamp)) / 1000)))

function State({ row: { state, error, latest, damage, schedule } }: { row: BackupStatus }) {
  const { running, queued } = schedule ?? {}
  return (
    <>
      {running?.job !== 'backup' && !queued && <Result state={state} error={error} backup={latest} damage={damage} />}{' '}
      {queued && <Badge tone="accent">{text.queued}</Badge>}{' '}
      {running && (
        <>
          <Badge tone="accent">{text.running[running.job]}</Badge> <small>{text.since(agoText(running.since))}</small>
        </>
      )}
    </>
  )
}

function Target({ row, onStarted }: { row: BackupStatus; onStarted(): void }) {
  const { target, latest, schedule } = row
  const { name, settings, running, queued, next, retry, problems = [] } = schedule ?? {}
  const isBusy = running?.job === 'backup' || queued
  const when = settings && `${name}, ${text.every(settings.every ?? '1d')}${settings.at ? ` (${settings.at} UTC)` : ''}`
  return (
    <Card title={<span class="name">{target || text.unknownTarget}</span>}>
      <Facts
        items={[
          [text.state, <State key="state" row={row} />],
          [
            text.latest,
            latest ? (
              <>
                {text.ago(agoText(latest.started))} <small>{latest.id}</small>
              </>
            ) : (
              text.never
            ),
          ],
          [text.schedule, when ?? text.noSchedule],
          [retry ? text.retry : text.next, next && !isBusy ? formatDate(retry ?? next) : undefined],
        ]}
      />
      {problems
        // The state already shows the error of a failed backup.
        .filter(({ kind }) => kind !== 'failed' || !schedule?.failure)
        .map(({ kind, message }) => (
          <Notice key={message} tone="warn">
            <strong>{text.problems[kind]}:</strong> <span class="name">{pasteable(message)}</span>
          </Notice>
        ))}
      {name && (
        <Action
          label={text.backUpNow}
          tone="primary"
          words={['backup', 'schedule', 'run', name]}
          disabled={isBusy}
          doneText={text.started}
          onDone={onStarted}
        />
      )}
    </Card>
  )
}

export function BackupsView() {
  const fetched = useFetched((signal) => ask<BackupStatus[]>(['backup', 'status'], signal), [])
  const { value, isLoading, reload } = fetched
  useEffect(() => {
    if (isLoading) return
    const isBusy = value?.some(({ schedule }) => schedule?.running ?? schedule?.queued)
    const timer = setTimeout(reload, isBusy ? BUSY_REFRESH_MS : REFRESH_MS)
    return () => clearTimeout(timer)
  }, [isLoading])
  return (
    <Loaded from={fetched}>
      {(rows) => (
        <>
          {!rows.some(({ schedule }) => schedule) && (
            <Card>
              <p>{text.none}</p>
              <CommandLine words={['backup', 'schedule', 'set', 'nightly', 'TARGET', '--passphrase-file', 'FILE', '--at', '02:30']} />
            </Card>
          )}
          {rows.map((row) => (
            <Target key={row.schedule?.name ?? row.repository} row={row} onStarted={reload} />
          ))}
          <History version={rows} />
        </>
      )}
    </Loaded>
  )
}
