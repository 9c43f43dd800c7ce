// `ceph osd crush add|move|rm|reweight ...`: hosts, racks and other buckets, the OSDs in them, and their weights. Edits are made on a copy.
import {
  addBucket,
  adjustSubtreeWeight,
  adjustWeight,
  createOrMove,
  insertItem,
  moveBucket,
  removeItem,
  renameBucket,
  reweightAll,
  toFixedWeight,
} from '../../../../maps/mod.ts'
import { committed, listArg, textArg } from '../../common/command-output.ts'
import type { Command, CommandRequest, CommandResult } from '../../common/service.ts'
import type { OsdMapService } from '../../osdmap/service.ts'
import { floatArg, locationArg, missing, osdIdOf, text } from '../args.ts'
import { CrushCommands, commandsOf } from './access.ts'

const WEIGHT_MAX = 10_000

export function crushHierarchyCommands(osdmap: OsdMapService): Command[] {
  const crush = new HierarchyCommands(osdmap)
  const command = commandsOf(crush)
  return [
    command(
      'osd crush add-bucket',
      'rw',
      ['name', 'type', 'args*'],
      'create a CRUSH bucket, such as a host or rack; without a location, it has no parent',
      crush.addBucket,
    ),
    command('osd crush rename-bucket', 'rw', ['srcname', 'dstname'], 'rename bucket <srcname> to <dstname>', crush.renameBucket),
    command('osd crush add', 'rw', ['id', 'weight', 'args*'], 'add an OSD to the CRUSH map, or change its weight and location', crush.set),
    command('osd crush set', 'rw', ['id', 'weight', 'args*'], 'set the weight and location of an OSD in the CRUSH map', crush.set),
    command(
      'osd crush create-or-move',
      'rw',
      ['id', 'weight', 'args*'],
      'add an OSD to the CRUSH map with this weight, or move it if it is already there',
      crush.createOrMove,
    ),
    command('osd crush move', 'rw', ['name', 'args*'], 'move existing entry for <name> to location <args>', crush.move),
    ...['rm', 'remove', 'unlink'].map((verb) =>
      command(`osd crush ${verb}`, 'rw', ['name', 'ancestor?'], 'remove <name> from crush map', crush.remove),
    ),
    command('osd crush reweight', 'rw', ['name', 'weight'], "change <name>'s weight to <weight> in crush map", crush.reweight),
    command(
      'osd crush reweight-subtree',
      'rw',
      ['name', 'weight'],
      'change all leaf items beneath <name> to <weight> in crush map',
      crush.reweightSubtree,
    ),
    command('osd crush reweight-all', 'rw', [], 'recalculate the weights for the tree to ensure they sum correctly', crush.reweightAll),
  ]
}

class HierarchyCommands extends CrushCommands {
  addBucket(request: CommandRequest): CommandResult {
    const [name, type] = [text(request, 'name'), text(request, 'type')]
    if (this.pending.crush.itemId(name) !== undefined) return committed(`bucket '${name}' already exists`)
    const location = listArg(request, 'args').length > 0 ? locationArg(request, 'args') : undefined
    this.pending.editCrush((crush) => {
      addBucket(crush, name, type)
      if (location) moveBucket(crush, name, location)
    })
    return committed(`added bucket ${name} type ${type} to ${location ? `location ${JSON.stringify(location)}` : 'crush map'}`)
  }
  renameBucket(request: CommandRequest): CommandResult {
    const [from, to] = [text(request, 'srcname'), text(request, 'dstname')]
    this.pending.editCrush((crush) => renameBucket(crush, from, to))
    return committed(`renamed bucket ${from} into ${to}`)
  }
  #device(request: CommandRequest): { id: number; weight: number; location: Record<string, string> } {
    const id = osdIdOf(text(request, 'id'))
    if (!this.pending.osd(id)) throw missing(`osd.${id} does not exist. Create it before updating the crush map`)
    const weight = toFixedWeight(floatArg(request, 'weight', { min: 0, max: WEIGHT_MAX }))
    return { id, weight, location: locationArg(request, 'args') }
  }
  set(request: CommandRequest): CommandResult {
    const { id, weight, location } = this.#device(request)
    this.pending.editCrush((crush) => insertItem(crush, id, weight, location))
    return committed(`set item id ${id} name 'osd.${id}' weight ${textArg(request, 'weight')} at location ${braced(location)} to crush map`)
  }
  createOrMove(request: CommandRequest): CommandResult {
    const { id, weight, location } = this.#device(request)
    this.pending.editCrush((crush) => createOrMove(crush, id, weight, location))
    return committed(
      `create-or-move updating item name 'osd.${id}' weight ${textArg(request, 'weight')} at location ${braced(location)} to crush map`,
    )
  }
  move(request: CommandRequest): CommandResult {
    const name = text(request, 'name')
    const location = locationArg(request, 'args')
    this.pending.editCrush((crush) => moveBucket(crush, name, location))
    return committed(`moved item id ${this.pending.crush.itemId(name)} name '${name}' to location ${braced(location)} in crush map`)
  }
  remove(request: CommandRequest): CommandResult {
    const name = text(request, 'name')
    const id = this.pending.crush.itemId(name)
    if (id === undefined) return committed(`device '${name}' does not appear in the crush map`)
    this.pending.editCrush((crush) => removeItem(crush, name))
    return committed(`removed item id ${id} name '${name}' from crush map`)
  }
  reweight(request: CommandRequest): CommandResult {
    const name = text(request, 'name')
    const weight = toFixedWeight(floatArg(request, 'weight', { min: 0, max: WEIGHT_MAX }))
    this.pending.editCrush((crush) => adjustWeight(crush, name, weight))
    return committed(`reweighted item id ${this.pending.crush.itemId(name)} name '${name}' to ${textArg(request, 'weight')} in crush map`)
  }
  reweightSubtree(request: CommandRequest): CommandResult {
    const name = text(request, 'name')
    const weight = toFixedWeight(floatArg(request, 'weight', { min: 0, max: WEIGHT_MAX }))
    this.pending.editCrush((crush) => adjustSubtreeWeight(crush, name, weight))
    return committed(
      `reweighted subtree id ${this.pending.crush.itemId(name)} name '${name}' to ${textArg(request, 'weight')} in crush map`,
    )
  }
  reweightAll(): CommandResult {
    this.pending.editCrush((crush) => reweightAll(crush))
    return committed('reweighted crush hierarchy')
  }
}

/** Formats a location as Ceph does: {host=a,root=default} */
const braced = (location: Record<string, string>): string =>
  `{${Object.entries(location)
    .sort((a, b) => (a[0] < b[0] ? -1 : 1))
    .map(([type, name]) => `${type}=${name}`)
    .join(',')}}`
