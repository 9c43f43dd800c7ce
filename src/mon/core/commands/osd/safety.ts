// `ceph osd ok-to-stop` and `safe-to-destroy`: check that data stays available without some OSDs, and that none would be lost with them.
import { SepiolaError } from '../../../../base/mod.ts'
import { answer, failure, wantsJson } from '../../common/command-output.ts'
import type { Command, CommandRequest, CommandResult } from '../../common/service.ts'
import type { OsdMapService } from '../../osdmap/service.ts'
import { countPgs } from '../../pgmap/pg-state.ts'
import type { PgMapService } from '../../pgmap/service.ts'
import { mapOf, missing, osdIds } from '../args.ts'

const named = (ids: readonly number[]): string => ids.join(',')
const undecided = (pgs: number): string => `${pgs} pgs have unknown state; cannot draw any conclusions`

export function osdSafetyCommands(osdmap: OsdMapService, pgmap: PgMapService): Command[] {
  /** An OSD is safe to destroy if no PG maps to it and it cannot hold a replica that is missing elsewhere. */
  const safeToDestroy = (request: CommandRequest): CommandResult => {
    const map = mapOf(osdmap)
    const ids = osdIds(request, 'ids', map)
    const views = pgmap.views()
    const unknown = countPgs(pgmap.groups(), ({ states }) => states.has('unknown'))
    if (unknown > 0) throw new SepiolaError('EAGAIN', undecided(unknown))
    const allClean = pgmap.groups().every(({ states }) => states.has('active') && states.has('clean'))
    const wanted = new Set(ids)
    const isWanted = (id: number): boolean => wanted.has(id)
    const touched = views.filter(({ placed }) => placed.up.some(isWanted) || placed.acting.some(isWanted))
    const pgsOn = (id: number): number => touched.filter(({ placed }) => placed.up.includes(id) || placed.acting.includes(id)).length
    const there = ids.filter((id) => map.exists(id))
    const active = there.filter((id) => pgsOn(id) > 0)
    const idle = there.filter((id) => !active.includes(id))
    // An OSD that is down cannot report what it stores. It is not needed once all PGs are clean.
    const silent = allClean ? [] : idle.filter((id) => !map.isUp(id) || !pgmap.osdStat(id))
    const stored = idle.filter((id) => map.isUp(id) && !allClean && (pgmap.osdStat(id)?.numPgs ?? 0) > 0)
    const safe = ids.filter((id) => !active.includes(id) && !silent.includes(id) && !stored.includes(id))
    const json = { safe_to_destroy: safe, active, missing_stats: silent, stored_pgs: stored }
    const problems = [
      ...(active.length > 0
        ? [`OSD(s) ${named(active)} have ${active.reduce((sum, id) => sum + pgsOn(id), 0)} pgs currently mapped to them.`]
        : []),
      ...(silent.length > 0
        ? [`OSD(s) ${named(silent)} have no reported stats, and not all PGs are active+clean; we cannot draw any conclusions.`]
        : []),
      ...(stored.length > 0
        ? [
            `OSD(s) ${named(stored)} last reported they still store some PG data, and not all PGs are active+clean; we cannot be sure they aren't still needed.`,
          ]
        : []),
    ]
    // In JSON, Ceph reports the OSDs that are not safe in its output, and succeeds.
    if (problems.length > 0 && !(request.speaksCeph && wantsJson(request)))
      throw new SepiolaError(active.length === 0 && silent.length > 0 ? 'EAGAIN' : 'EBUSY', problems.join(' '))
    const text = `OSD(s) ${named(safe)} are safe to destroy without reducing data durability.`
    return answer(request, json, text)
  }

  /** OSDs can be stopped if every PG keeps at least min_size OSDs in its acting set. */
  const okToStop = (request: CommandRequest): CommandResult => {
    const map = mapOf(osdmap)
    const ids = osdIds(request, 'ids', map)
    const unknownOsd = ids.find((id) => !map.exists(id))
    if (unknownOsd !== undefined) throw missing(`osd.${unknownOsd} does not exist`)
    const wanted = new Set(ids)
    const views = pgmap.views()
    const touched = views.filter(({ placed, states }) => !states.has('unknown') && placed.acting.some((id) => wanted.has(id)))
    const unknown = views.filter(({ states }) => states.has('unknown')).map(({ id }) => id)
    const inactive = touched.filter(({ pg, placed, states }) => {
      const left = placed.acting.filter((id) => map.isUp(id) && !wanted.has(id)).length
      return !states.has('active') || left < (map.pools.get(pg.pool)?.minSize ?? 1)
    })
    const lost = new Set(inactive)
    const json = {
      ok_to_stop: inactive.length + unknown.length === 0,
      osds: ids,
      num_ok_pgs: touched.length - inactive.length,
      num_not_ok_pgs: inactive.length,
      ...(unknown.length > 0 && { unknown_pgs: unknown }),
      bad_become_inactive: inactive.map(({ id }) => id),
      ok_become_degraded: touched.filter((view) => !lost.has(view)).map(({ id }) => id),
    }
    if (unknown.length > 0) return { ...failure('EAGAIN', undecided(unknown.length)), out: answer(request, json, '').out }
    const text =
      inactive.length === 0
        ? `OSD(s) ${named(ids)} are ok to stop without reducing availability or risking data, provided there are no other concurrent failures or interventions.\n${touched.length} PGs are likely to be degraded (but remain available) as a result.`
        : ''
    const result = answer(request, json, text)
    if (inactive.length === 0) return result
    const outs = `${inactive.length} PGs are already too degraded, would become too degraded or might become unavailable`
    if (result.out === '') throw new SepiolaError('EBUSY', outs)
    return { ...result, rc: -16, outs: `unsafe to stop osd(s) at this time (${outs})` }
  }

  return [
    {
      prefix: 'osd safe-to-destroy',
      permission: 'r',
      args: ['ids*'],
      description: 'check whether osd(s) can be safely destroyed without reducing data durability',
      run: safeToDestroy,
    },
    {
      prefix: 'osd ok-to-stop',
      permission: 'r',
      args: ['ids*'],
      description: 'check whether osd(s) can be safely stopped without reducing immediate data availability',
      run: okToStop,
    },
  ]
}
