// `ceph osd tree` and `ceph osd df`: OSDs shown by their position in the CRUSH hierarchy.

import type { Replies } from '../../../../base/commands/replies.ts'
import type { OSDMap } from '../../../../maps/mod.ts'
import { ITEM_NONE, OsdState } from '../../../../maps/mod.ts'
import { answer, listArg, textArg } from '../../common/command-output.ts'
import type { Command, CommandRequest, CommandResult } from '../../common/service.ts'
import { bytesText, textTable, weightText } from '../../common/text.ts'
import type { OsdMapService } from '../../osdmap/service.ts'
import type { PgMapService } from '../../pgmap/service.ts'
import { doubleCountedBytes } from '../../pgmap/shared-disks.ts'
import { crushItemOf, invalid, mapOf, text } from '../args.ts'

/** An item at one position in the hierarchy. Items are listed depth first, each parent before its children. */
export interface TreeItem {
  readonly id: number
  readonly depth: number
  readonly weight: number
  readonly children: readonly number[]
}

/** If `top` is given, lists only that item and its descendants. */
export function treeItems(map: OSDMap, options: { shadow?: boolean; top?: number | undefined } = {}): TreeItem[] {
  const { crush } = map
  const items: TreeItem[] = []
  const visit = (id: number, depth: number, weight: number): void => {
    const bucket = crush.bucket(id)
    // As Ceph sorts them: OSDs by id, buckets by name.
    const children = [...(bucket?.items ?? [])]
      .map((item, i) => ({ item, weight: bucket?.weights[i] ?? 0 }))
      .sort((a, b) => sortKey(map, a.item).localeCompare(sortKey(map, b.item), 'en'))
    items.push({ id, depth, weight, children: children.map(({ item }) => item) })
    for (const child of children) visit(child.item, depth + 1, child.weight)
  }
  const roots = options.top === undefined ? crush.roots({ shadow: options.shadow }).sort((a, b) => (a < b ? 1 : -1)) : [options.top]
  for (const root of roots) visit(root, 0, crush.itemWeight(root))
  return items
}
const sortKey = (map: OSDMap, id: number): string =>
  id >= 0 ? `${map.crush.deviceClass(id) ?? ''}_osd.${String(id).padStart(8, '0')}` : `bucket.${map.crush.itemName(id)}`

const isDestroyed = (map: OSDMap, id: number): boolean => ((map.osd(id)?.state ?? 0) & OsdState.destroyed) !== 0
const statusOf = (map: OSDMap, id: number): string => (map.isUp(id) ? 'up' : isDestroyed(map, id) ? 'destroyed' : 'down')

const STATES: Readonly<Record<string, (map: OSDMap, id: number) => boolean>> = {
  up: (map, id) => map.isUp(id),
  down: (map, id) => map.exists(id) && !map.isUp(id),
  in: (map, id) => map.exists(id) && map.isIn(id),
  out: (map, id) => map.exists(id) && !map.isIn(id),
  destroyed: isDestroyed,
}

export function treeCommands(osdmap: OsdMapService, pgmap: PgMapService): Command[] {
  return [
    {
      prefix: 'osd tree',
      description: 'print the OSD tree, optionally only the OSDs in the given states',
      args: ['states*'],
      permission: 'r',
      run: (request) => tree(mapOf(osdmap), request),
    },
    {
      prefix: 'osd tree-from',
      description: 'print the OSD tree under <bucket>, optionally only the OSDs in the given states',
      args: ['bucket', 'states*'],
      permission: 'r',
      run: (request) => tree(mapOf(osdmap), request, bucketArg(mapOf(osdmap), request, 'bucket')),
    },
    {
      prefix: 'osd ls-tree',
      description: 'show OSD ids under bucket <name> in the CRUSH map',
      args: ['name'],
      permission: 'r',
      run: (request) => {
        const map = mapOf(osdmap)
        const ids = [...map.crush.devicesUnder(bucketArg(map, request, 'name'))].sort((a, b) => a - b)
        return answer(request, ids satisfies Replies['osd ls-tree'], () => ids.join('\n'))
      },
    },
    {
      prefix: 'osd df',
      description: "show OSD utilization as 'plain' or 'tree', optionally filtered by 'class' CLASS or 'name' BUCKET",
      args: ['output_method?', 'filter_by?', 'filter?'],
      permission: 'r',
      run: (request) => df(mapOf(osdmap), pgmap, request),
    },
  ]
}

const name = (map: OSDMap, id: number): string => (id >= 0 ? `osd.${id}` : map.crush.itemName(id))
const typeName = (map: OSDMap, id: number): string => map.crush.typeName(map.crush.itemType(id))
const fixed = (weight: number): number => Number((weight / 0x10000).toFixed(5))

const bucketArg = (map: OSDMap, request: CommandRequest, arg: string): number => crushItemOf(map.crush, text(request, arg), 'bucket')

/** If `top` is given, shows only that subtree. */
function tree(map: OSDMap, request: CommandRequest, top?: number): CommandResult {
  const states = listArg(request, 'states')
  for (const state of states)
    if (!Object.hasOwn(STATES, state)) throw invalid(`invalid OSD state '${state}': expected one of ${Object.keys(STATES).join(', ')}`)
  const shown = (id: number): boolean => states.length === 0 || states.every((state) => STATES[state]?.(map, id) === true)
  const all = treeItems(map, { top })
  const items = states.length === 0 ? all : all.filter(({ id }) => map.crush.devicesUnder(id).some(shown))
  const placed = new Set(all.map(({ id }) => id))
  const stray = (top === undefined ? map.osds : []).map(({ id }) => id).filter((id) => !placed.has(id) && shown(id))
  const status = (id: number): string => (map.exists(id) ? statusOf(map, id) : 'DNE')
  const affinity = (id: number): number => (map.osd(id)?.primaryAffinity ?? 0x10000) / 0x10000

  const osdNode = (id: number, depth: number, weight: number) => {
    const cls = map.crush.deviceClass(id)
    return {
      id,
      ...(cls ? { device_class: cls } : {}),
      name: name(map, id),
      type: 'osd',
      type_id: 0,
      crush_weight: fixed(weight),
      depth,
      pool_weights: {},
      exists: map.exists(id) ? 1 : 0,
      status: statusOf(map, id),
      reweight: map.weight(id) / 0x10000,
      primary_affinity: affinity(id),
    }
  }
  const listed = new Set(items.map(({ id }) => id))
  const nodes = items.map(({ id, depth, weight, children }) => {
    if (id >= 0) return osdNode(id, depth, weight)
    const shownChildren = [...children].filter((child) => listed.has(child)).reverse()
    const pool_weights = depth > 0 ? { pool_weights: {} } : {}
    return { id, name: name(map, id), type: typeName(map, id), type_id: map.crush.itemType(id), ...pool_weights, children: shownChildren }
  })
  const json = { nodes, stray: stray.map((id) => osdNode(id, 0, 0)) }
  return answer(request, json satisfies Replies['osd tree'], () => {
    const osdCells = (id: number): string[] => [status(id), weightText(map.weight(id)), weightText(map.osd(id)?.primaryAffinity ?? 0)]
    const rows = items.map(({ id, depth, weight }) => [
      String(id),
      (id >= 0 && map.crush.deviceClass(id)) || '',
      weightText(weight),
      `${'    '.repeat(depth)}${id >= 0 ? '' : `${typeName(map, id)} `}${name(map, id)}`,
      ...(id >= 0 ? osdCells(id) : []),
    ])
    const strays = stray.map((id) => [String(id), map.crush.deviceClass(id) ?? '', '0', name(map, id), ...osdCells(id)])
    const right = (head: string) => ({ head, align: 'right' as const })
    const columns = [right('ID'), right('CLASS'), right('WEIGHT'), { head: 'TYPE NAME' }, ...['STATUS', 'REWEIGHT', 'PRI-AFF'].map(right)]
    return textTable(columns, [...rows, ...strays])
  })
}

// ---- osd df

interface DiskUsage {
  readonly kb: number
  readonly used: number
  readonly data: number
  readonly omap: number
  readonly meta: number
  readonly avail: number
}
const NOTHING: DiskUsage = { kb: 0, used: 0, data: 0, omap: 0, meta: 0, avail: 0 }
const plus = (a: DiskUsage, b: DiskUsage): DiskUsage => ({
  kb: a.kb + b.kb,
  used: a.used + b.used,
  data: a.data + b.data,
  omap: a.omap + b.omap,
  meta: a.meta + b.meta,
  avail: a.avail + b.avail,
})

/** Returns the OSDs that the filter selects and the bucket above them, or undefined if there is no filter. */
function filterOf(map: OSDMap, request: CommandRequest): { osds: Set<number>; top: number | undefined } | undefined {
  const by = textArg(request, 'filter_by')
  if (by === undefined) return undefined
  const filter = textArg(request, 'filter')
  if (by !== 'class' && by !== 'name') throw invalid(`invalid filter type '${by}': expected 'class' or 'name'`)
  if (filter === undefined)
    throw invalid(`osd df requires the ${by === 'class' ? 'device class' : 'name of a bucket or an OSD'} to filter by`)
  if (by === 'class') {
    if (map.crush.classId(filter) === undefined) throw invalid(`unrecognized device class '${filter}'`)
    return { osds: new Set(map.osds.map(({ id }) => id).filter((id) => map.crush.deviceClass(id) === filter)), top: undefined }
  }
  const top = map.crush.itemId(filter)
  if (top === undefined) throw invalid(`bucket or OSD '${filter}' does not exist in the CRUSH map`)
  return { osds: new Set(map.crush.devicesUnder(top)), top }
}

function df(map: OSDMap, pgmap: PgMapService, request: CommandRequest): CommandResult {
  const method = textArg(request, 'output_method') ?? 'plain'
  if (method !== 'plain' && method !== 'tree') throw invalid(`invalid output method '${method}': expected 'plain' or 'tree'`)
  const isTree = method === 'tree'
  const filter = filterOf(map, request)
  const isShown = (id: number): boolean => filter === undefined || filter.osds.has(id)
  const osds = map.osds.filter(({ id }) => isShown(id))
  const pgs = new Map<number, number>()
  for (const { placed } of pgmap.views()) {
    for (const id of new Set([...placed.up, ...placed.acting])) if (id !== ITEM_NONE) pgs.set(id, (pgs.get(id) ?? 0) + 1)
  }
  const useOf = (id: number): DiskUsage => {
    if (id < 0) return sumOf(map.crush.devicesUnder(id).filter(isShown))
    const stat = map.isIn(id) ? pgmap.osdStat(id) : undefined
    if (!stat) return NOTHING
    const { totalBytes, usedBytes, dataBytes, omapBytes, metaBytes, availBytes } = stat
    return { kb: totalBytes, used: usedBytes, data: dataBytes, omap: omapBytes, meta: metaBytes, avail: availBytes }
  }
  const sumOf = (ids: readonly number[]): DiskUsage => {
    const twice = doubleCountedBytes(ids.flatMap((id) => (map.isIn(id) ? (pgmap.osdStat(id) ?? []) : [])))
    return ids.map(useOf).reduce(plus, { ...NOTHING, kb: -twice, avail: -twice })
  }
  const total = sumOf(osds.map(({ id }) => id))
  const share = (use: DiskUsage): number => (use.kb > 0 ? (100 * use.used) / use.kb : 0)
  const isBranch = (id: number): boolean => filter === undefined || map.crush.devicesUnder(id).some(isShown)
  // The average is over individual OSDs, so that OSDs that share a disk are also compared with each other.
  const average = share(osds.map(({ id }) => useOf(id)).reduce(plus, NOTHING))
  const relative = (use: DiskUsage): number => (average > 0 ? share(use) / average : 0)
  const items = treeItems(map, { top: filter?.top }).filter(({ id }) => (id >= 0 ? isShown(id) : isTree && isBranch(id)))
  const placed = new Set(items.map(({ id }) => id))
  for (const { id } of osds) if (!placed.has(id)) items.push({ id, depth: 0, weight: 0, children: [] })
  if (!isTree) items.sort((a, b) => a.id - b.id)

  const shares = osds.filter(({ id, weight }) => weight > 0 && useOf(id).kb > 0).map(({ id }) => useOf(id))
  const ratios = shares.map(relative)
  const variance = shares.reduce((sum, use) => sum + (share(use) - average) ** 2, 0) / Math.max(1, shares.length)
  const [least, most] = ratios.length > 0 ? [Math.min(...ratios), Math.max(...ratios)] : [0, 0]
  const deviation = Math.sqrt(variance)

  const kib = (bytes: number): number => Math.floor(bytes / 1024)
  const useJson = (use: DiskUsage) => ({
    kb: kib(use.kb),
    kb_used: kib(use.used),
    kb_used_data: kib(use.data),
    kb_used_omap: kib(use.omap),
    kb_used_meta: kib(use.meta),
    kb_avail: kib(use.avail),
  })
  const json = {
    nodes: items.map(({ id, depth, weight, children }) => ({
      id,
      ...(id >= 0 ? { device_class: map.crush.deviceClass(id) ?? '' } : {}),
      name: name(map, id),
      type: typeName(map, id),
      type_id: map.crush.itemType(id),
      crush_weight: fixed(weight),
      depth: isTree ? depth : 0,
      ...(id >= 0 ? { pool_weights: {} } : {}),
      reweight: id >= 0 ? map.weight(id) / 0x10000 : -1,
      ...useJson(useOf(id)),
      utilization: share(useOf(id)),
      var: relative(useOf(id)),
      pgs: id >= 0 ? (pgs.get(id) ?? 0) : 0,
      ...(id >= 0 ? { status: statusOf(map, id) } : { children }),
    })),
    stray: [],
    summary: {
      total_kb: kib(total.kb),
      total_kb_used: kib(total.used),
      total_kb_used_data: kib(total.data),
      total_kb_used_omap: kib(total.omap),
      total_kb_used_meta: kib(total.meta),
      total_kb_avail: kib(total.avail),
      average_utilization: share(total),
      min_var: least,
      max_var: most,
      dev: deviation,
    },
  }
  return answer(request, json satisfies Replies['osd df'], () => {
    const cells = (use: DiskUsage): string[] => [
      ...[use.kb, use.used, use.data, use.omap, use.meta, use.avail].map(bytesText),
      share(use).toFixed(2),
      relative(use).toFixed(2),
    ]
    const rows = items.map(({ id, depth, weight }) => [
      String(id),
      (id >= 0 && map.crush.deviceClass(id)) || '',
      weightText(weight),
      id >= 0 ? weightText(map.weight(id)) : '-',
      ...cells(useOf(id)),
      id >= 0 ? String(pgs.get(id) ?? 0) : '-',
      id >= 0 ? statusOf(map, id) : '',
      ...(isTree ? [`${'    '.repeat(depth)}${id >= 0 ? '' : `${typeName(map, id)} `}${name(map, id)}`] : []),
    ])
    const right = (head: string) => ({ head, align: 'right' as const })
    const heads = ['ID', 'CLASS', 'WEIGHT', 'REWEIGHT', 'SIZE', 'RAW USE', 'DATA', 'OMAP', 'META', 'AVAIL', '%USE', 'VAR', 'PGS', 'STATUS']
    const columns = [...heads.map(right), ...(isTree ? [{ head: 'TYPE NAME' }] : [])]
    const sum = ['', '', '', 'TOTAL', ...cells(total).slice(0, -1), '', '', '', ...(isTree ? [''] : [])]
    const spread = `MIN/MAX VAR: ${least.toFixed(2)}/${most.toFixed(2)}  STDDEV: ${deviation.toFixed(2)}`
    return `${textTable(columns, [...rows, sum])}\n${spread}`
  })
}
