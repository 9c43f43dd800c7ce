// `machine ls`: lists the cluster's machines, their daemons, and the impact of losing each machine.
import type { MachineRow } from '../../../base/commands/machine-types.ts'
import type { Replies } from '../../../base/commands/replies.ts'
import { mapOf } from '../commands/args.ts'
import { answer, table } from '../common/command-output.ts'
import type { CommandRequest, CommandResult, MonContext } from '../common/service.ts'
import type { MachineDependencies } from './dependencies.ts'
import type { GatewayWatch } from './gateways.ts'
import type { MachineRecord } from './records.ts'

/** Returns the machine's OSDs in the map. OSDs that the first machine created since it started are found through its CRUSH host. */
export function osdsOf({ osdmap: { pending }, records }: MachineDependencies, { name, osds }: MachineRecord): number[] {
  const isOf = (listed: MachineRecord['osds'], id: number): boolean =>
    listed.some((osd) => osd.id === id && osd.uuid === pending.osd(id)?.uuid)
  const host = pending.crush.itemId(name)
  const under = host === undefined ? [] : pending.crush.devicesUnder(host)
  const unlisted = under.filter((id) => pending.osd(id) && !records.machines.some((machine) => isOf(machine.osds, id)))
  return [...osds.map(({ id }) => id).filter((id) => isOf(osds, id)), ...unlisted].sort((a, b) => a - b)
}

/** Returns the machine's monitors in the map. A monitor that the first machine created since it started is not in any record. */
export function monitorsOf({ monmap, records }: MachineDependencies, { uuid, mons }: MachineRecord): string[] {
  const joined = records.machines.flatMap((machine) => (machine.uuid === monmap.map.fsid ? [] : machine.mons))
  const names = monmap.map.mons.map(({ name }) => name ?? '')
  return names.filter((name) => (uuid === monmap.map.fsid ? !joined.includes(name) : mons.includes(name)))
}

export function listMachines(
  gateways: GatewayWatch,
  parts: MachineDependencies,
  request: CommandRequest,
  { quorum, mons: all }: MonContext,
): CommandResult {
  const map = mapOf(parts.osdmap)
  const pgs = [...map.pools.values()].flatMap((pool) => [...map.pgsOfPool(pool.id)].map((pg) => ({ pool, ...map.pgToUpActing(pg) })))
  const rows = parts.records.machines.map((machine): MachineRow => {
    const [mons, osds] = [monitorsOf(parts, machine), osdsOf(parts, machine)]
    const left = pgs
      .filter(({ acting }) => acting.some((id) => osds.includes(id)))
      .map(({ pool, acting }) => ({ pool, copies: acting.filter((id) => map.isUp(id) && !osds.includes(id)).length }))
    const named = (kind: string, ids: readonly (string | number)[]): string[] => ids.map((id) => `${kind}.${id}`)
    const outside = mons.filter((name) => !quorum.includes(name))
    const down = osds.filter((id) => !map.isUp(id))
    return {
      name: machine.name,
      address: machine.host,
      daemons: [...named('mon', mons), ...named('osd', osds), ...named('mds', machine.mdss), ...named('rgw', machine.rgws)],
      down: [...named('mon', outside), ...named('osd', down), ...named('rgw', gateways.downOn(machine))],
      without_it: {
        quorum: quorum.filter((name) => !mons.includes(name)).length * 2 > all.length,
        pgs_stopped: left.filter(({ pool, copies }) => copies < pool.minSize).length,
        pgs_lost: left.filter(({ pool, copies }) => copies < (pool.dataChunks ?? 1)).length,
      },
    }
  })
  const daemonsText = ({ daemons, down }: MachineRow): string =>
    daemons.map((name) => (down.includes(name) ? `${name}(down)` : name)).join(' ')
  return answer(request, rows satisfies Replies['machine ls'], () =>
    table(
      ['NAME', 'ADDRESS', 'WITHOUT IT', 'DAEMONS'],
      rows.map((row) => [row.name, row.address, withoutText(row), daemonsText(row)]),
    ),
  )
}

function withoutText({ without_it: { quorum, pgs_stopped, pgs_lost } }: MachineRow): string {
  const stopped = quorum ? (pgs_stopped > 0 ? [`${pgs_stopped} PGs unavailable`] : []) : ['no quorum']
  return [...stopped, ...(pgs_lost > 0 ? [`${pgs_lost} PGs lose data`] : [])].join(', ') || 'no outage'
}
