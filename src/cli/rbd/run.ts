// `sepiola rbd ...`: the dispatcher of the `rbd` commands. Each handler is loaded on demand. The output matches that of `rbd`.
import type { CliIo, Connect } from '../common/io.ts'
import { findCommand, unknownCommand } from '../common/tool.ts'
import { rbdTool } from './help.ts'
import type { Verb } from './usage.ts'

type Handler = (argv: readonly string[], io: CliIo, connect: Connect) => Promise<number>

const images = () => import('./images.ts')
const snapshots = () => import('./snapshots.ts')
const streams = () => import('./streams.ts')
const trash = () => import('./trash.ts')
const schedules = () => import('./purge-schedules.ts')
const pools = () => import('./pools.ts')
const settings = () => import('./settings.ts')

const handlers: Readonly<Record<Verb, () => Promise<Handler>>> = {
  create: async () => (await images()).create,
  ls: async () => (await images()).list,
  info: async () => (await images()).info,
  rm: async () => (await images()).remove,
  resize: async () => (await images()).resize,
  rename: async () => (await images()).rename,
  copy: async () => (await images()).copy,
  'deep cp': async () => (await images()).deepCopy,
  'snap create': async () => (await snapshots()).snapCreate,
  'snap ls': async () => (await snapshots()).snapList,
  'snap rm': async () => (await snapshots()).snapRemove,
  'snap purge': async () => (await snapshots()).snapPurge,
  'snap protect': async () => (await snapshots()).snapProtect,
  'snap unprotect': async () => (await snapshots()).snapUnprotect,
  'snap rollback': async () => (await snapshots()).snapRollback,
  'snap rename': async () => (await snapshots()).snapRename,
  clone: async () => (await snapshots()).clone,
  flatten: async () => (await snapshots()).flatten,
  children: async () => (await snapshots()).children,
  export: async () => (await streams()).exportVerb,
  import: async () => (await streams()).importVerb,
  'export-diff': async () => (await streams()).exportDiff,
  'import-diff': async () => (await streams()).importDiff,
  'merge-diff': async () => (await streams()).mergeDiff,
  du: async () => (await streams()).diskUsage,
  diff: async () => (await streams()).diff,
  bench: async () => (await import('./bench.ts')).bench,
  'trash mv': async () => (await trash()).trashMove,
  'trash ls': async () => (await trash()).trashList,
  'trash restore': async () => (await trash()).trashRestore,
  'trash rm': async () => (await trash()).trashRemove,
  'trash purge': async () => (await trash()).trashPurge,
  'trash purge schedule add': async () => (await schedules()).scheduleAdd,
  'trash purge schedule rm': async () => (await schedules()).scheduleRemove,
  'trash purge schedule ls': async () => (await schedules()).scheduleList,
  'trash purge schedule status': async () => (await schedules()).scheduleStatus,
  'image-meta ls': async () => (await settings()).metaList,
  'image-meta get': async () => (await settings()).metaGet,
  'image-meta set': async () => (await settings()).metaSet,
  'image-meta rm': async () => (await settings()).metaRemove,
  'feature enable': async () => (await settings()).featureEnable,
  'feature disable': async () => (await settings()).featureDisable,
  'lock add': async () => (await settings()).lockAdd,
  'lock ls': async () => (await settings()).lockList,
  'lock rm': async () => (await settings()).lockRemove,
  status: async () => (await settings()).status,
  watch: async () => (await settings()).watch,
  'pool init': async () => (await pools()).poolInit,
  'pool stats': async () => (await pools()).poolStats,
  'namespace create': async () => (await pools()).namespaceCreate,
  'namespace ls': async () => (await pools()).namespaceList,
  'namespace rm': async () => (await pools()).namespaceRemove,
  'object-map rebuild': async () => (await settings()).mapRebuild,
  'object-map check': async () => (await settings()).mapCheck,
  serve: async () => (await import('./serve.ts')).runServe,
}

/** Flags that may precede the command. Each takes a value. */
const LEADING = /^(?:-p|--pool|--namespace|--image|--snap)(=|$)/

export async function runRbd(argv: readonly string[], io: CliIo, connect: Connect): Promise<number> {
  let first = 0
  for (let flag = LEADING.exec(argv[first] ?? ''); flag; flag = LEADING.exec(argv[first] ?? '')) first += flag[1] === '=' ? 1 : 2
  const found = findCommand(rbdTool, argv.slice(first))
  if (!found) throw unknownCommand(rbdTool, argv.slice(first))
  const args = [...argv.slice(0, first), ...found.args]
  const shaped: CliIo = args.includes('--pretty-format') && io.format === 'json' ? { ...io, format: 'json-pretty' } : io
  return (await handlers[found.name as Verb]())(args, shaped, connect)
}
