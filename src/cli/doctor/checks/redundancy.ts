// Checks what the cluster survives: the copies of its least protected data, and the places of its monitors.
import { surveySafety } from '../../../../cluster/safety/survey.ts'
import type { Copies } from '../../../../cluster/safety/types.ts'
import { ask } from '../../../base/commands/ask.ts'
import type { MachineRow } from '../../../base/commands/machine-types.ts'
import { counted } from '../../common/text.ts'
import { error, type Finding, ok, warning } from '../finding.ts'
import type { Monitors } from '../monitors.ts'

const ADD_DISK = "'sepiola cluster add-osd --disk PATH'"

type Machine = Pick<MachineRow, 'name' | 'without_it'>

export function ofCopies({ count, wanted, needed, disks, machines, spareDisks }: Copies, all: readonly Machine[]): Finding {
  const facts = { count, wanted, needed, disks, machines, spare_disks: spareDisks }
  const what = needed > 1 ? `${count} shards (${needed} needed)` : counted(count, 'copy', 'copies')
  const placed = `The least protected data has ${what} on ${counted(disks, 'disk')} of ${counted(machines, 'machine')}`
  if (count < wanted)
    return warning(
      'COPIES_MISSING',
      `${placed}, instead of ${wanted}.`,
      "Wait for the recovery. If 'sepiola health detail' names OSDs that are down or full, start or replace them, or free space.",
      facts,
    )
  if (count === needed)
    return warning(
      'NO_REDUNDANCY',
      `${placed}, so it is lost if one disk fails.`,
      `Keep backups, or add a disk with ${ADD_DISK} and run 'sepiola osd pool set-replicas 2'.`,
      facts,
    )
  if (spareDisks === 0)
    return warning(
      'SHARED_DISK',
      `${placed}, so it is lost if one disk fails.`,
      `Add disks with ${ADD_DISK}, and keep only one OSD on each disk.`,
      facts,
    )
  const vital = all.length > 1 && all.find(({ without_it }) => without_it.pgs_lost > 0)
  if (vital)
    return warning(
      'SHARED_MACHINE',
      `${placed}. Some data is lost if the machine ${vital.name} fails.`,
      "Give each machine OSDs, and each pool a CRUSH rule whose failure domain is 'host'.",
      facts,
    )
  return ok('REDUNDANT', `${placed}. It survives the loss of ${counted(spareDisks, 'disk')}, if each file system has its own disk.`, facts)
}

export function ofMonitors(all: readonly string[], inQuorum: readonly string[], machines: readonly Machine[]): Finding {
  const facts = { monitors: all.length, in_quorum: inQuorum.length, machines: machines.length || 1 }
  const state = `The quorum has ${inQuorum.length} of ${counted(all.length, 'monitor')}`
  if (inQuorum.length < all.length) return warning('MONITORS_DOWN', `${state}.`, 'Start or replace the other monitors.', facts)
  if (machines.length < 2) return ok('ONE_MACHINE', `${state}. The cluster has one machine, and stops with it.`, facts)
  const vital = machines.find(({ without_it }) => !without_it.quorum)
  if (!vital) return ok('MONITORS_SPREAD', `${state}, and survives the loss of any machine.`, facts)
  return warning(
    'MONITORS_TOGETHER',
    `${state}, but is lost if the machine ${vital.name} fails.`,
    'Run one monitor on each of three machines.',
    facts,
  )
}

export async function checkRedundancy(monitors: Monitors): Promise<Finding[]> {
  const { command, newestMap } = monitors
  const [{ copies }, { pools }, { monmap, quorum_names }, machines] = await Promise.all([
    surveySafety(command, newestMap),
    newestMap(),
    monitors.quorum(),
    ask(command, { prefix: 'machine ls' }),
  ])
  const names = monmap.mons.map(({ name }) => name)
  const ofQuorum = ofMonitors(names, quorum_names, machines)
  if (pools.size === 0) return [ok('NO_POOLS', 'The cluster has no pools yet.'), ofQuorum]
  if (copies) return [ofCopies(copies, machines), ofQuorum]
  const remedy =
    "Start the OSDs that are down, run 'sepiola osd in OSD' for each OSD that is out, or repair the damage. 'sepiola health detail' names the cause."
  return [error('DATA_UNAVAILABLE', 'Some data is unavailable, so its copies cannot be counted.', remedy), ofQuorum]
}
