import type { Replies } from '../../../../base/commands/replies.ts'
import { SepiolaError, textOf } from '../../../../base/mod.ts'
import {
  bucketAlgName,
  checkCrushLimits,
  compileCrushMap,
  decodeCrushMap,
  encodeCrushMap,
  looksLikeCrushMap,
  usesMsr,
} from '../../../../maps/mod.ts'
import { answer, committed, textArg } from '../../common/command-output.ts'
import type { Command, CommandRequest, CommandResult } from '../../common/service.ts'
import { textTable, weightText } from '../../common/text.ts'
import type { OsdMapService } from '../../osdmap/service.ts'
import { crushItemOf, invalid, mapOf, missing, text } from '../args.ts'
import { treeItems } from '../osd/tree.ts'
import { CrushCommands, commandsOf } from './access.ts'
import { rulesJson } from './rules.ts'
import { tunablesJson } from './tunables.ts'

const CRUSH_BYTES_MAX = 16 << 20

export function crushMapCommands(osdmap: OsdMapService): Command[] {
  const crush = new MapCommands(osdmap)
  const command = commandsOf(crush)
  return [
    command('osd getcrushmap', 'r', ['epoch?'], 'get CRUSH map', crush.getMap),
    command('osd setcrushmap', 'rw', ['prior_version?'], 'set crush map from input file (binary or text)', crush.setMap),
    command('osd crush tree', 'r', ['show_shadow?'], 'dump crush buckets and items in a tree view', crush.tree),
    command('osd crush dump', 'r', [], 'dump crush map', crush.dump),
    command('osd crush ls', 'r', ['node'], 'list items beneath a node in the CRUSH tree', crush.ls),
  ]
}

class MapCommands extends CrushCommands {
  getMap(request: CommandRequest): CommandResult {
    const epoch = textArg(request, 'epoch')
    const map = epoch === undefined ? mapOf(this.osdmap) : this.osdmap.mapAt(Number(epoch))
    if (!map) throw missing(`there is no map for epoch ${epoch}`)
    return { rc: 0, outs: String(map.crushVersion), out: map.crushBytes }
  }
  setMap(request: CommandRequest): CommandResult {
    const { data } = request
    if (data.length === 0) throw invalid('setcrushmap requires an input file: -i FILE')
    if (data.length > CRUSH_BYTES_MAX) throw invalid(`the CRUSH map is too large: the limit is ${CRUSH_BYTES_MAX} bytes`)
    const map = mapOf(this.osdmap)
    const prior = textArg(request, 'prior_version')
    if (prior !== undefined && Number(prior) !== map.crushVersion) {
      if (Number(prior) === map.crushVersion - 1 && Buffer.compare(map.crushBytes, data) === 0) return committed(String(map.crushVersion))
      throw new SepiolaError('EPERM', `prior_version ${prior} != crush version ${map.crushVersion}`)
    }
    const crush = looksLikeCrushMap(data) ? decodeCrushMap(data) : compileCrushMap(textOf(data))
    for (const pool of this.pending.pools) {
      if (!crush.rules[pool.crushRule])
        throw invalid(`cannot set the CRUSH map: it lacks rule ${pool.crushRule}, which pool '${pool.name}' uses`)
    }
    if (usesMsr(crush))
      throw new SepiolaError('EOPNOTSUPP', 'cannot set the CRUSH map: a Sepiola cluster does not support MSR rules, steps or tunables')
    checkCrushLimits(crush)
    // Reject a map that does not survive encoding and decoding.
    decodeCrushMap(encodeCrushMap(crush))
    this.pending.setCrush(crush)
    return committed(String(map.crushVersion + 1))
  }

  tree(request: CommandRequest): CommandResult {
    const map = mapOf(this.osdmap)
    const shadow = request.args['show_shadow'] !== undefined
    const items = treeItems(map, { shadow })
    const { crush } = map
    const label = (id: number): string => (id >= 0 ? `osd.${id}` : crush.itemName(id))
    const type = (id: number): string => crush.typeName(crush.itemType(id))
    const nodes = items.map(({ id, depth, weight, children }) =>
      id >= 0
        ? {
            id,
            device_class: crush.deviceClass(id) ?? '',
            name: label(id),
            type: 'osd',
            type_id: 0,
            crush_weight: Number((weight / 0x10000).toFixed(5)),
            depth,
            pool_weights: {},
          }
        : {
            id,
            name: label(id),
            type: type(id),
            type_id: crush.itemType(id),
            ...(depth > 0 ? { pool_weights: {} } : {}),
            children: [...children].reverse(),
          },
    )
    return answer(request, { nodes, stray: [] }, () =>
      textTable(
        [{ head: 'ID', align: 'right' }, { head: 'CLASS', align: 'right' }, { head: 'WEIGHT', align: 'right' }, { head: 'TYPE NAME' }],
        items.map(({ id, depth, weight }) => [
          String(id),
          (id >= 0 && crush.deviceClass(id)) || '',
          weightText(weight),
          `${'    '.repeat(depth)}${id >= 0 ? '' : `${type(id)} `}${label(id)}`,
        ]),
      ),
    )
  }
  dump(request: CommandRequest): CommandResult {
    const crush = this.crush
    const devices = [...crush.itemNames].filter(([id]) => id >= 0).sort((a, b) => a[0] - b[0])
    const json = {
      devices: devices.map(([id, name]) => {
        const cls = crush.deviceClass(id)
        return { id, name, ...(cls ? { class: cls } : {}) }
      }),
      types: [...crush.typeNames].sort((a, b) => a[0] - b[0]).map(([type_id, name]) => ({ type_id, name })),
      buckets: [...crush.buckets()].map((bucket) => ({
        id: bucket.id,
        name: crush.itemName(bucket.id),
        type_id: bucket.type,
        type_name: crush.typeName(bucket.type),
        weight: bucket.weight,
        alg: bucketAlgName[bucket.alg] ?? '',
        hash: 'rjenkins1',
        items: Array.from(bucket.items, (id, pos) => ({ id, weight: bucket.weights[pos] ?? 0, pos })),
      })),
      rules: rulesJson(crush),
      tunables: tunablesJson(crush),
      choose_args: Object.fromEntries(
        [...crush.chooseArgs].map(([id, args]) => [
          String(id),
          [...args].map(([index, arg]) => ({
            bucket_id: -1 - index,
            weight_set: arg.weightSet.map((set) => Array.from(set, (weight) => weight / 0x10000)),
            ...(arg.ids ? { ids: [...arg.ids] } : {}),
          })),
        ]),
      ),
    }
    return answer(request, json satisfies Replies['osd crush dump'], () => JSON.stringify(json, undefined, 4))
  }
  ls(request: CommandRequest): CommandResult {
    const node = text(request, 'node')
    const id = crushItemOf(this.crush, node, 'node')
    const bucket = this.crush.bucket(id)
    const names = bucket ? [...bucket.items].map((item) => this.crush.itemName(item)) : [node]
    return answer(request, names, names.join('\n'))
  }
}
