// The suggested commands for each health problem, applied to the affected daemons, pools and PGs.
import type { Daemon, HealthCheck, Picture } from '../../contract/live.ts'
import { type RepairStep, repairStepsOf } from '../faults/repair-steps.ts'
import type { HealthProblem } from './advice.ts'

export interface Remedy {
  /** The arguments after `sepiola`. An upper-case word is a placeholder. */
  readonly words: readonly string[]
  /** Selects the button's label. Informational commands and commands that need judgement have no button. */
  readonly verb?: RepairStep['verb'] | 'out' | 'add' | 'unset' | 'scrub'
  readonly of?: string
}

const REMEDIES_MAX = 6

const typed = (...lines: string[]): Remedy[] => lines.map((line) => ({ words: line.split(' ') }))
const click = (verb: Remedy['verb'], of: string, line: string): Remedy => ({ verb, of, words: line.split(' ') })
const addOsd = click('add', 'OSD', 'cluster add-osd')
const named = ({ summary, detail }: HealthCheck, pattern: RegExp): string[] => [
  ...new Set(pattern[Symbol.match]([summary, ...detail].join('\n'))),
]
const osdsIn = (check: HealthCheck): string[] => named(check, /osd\.\d+/g)
const pgsIn = (check: HealthCheck): string[] => named(check, /(?<=^pg )\S+/gm)
const inconsistent = ({ pgs }: Picture): string[] => pgs.filter(({ state }) => state.includes('inconsistent')).map(({ id }) => id)

/** Returns the commands that undo all faults of these daemons. */
function revive({ daemons, partition }: Picture, which: (daemon: Daemon) => boolean): Remedy[] {
  const chosen = daemons.filter(which)
  const isCutOff = chosen.some(({ name }) => partition.some((group) => group.includes(name)))
  return repairStepsOf({ daemons: chosen, partition: isCutOff ? partition : [], osds: [], pgs: [] })
}
export const reviveAll = (picture: Picture, kind: Daemon['kind']): Remedy[] => revive(picture, (daemon) => daemon.kind === kind)
const reviveNamed = (picture: Picture, check: HealthCheck): Remedy[] => {
  const names = osdsIn(check)
  return revive(picture, ({ name }) => names.includes(name))
}

const remedies: Readonly<Partial<Record<HealthProblem, (picture: Picture, check: HealthCheck) => Remedy[]>>> = {
  monitorDown: (picture) => reviveAll(picture, 'mon'),
  osdDown: (picture, check) => [
    ...reviveNamed(picture, check),
    ...(picture.osds.length === 1 ? [] : osdsIn(check)).map((osd) => click('out', osd, `osd out ${osd}`)),
  ],
  fewOsds: () => [addOsd],
  flags: ({ flags }) =>
    [...new Set(flags.map((flag) => flag.replace(/^pause(rd|wr)$/, 'pause')))].map((flag) => click('unset', flag, `osd unset ${flag}`)),
  osdFlags: ({ osds }) =>
    osds.flatMap(({ id, flags }) => flags.flatMap((flag) => (flag.startsWith('no') ? typed(`osd rm-${flag} osd.${id}`) : []))),
  diskFull: (picture, check) => [...reviveNamed(picture, check), addOsd],
  ratios: () => typed('osd set-nearfull-ratio 0.85', 'osd set-backfillfull-ratio 0.9', 'osd set-full-ratio 0.95'),
  poolFull: () => typed('df detail', 'osd pool set-quota POOL max_bytes 0'),
  // A size above the number of OSDs could block the pool.
  oneCopy: ({ pools, osds }) =>
    osds.length < 2
      ? typed('cluster add-osd --disk PATH', 'osd pool set-replicas 2')
      : pools
          .filter(({ size }) => size === 1)
          .map(({ name }) => ({ words: ['osd', 'pool', 'set', name, 'size', String(Math.min(3, osds.length))] })),
  pgCount: () => typed('osd pool set POOL pg_num NUMBER'),
  unavailable: (_, check) => typed(`pg ${pgsIn(check)[0] ?? 'PGID'} query`),
  // An OSD that is out does not raise OSD_DOWN, which would otherwise offer these commands.
  degraded: (picture) =>
    picture.health.checks.some(({ code }) => code === 'OSD_DOWN')
      ? []
      : repairStepsOf({ ...picture, pgs: [], daemons: picture.daemons.filter(({ kind }) => kind === 'osd') }),
  targetFull: () => [addOsd],
  damaged: (picture) => inconsistent(picture).map((pg) => click('repair', pg, `pg repair ${pg}`)),
  scrubErrors: (picture) => typed(`rados list-inconsistent-obj ${inconsistent(picture)[0] ?? 'PGID'}`),
  unfound: (_, check) => pgsIn(check).flatMap((pg) => typed(`pg ${pg} list_unfound`, `pg ${pg} mark_unfound_lost revert`)),
  unreadable: () => typed('damage ls', 'damage scan'),
  badDisk: (_, check) => osdsIn(check).flatMap((osd) => typed(`tell ${osd} clear_shards_repaired`)),
  lateScrub: (_, check) => pgsIn(check).map((pg) => click('scrub', pg, `pg deep-scrub ${pg}`)),
  slow: (_, check) => osdsIn(check).flatMap((osd) => typed(`tell ${osd} dump_ops_in_flight`)),
  gatewayDown: (picture) => reviveAll(picture, 'rgw'),
  noMds: (picture) => reviveAll(picture, 'mds'),
  takeOver: (picture) => reviveAll(picture, 'mds'),
  noStandby: (picture) => [...reviveAll(picture, 'mds'), click('add', 'MDS', 'cluster add-mds')],
  badMetadata: () => typed('tell mds.0 damage ls', 'fs scrub start / recursive,repair', 'mds repaired cephfs:0'),
  metadataFull: () => typed('df detail'),
  backupMissed: () => typed('backup status', 'backup schedule run NAME'),
  backupIncomplete: () => typed('damage ls', 'backup schedule run NAME'),
  backupDamaged: () => typed('backup verify TARGET --repair', 'backup schedule run NAME'),
  slowClient: () => typed('tell mds.0 session ls', 'tell mds.0 client evict ID'),
}

export const remediesOf = (trouble: HealthProblem, picture: Picture, check: HealthCheck): Remedy[] =>
  remedies[trouble]?.(picture, check).slice(0, REMEDIES_MAX) ?? []
