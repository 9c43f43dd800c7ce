// The card above a server's buckets: its health, the copies that exist, and the last scrub and backup, each with the next step.
import './safety.css'
import type { ComponentChildren } from 'preact'
import { useEffect, useState } from 'preact/hooks'
import type { Safety } from '../../../cluster/safety/types.ts'
import { recencyOf } from '../../../src/backup/recency.ts'
import type { BackupStatus } from '../../../src/backup/status-type.ts'
import type { Picture } from '../../contract/live.ts'
import {
  Action,
  ask,
  Card,
  CommandLine,
  formatBytes,
  formatDate,
  formatDuration,
  get,
  href,
  pasteable,
  type Tone,
  useFetched,
} from '../kit/mod.ts'
import { Connecting } from '../live/status.tsx'
import { isLost, latest } from '../live/store.ts'
import { text as liveText } from '../live/texts.ts'
import { healthOf, healthTones } from '../live/tones.ts'
import { text } from './texts.ts'

const REFRESH_MS = 5000
const DAMAGE_CODES = ['OBJECT_UNREADABLE', 'PG_DAMAGED', 'OSD_RECORDS_LOST']

interface Finding {
  readonly tone: Tone
  readonly value: string
  readonly notes: readonly (string | false | undefined)[]
  readonly next?: ComponentChildren
  /** Something has gone wrong, as opposed to a protection that was never set up. Every error is a fault. */
  readonly isFault?: boolean
}

const Steps = ({ title, children }: { title: string; children: ComponentChildren }) => (
  <details>
    <summary>{title}</summary>
    <div class="stack tight">{children}</div>
  </details>
)
const link = (view: string, label: string) => (
  <small>
    <a href={href(view)}>{label}</a>
  </small>
)
const ago = (ms: number, { atMs }: Picture): string => text.ago(formatDuration(1000 * Math.max(1, Math.round((atMs - ms) / 1000))))
const has = ({ health }: Picture, ...codes: string[]): boolean => health.checks.some(({ code }) => codes.includes(code))

function ofHealth(now: Picture): Finding {
  if (isLost.value) return { tone: 'error', value: liveText.disconnected, notes: [] }
  const health = healthOf(now)
  const [gravest] = now.health.checks.filter(({ isMuted }) => !isMuted).sort((a, b) => a.severity.localeCompare(b.severity))
  const { usedBytes, totalBytes } = now.totals
  return {
    tone: healthTones[health],
    isFault: gravest !== undefined,
    value: liveText.health[health],
    notes: [gravest?.summary, totalBytes > 0 && text.space(formatBytes(usedBytes), formatBytes(totalBytes))],
    next: link('overview', health === 'HEALTH_OK' ? text.details : text.whatToDo),
  }
}

function ofCopies({ copies }: Safety, now: Picture): Finding {
  const advice = link('overview', text.whatToDo)
  if (!copies) return { tone: 'error', value: text.unknown, notes: [text.unavailable], next: advice }
  const { count, wanted, needed, disks, machines, spareDisks } = copies
  const isShort = count < wanted
  const steps = (
    <Steps title={text.addCopy}>
      <small>{count > 1 ? text.separateDisks : text.mountDisk}</small>
      <CommandLine words={['cluster', 'add-osd', '--disk', 'PATH']} />
      {count === 1 && <CommandLine words={['osd', 'pool', 'set-replicas', '2']} />}
    </Steps>
  )
  return {
    tone: spareDisks > 0 && !isShort ? 'ok' : 'warn',
    isFault: isShort,
    value: text.placed(needed > 1 ? text.shards(count, needed) : text.copyCount(count), disks, machines),
    notes: [
      isShort && text.short(wanted),
      spareDisks > 0 ? text.spare(spareDisks) : text.noSpare,
      spareDisks > 0 && (machines === 1 || now.quorum.members.length === 1) && text.oneDirectory,
    ],
    next: isShort ? advice : spareDisks === 0 && steps,
  }
}

function ofScrubs({ scrubs: { latestMs, completeMs, isRunning, errors } }: Safety, now: Picture): Finding {
  const value = latestMs ? ago(latestMs, now) : text.never
  if (errors > 0 || has(now, ...DAMAGE_CODES)) return { tone: 'error', value, notes: [text.damaged], next: link('overview', text.whatToDo) }
  const isLate = has(now, 'PG_NOT_DEEP_SCRUBBED')
  return {
    tone: isLate ? 'warn' : latestMs ? 'ok' : 'neutral',
    value,
    notes: [completeMs ? text.verified(formatDate(completeMs)) : text.aboutScrubs, isLate && text.overdue, isRunning && text.scrubbing],
    next: (
      <Steps title={text.checkData}>
        <Action label={text.scrubNow} words={['osd', 'deep-scrub', 'all']} />
      </Steps>
    ),
  }
}

const problemsOf = ({ state, error, damage, latest, schedule }: BackupStatus): string[] => [
  ...(state === 'failed' ? [text.failed(error ?? '')] : []),
  ...(damage && !schedule?.problems.some(({ kind }) => kind === 'damaged') ? [text.damagedBackup(damage)] : []),
  ...(latest?.lacking ? [text.incomplete] : []),
  ...(schedule?.problems.map(({ message }) => message) ?? []),
]

function ofBackups(rows: readonly BackupStatus[], now: Picture): Finding {
  const { newestMs, due, isUnfinished, isCurrent } = recencyOf(rows, now.atMs)
  const [problem] = rows.flatMap(problemsOf)
  const steps = (
    <Steps title={text.setUpBackups}>
      <small>{text.backupSteps}</small>
      <CommandLine words={['backup', 'schedule', 'set', 'nightly', 'TARGET', '--passphrase-file', 'FILE', '--at', '02:30']} />
    </Steps>
  )
  return {
    tone: problem ? 'error' : isCurrent && !isUnfinished ? 'ok' : 'warn',
    value: newestMs > 0 ? ago(newestMs, now) : text.never,
    notes: [problem, isUnfinished && text.unfinished, due ? text.due(formatDate(due)) : text.noSchedule],
    next: problem || due ? link('backups', text.details) : steps,
  }
}

/** A failed query is shown as such, and never as the previous answer. A slow query is not interrupted by the next one. */
function useRefreshed<T>(load: (signal: AbortSignal) => Promise<T>, now: Picture) {
  const { value, error, isLoading, reload } = useFetched(load, [])
  useEffect(() => void (isLoading || reload()), [now.epoch, now.health, Math.floor(now.atMs / REFRESH_MS), isLost.value])
  return (describe: (value: T, now: Picture) => Finding): Finding =>
    value ? describe(value, now) : { tone: error ? 'error' : 'neutral', value: error ? text.unknown : '…', notes: [error?.message] }
}

const Item = ({ title, tone, value, notes, next, isFault }: Finding & { title: string }) => (
  <div class={`tone-${tone} ${isFault || tone === 'error' ? 'safety-fault' : ''}`}>
    <dt>{title}</dt>
    <dd class="stack">
      <strong>{value}</strong>
      {notes.filter(Boolean).map((note) => (
        <small key={note} class="name">
          {pasteable(String(note))}
        </small>
      ))}
      {next}
    </dd>
  </div>
)

function Findings({ now }: { now: Picture }) {
  const safety = useRefreshed((signal) => get<Safety>('safety/summary', {}, signal), now)
  const backups = useRefreshed((signal) => ask<BackupStatus[]>(['backup', 'status'], signal), now)
  return (
    <dl class="safety">
      <Item title={text.health} {...ofHealth(now)} />
      <Item title={text.copies} {...safety(ofCopies)} />
      <Item title={text.scrub} {...safety(ofScrubs)} />
      <Item title={text.backup} {...backups(ofBackups)} />
    </dl>
  )
}

/** A phone shows the notes of faults at once, and the other notes on request, so that the buckets fit on its first screen. */
export function SafetyCard() {
  const [isOpen, setOpen] = useState(false)
  const toggle = (
    <button type="button" class="quiet small safety-toggle" aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>
      {isOpen ? text.less : text.more}
    </button>
  )
  return (
    <Card title={text.title} class={isOpen ? '' : 'safety-brief'} actions={toggle}>
      {latest.value ? <Findings now={latest.value} /> : <Connecting />}
    </Card>
  )
}
