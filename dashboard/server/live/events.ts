// Timeline events other than epochs. They are derived from two pictures, so buttons, commands and crashes are all detected alike.
import { READ_ERROR_LOGGED } from '../../../src/base/log-lines.ts'
import type { Daemon, Picture } from '../../contract/live.ts'
import type { Change, ClusterEvent, Line } from '../../contract/recording.ts'

const NAMES_MAX = 8
const CHANGES_MAX = 20

/** Merges changes that differ only in `who`. */
export function mergeChanges(changes: Iterable<Change>): Change[] {
  const groups = Map.groupBy(changes, ({ what, detail }) => `${what} ${detail}`)
  return [...groups.values()].slice(0, CHANGES_MAX).map((group) => {
    const names = group.slice(0, NAMES_MAX).map(({ who }) => who)
    const more = group.length > NAMES_MAX ? ` (+${group.length - NAMES_MAX})` : ''
    return { ...(group[0] as Change), who: names.join(', ') + more }
  })
}

export function* addedAndRemoved(
  before: readonly string[],
  after: readonly string[],
  come: Change['what'],
  gone: Change['what'],
): Generator<Change> {
  const [was, now] = [new Set(before), new Set(after)]
  for (const who of was) if (!now.has(who)) yield { what: gone, who }
  for (const who of now) if (!was.has(who)) yield { what: come, who }
}

const isAlive = (state: Daemon['state']): boolean => state !== 'dead' && state !== 'stopped'
/** An S3 fault remains the same fault while its --times counts down. */
const faultsOf = (daemon: Daemon | undefined): string[] => daemon?.faults.map((fault) => fault.replace(/ --times \d+/, '')) ?? []

function* faultChanges(before: Picture, after: Picture): Generator<Change> {
  const known = new Map(before.daemons.map((daemon) => [daemon.name, daemon]))
  for (const daemon of after.daemons) {
    const { name: who, state, ended } = daemon
    const was = known.get(who)?.state ?? 'stopped'
    if (isAlive(state) !== isAlive(was)) yield isAlive(state) ? { what: 'started', who } : { what: 'ended', who, detail: ended }
    if (isAlive(state) && (state === 'paused') !== (was === 'paused')) yield { what: state === 'paused' ? 'paused' : 'resumed', who }
    for (const fault of addedAndRemoved(faultsOf(known.get(who)), faultsOf(daemon), 'injected', 'relieved')) {
      yield { what: fault.what, who, detail: fault.who }
    }
  }
  const sides = ({ partition }: Picture): string => partition.map((group) => group.join(', ')).join(' | ')
  if (sides(before) !== sides(after)) yield { what: sides(after) ? 'partitioned' : 'healed', who: sides(after) }
}

function* quorumChanges(before: Picture, { silence, quorum }: Picture): Generator<Change> {
  if (!silence !== !before.silence) yield { what: silence ? 'silent' : 'answering', who: '' }
  if (before.epoch > 0 && quorum.electionEpoch !== before.quorum.electionEpoch) {
    yield { what: 'elected', who: quorum.leader, detail: quorum.members.join(', ') }
  }
}

function* healthChanges({ health: before }: Picture, { health: after }: Picture): Generator<Change> {
  if (before.status === 'unknown') return
  const codes = ({ checks }: Picture['health']): string[] => checks.map(({ code }) => code)
  if (after.status === 'HEALTH_OK' && before.status !== 'HEALTH_OK') yield { what: 'healthy', who: '' }
  yield* addedAndRemoved(codes(before), codes(after), 'raised', 'cleared')
}

/** Returns the events between two pictures, with causes before their effects. @param epochs the epoch events in between. */
export function eventsBetween(before: Picture, after: Picture, epochs: readonly ClusterEvent[]): ClusterEvent[] {
  const events: Omit<ClusterEvent, 'atMs'>[] = [
    { kind: 'fault', changes: mergeChanges(faultChanges(before, after)) },
    { kind: 'quorum', changes: mergeChanges(quorumChanges(before, after)) },
    ...epochs,
    { kind: 'health', changes: mergeChanges(healthChanges(before, after)) },
  ]
  return events.filter(({ changes }) => changes.length > 0).map((event) => ({ ...event, atMs: after.atMs }))
}

const LOGGED: readonly (readonly [RegExp, ClusterEvent['kind'], Change['what']])[] = [
  [/^Health check failed: .* \((\w+)\)$/, 'health', 'raised'],
  [/^Health check cleared: (\w+)/, 'health', 'cleared'],
  [/^Cluster is now healthy$/, 'health', 'healthy'],
  [/^(\S+) is new leader, mons (\S+) in quorum/, 'quorum', 'elected'],
  [/^(?:daemon )?(\S+) (?:failed|is dead) \(connection refused/, 'fault', 'ended'],
]
/** Derives events from a monitor's log entry, for the time before the first picture. */
export function eventsInLine({ atMs, who: author, text }: Line): ClusterEvent[] {
  if (!author.startsWith('mon.')) return []
  return LOGGED.flatMap(([pattern, kind, what]) => {
    const [found, who = '', mons] = pattern.exec(text) ?? []
    const detail = mons && `mon.${mons.replaceAll(',', ', mon.')}`
    return found ? [{ atMs, kind, changes: [{ what, who, detail }] }] : []
  })
}

/** Injected corruption appears in no picture until the replica is read, but the OSD logs the injection. */
export function damageInLine({ atMs, who, text }: Line): ClusterEvent[] {
  const detail = who.startsWith('osd.') && text.startsWith(READ_ERROR_LOGGED) && text.slice(READ_ERROR_LOGGED.length)
  return detail ? [{ atMs, kind: 'fault', changes: [{ what: 'damaged', who, detail }] }] : []
}
