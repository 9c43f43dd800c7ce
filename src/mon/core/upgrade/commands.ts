import type { Replies, UpgradeSurvey } from '../../../base/commands/replies.ts'
import { NEWEST_FORMAT, SepiolaError } from '../../../base/mod.ts'
import { type OSDMap, OsdState } from '../../../maps/mod.ts'
import type { MonMetaService } from '../cluster/mon-metadata.ts'
import type { ServiceMapService } from '../cluster/servicemap.ts'
import { answer, failure } from '../common/command-output.ts'
import type { Command, CommandRequest, CommandResult, MonContext } from '../common/service.ts'
import type { FsMapService } from '../fsmap/service.ts'
import type { OsdMapService } from '../osdmap/service.ts'
import { type DaemonSighting, finalizeRefusal, statusSection, surveyOf, surveyText } from './survey.ts'

interface Sources {
  readonly monmeta: MonMetaService
  readonly osdmap: OsdMapService
  readonly fsmap: FsMapService
  readonly servicemap: ServiceMapService
}

/** A machine's name, and the ids of its daemons. */
type Machine = { readonly name: string } & Readonly<Record<'mons' | 'mdss' | 'rgws', readonly string[]>>

export class Upgrades {
  /** Returns the machines, whose records list the daemons that should be running. */
  machines: () => readonly Machine[] = () => []
  /** Returns the format that a daemon announced on an open session with this monitor. A restart shows there before its metadata arrives. */
  sessionFormat: (daemon: string) => number | undefined = () => undefined
  readonly commands: readonly Command[] = [
    {
      prefix: 'upgrade status',
      description: "show the cluster's format, the release of every daemon, and whether the upgrade can be finalized",
      args: [],
      permission: 'r',
      run: (request, context) => {
        const survey = this.survey(context)
        return answer(request, survey satisfies Replies['upgrade status'], () => surveyText(survey))
      },
    },
    {
      prefix: 'upgrade finalize',
      description: 'start using the newest disk and wire format; afterwards the previous release cannot run the cluster',
      args: [],
      permission: 'rw',
      countsQuorum: true,
      run: (request, context) => this.#finalize(request, context),
    },
  ]
  readonly #sources: Sources

  constructor(sources: Sources) {
    this.#sources = sources
  }

  /** Returns the section `upgrade` of `status`. To find that no upgrade is in progress, one OSD of each release is enough. */
  statusSection(context: MonContext): ReturnType<typeof statusSection> {
    return statusSection(this.survey(context, true)) && statusSection(this.survey(context))
  }

  /** @param isSample Includes only one OSD of each release. */
  survey(context: MonContext, isSample = false): UpgradeSurvey {
    const { map } = this.#sources.osdmap
    if (!map) throw new SepiolaError('EAGAIN', 'the monitors have not created the first OSD map yet; try again')
    const sightings = [...this.#monitors(context), ...this.#osds(map, context, isSample), ...this.#servers()]
    const current = sightings.map((sighting) => {
      // The session of a killed monitor stays open for a reconnection, so a session alone does not show that a daemon is running.
      const format = sighting.metadata && this.sessionFormat(sighting.name)
      return format === undefined ? sighting : { ...sighting, metadata: { ...sighting.metadata, sepiola_format: format } }
    })
    return surveyOf(map.format, current)
  }

  #monitors({ mons, quorum }: MonContext): DaemonSighting[] {
    const machines = this.machines()
    return mons.map(({ name }) => ({
      name: `mon.${name}`,
      machine: machines.find((machine) => machine.mons.includes(name))?.name,
      isRunning: quorum.includes(name),
      metadata: quorum.includes(name) ? this.#sources.monmeta.metadata(name) : undefined,
    }))
  }

  /** Omits OSDs that have never booted or have been destroyed. */
  #osds(map: OSDMap, { isLeader }: MonContext, isSample: boolean): DaemonSighting[] {
    const { osdmap } = this.#sources
    const pending = isLeader && !isSample ? osdmap.pending : undefined
    const sightings: DaemonSighting[] = []
    const osds = isSample ? osdmap.sampleOfReleases().flatMap((id) => map.osd(id) ?? []) : (pending ?? map).osds
    for (const { id, up, state } of osds) {
      const metadata = pending?.metadata.get(id) ?? osdmap.metadata(id)
      if (!metadata || (state & OsdState.destroyed) !== 0) continue
      sightings.push({ name: `osd.${id}`, machine: undefined, isRunning: up, metadata })
    }
    return sightings
  }

  #servers(): DaemonSighting[] {
    const { fsmap, servicemap } = this.#sources
    const servers = new Map<string, DaemonSighting>()
    for (const { name: machine, mdss, rgws } of this.machines())
      for (const name of [...mdss.map((id) => `mds.${id}`), ...rgws.map((id) => `rgw.${id}`)])
        servers.set(name, { name, machine, isRunning: false, metadata: undefined })
    const running = [
      ...(fsmap.map?.daemons ?? []).map(({ name }) => [`mds.${name}`, fsmap.metadata(name) ?? {}] as const),
      ...servicemap.gateways().map(({ daemon, metadata }) => [`rgw.${daemon}`, metadata] as const),
    ]
    for (const [name, metadata] of running) servers.set(name, { name, machine: servers.get(name)?.machine, isRunning: true, metadata })
    return [...servers.values()].sort((a, b) => (a.name < b.name ? -1 : 1))
  }

  #finalize(request: CommandRequest, context: MonContext): CommandResult {
    const survey = this.survey(context)
    const json = { format: Math.max(survey.format, NEWEST_FORMAT), previous_format: survey.format }
    if (survey.finalized) return answer(request, json, '', `the cluster already uses format ${survey.format}`)
    if (survey.blocked_by.length > 0) return failure('EBUSY', finalizeRefusal(survey))
    this.#sources.osdmap.pending.newFormat = NEWEST_FORMAT
    context.clog('info', `the upgrade is finalized: the format rises from ${survey.format} to ${NEWEST_FORMAT}`)
    return { ...answer(request, json, '', `the cluster now uses format ${NEWEST_FORMAT}`), afterCommit: true }
  }
}
