// The state of an upgrade: the release of every daemon, and what prevents finalizing. The monitors compute it for `upgrade status`, and so
// does the command line if the monitor that it reaches is too old to know that command.
import type { DaemonRelease, UpgradeSurvey } from '../../../base/commands/replies.ts'
import { NEWEST_FORMAT, supportedFormat } from '../../../base/mod.ts'
import { table } from '../common/command-output.ts'

export interface DaemonSighting {
  readonly name: string
  readonly machine: string | undefined
  readonly isRunning: boolean
  /** Undefined if the daemon's current release is unknown. */
  readonly metadata: Readonly<Record<string, unknown>> | undefined
}

const NAMES_MAX = 10
/** The protection that a cluster lacks below a format. */
const PROTECTIONS = [{ format: 4, what: "checksums on the monitors' records, and the comparison of the monitors' stores" }]

export function surveyOf(format: number, sightings: readonly DaemonSighting[]): UpgradeSurvey {
  const daemons = sightings.map(
    ({ name, machine, isRunning, metadata }): DaemonRelease => ({
      name,
      machine: machine ?? (metadata?.['hostname'] as string | undefined) ?? null,
      running: isRunning,
      version: metadata ? String(metadata['ceph_version_short'] ?? 'unknown') : null,
      format: metadata ? supportedFormat(metadata) : null,
    }),
  )
  const releases = new Map<string, UpgradeSurvey['releases'][number]>()
  for (const { version, format: supported } of daemons) {
    if (version === null || supported === null) continue
    const key = `${supported} ${version}`
    releases.set(key, { version, format: supported, daemons: (releases.get(key)?.daemons ?? 0) + 1 })
  }
  const finalized = format >= NEWEST_FORMAT
  return {
    format,
    newest_format: NEWEST_FORMAT,
    finalized,
    mixed: releases.size > 1,
    releases: [...releases.values()].sort((a, b) => a.format - b.format || (a.version < b.version ? -1 : 1)),
    blocked_by: finalized ? [] : daemons.filter((daemon) => (daemon.format ?? 0) < NEWEST_FORMAT).map(({ name }) => name),
    daemons,
  }
}

function listed(daemons: readonly DaemonRelease[]): string {
  const names = daemons.slice(0, NAMES_MAX).map(({ name, machine }) => (machine === null ? name : `${name} on ${machine}`))
  return `${names.join(', ')}${daemons.length > NAMES_MAX ? ` and ${daemons.length - NAMES_MAX} more` : ''}`
}

/** Returns one sentence for each reason why the cluster cannot be finalized. */
function obstaclesOf({ daemons, finalized }: UpgradeSurvey): string[] {
  const older = daemons.filter(({ format }) => format !== null && format < NEWEST_FORMAT)
  const unknown = daemons.filter(({ format }) => format === null)
  if (finalized) return []
  return [
    ...(older.length > 0 ? [`These daemons last ran an older release: ${listed(older)}. Upgrade them, or remove them.`] : []),
    ...(unknown.length > 0
      ? [`These daemons are not running, so their release is unknown: ${listed(unknown)}. Start them, or remove them.`]
      : []),
  ]
}

export const finalizeRefusal = (survey: UpgradeSurvey): string =>
  [`cannot raise the format from ${survey.format} to ${survey.newest_format}.`, ...obstaclesOf(survey)].join(' ')

export function surveyText(survey: UpgradeSurvey): string {
  const rows = survey.daemons.map(({ name, machine, running, version, format }) => [
    name,
    machine ?? '-',
    running ? 'up' : 'down',
    version ?? 'unknown',
    String(format ?? 'unknown'),
  ])
  const obstacles = obstaclesOf(survey)
  const ready = `Every daemon supports format ${survey.newest_format}. Run 'sepiola upgrade finalize' to use it.`
  const state = survey.finalized ? 'finalized' : 'not finalized; the previous release can still run the cluster'
  const advice = survey.finalized ? [] : ['', ...(obstacles.length > 0 ? obstacles : [ready])]
  return [`format: ${survey.format} (${state})`, '', table(['DAEMON', 'MACHINE', 'STATE', 'VERSION', 'FORMAT'], rows), ...advice].join('\n')
}

/** Returns the section `upgrade` of `status`, or undefined if no upgrade is in progress. */
export function statusSection(survey: UpgradeSurvey): { readonly json: object; readonly lines: string[] } | undefined {
  const { daemons: _all, ...json } = survey
  if (survey.finalized && !survey.mixed) return undefined
  const releases = survey.releases.map(
    ({ version, format, daemons }) => `${version} (format ${format}) on ${daemons} daemon${daemons === 1 ? '' : 's'}`,
  )
  const next = survey.blocked_by.length > 0 ? "see 'sepiola upgrade status'" : "run 'sepiola upgrade finalize'"
  const waiting = PROTECTIONS.filter(({ format }) => survey.format < format).map(({ what }) => what)
  const lines = [
    '  upgrade:',
    `    versions: ${survey.mixed ? 'mixed: ' : ''}${releases.join(', ')}`,
    `    format:   ${survey.format}${survey.finalized ? '' : `, not finalized; ${next}`}`,
    ...waiting.map((what) => `    waiting:  ${what}`),
    ' ',
  ]
  return { json: { ...json, waiting_for_finalize: waiting }, lines }
}
