// The commands for subvolumes, their groups, snapshots and clones. Each runs under the volume's lock.
import { ask } from '../../base/commands/ask.ts'
import { SepiolaError, unless } from '../../base/mod.ts'
import { bytesText } from '../../mon/core/common/text.ts'
import type { volumeRows } from '../commands.ts'
import type { Call, Context } from '../context.ts'
import { hasCode, json, type Output, reworded } from '../results.ts'
import { authorize, authorizedList, deauthorize, evict } from './access.ts'
import { beginClone, cancelClone, cloneStatus } from './clones.ts'
import type { Jobs } from './jobs.ts'
import { createSubvolume, removeAccessList, removeSubvolume } from './lifecycle.ts'
import { ownNamespace } from './name-collisions.ts'
import {
  checkedName,
  groupNamed,
  groupPath,
  INTERNAL_DIRECTORIES,
  NO_GROUP,
  SNAPSHOT_NAME_BYTES_MAX,
  type SubvolumeName,
  TRASH,
  VOLUMES,
} from './paths.ts'
import {
  applySettings,
  checkedEarmark,
  describeDirectory,
  EARMARK,
  namespaceOf,
  pin,
  poolOf,
  resize,
  settingsIn,
  usedBytes,
} from './settings.ts'
import { checkSnapshot, createSnapshot, describeSnapshot, metadataSection, removeSnapshot, snapshotFiles } from './snapshots.ts'
import { openGroup, ownSnapshots, SOURCE, Subvolume, USER_METADATA } from './subvolume.ts'
import type { Volume } from './volume.ts'

interface VolumeCall extends Call, Pick<Context, 'monitor' | 'fsMap'> {
  readonly volume: Volume
  readonly jobs: Jobs
}
// biome-ignore lint/suspicious/noConfusingVoidType: a command without output may return the result of a function that returns nothing
type Handler = (call: VolumeCall) => Promise<Output | void>

const FEATURES = ['snapshot-clone', 'snapshot-autoprotect', 'snapshot-retention']

const nameList = (names: readonly string[]): string => json(names.toSorted().map((name) => ({ name })))
const groupIn = ({ args }: Call): string => groupNamed(args.optional('group_name'))
const snapshotIn = ({ args }: Call): string => checkedName('snapshot', args.text('snap_name'), SNAPSHOT_NAME_BYTES_MAX)
const nameIn = (call: Call, argument = 'sub_name'): SubvolumeName => ({
  group: groupIn(call),
  name: checkedName('subvolume', call.args.text(argument)),
})
const groupsOf = async (volume: Volume): Promise<string[]> =>
  (await volume.subdirectories(VOLUMES)).filter((name) => !INTERNAL_DIRECTORIES.includes(name))

/** It is no error that the thing to remove does not exist, with `--force` or if the command's first run may have removed it. */
const forceable =
  (handler: Handler): Handler =>
  (call) =>
    call.args.flag('force') || call.isRepeated ? unless(handler(call), 'ENOENT') : handler(call)

const onGroup =
  (action: (path: string, call: VolumeCall) => ReturnType<Handler>): Handler =>
  async (call) => {
    const group = groupNamed(call.args.text('group_name'))
    await openGroup(call.volume, group)
    return action(groupPath(group), call)
  }

/** @param operation Ceph's name of the operation. */
const on =
  (operation: string, action: (subvolume: Subvolume, call: VolumeCall) => ReturnType<Handler>, argument?: string): Handler =>
  async (call) =>
    action(await Subvolume.open(call.volume, nameIn(call, argument), operation), call)

async function volumeInfo({ volume, args, monitor, fsMap }: VolumeCall): Promise<string> {
  const size = (bytes: number): string | number => (args.flag('human_readable') ? bytesText(bytes).replace(/ |iB|B/g, '') : bytes)
  const { pools } = await ask(monitor.command, {
    prefix: 'df',
  })
  const usage = (ids: readonly number[]): object[] =>
    pools
      .filter(({ id }) => ids.includes(id))
      .map(({ name, stats }) => ({ avail: size(stats.max_avail), name, used: size(stats.bytes_used) }))
  const { dataPools = [], metadataPool = -1 } = fsMap()?.fsByName(volume.name) ?? {}
  const ofSubvolumes = (await volume.directory(VOLUMES)) && {
    pending_subvolume_deletions: (await volume.names(TRASH)).length,
    used_size: size(await usedBytes(volume, VOLUMES)),
  }
  return json({ mon_addrs: await monitor.addresses(), pools: { data: usage(dataPools), metadata: usage([metadataPool]) }, ...ofSubvolumes })
}

async function createGroup({ volume, args }: VolumeCall): Promise<void> {
  const path = groupPath(groupNamed(args.text('group_name')))
  const { uid = 0, gid = 0, ...settings } = settingsIn(args)
  const isNew = !(await volume.directory(path))
  await volume.ensureDirectory(path, settings.mode)
  try {
    await applySettings(volume, path, { ...settings, uid, gid, pool: settings.pool ?? (await poolOf(volume, path)) })
  } catch (error) {
    if (isNew) await volume.fs.rmdir(path)
    throw error
  }
}

async function create(call: VolumeCall): Promise<void> {
  const { volume, args, jobs } = call
  const name = nameIn(call)
  const given = settingsIn(args)
  const isIsolated = args.flag('namespace_isolated')
  const existing = await Subvolume.find(volume, name)
  const settings = { ...given, namespace: isIsolated ? await ownNamespace(volume, name, existing) : undefined }
  if (existing && !existing.isRetained) {
    await existing.check('create')
    return applySettings(volume, existing.path, settings)
  }
  await createSubvolume(volume, name, settings).catch((error) => {
    jobs.wakePurger()
    throw error
  })
}

async function remove(call: VolumeCall): Promise<void> {
  const isForced = call.args.flag('force')
  const name = nameIn(call)
  const found = await Subvolume.find(call.volume, name)
  if (!found || found.isRetained) await removeAccessList(call.volume, name)
  const subvolume = await Subvolume.open(call.volume, name, isForced ? 'rm-force' : 'rm').catch((error: Error) => {
    throw hasCode(error, 'EAGAIN') ? new SepiolaError('EAGAIN', `${error.message} (use --force to override)`) : error
  })
  await removeSubvolume(subvolume, call.args.flag('retain_snapshots') ?? false).finally(() => call.jobs.wakePurger())
}

async function info(subvolume: Subvolume, { volume, monitor }: VolumeCall): Promise<string> {
  const { type, state, path, source, meta } = subvolume
  const always = { features: FEATURES, flavor: 2, mon_addrs: await monitor.addresses(), state, type }
  if (subvolume.isRetained) return json(always)
  return json({
    ...(await describeDirectory(volume, path)),
    ...always,
    earmark: (await volume.xattr(path, EARMARK)) ?? '',
    path,
    pool_namespace: await namespaceOf(volume, path),
    ...(source && { source: { group: NO_GROUP, ...Object.fromEntries(meta.entries(SOURCE)) } }),
  })
}

/** Returns the commands set, get, ls and rm for a section of `.meta`. */
function metadataCommands(kind: string, sectionOf: (subvolume: Subvolume, call: Call) => Promise<string>) {
  const command = (
    verb: string,
    action: (subvolume: Subvolume, section: string, key: string, call: Call) => ReturnType<Handler>,
  ): Handler =>
    on(`${kind}-metadata-${verb}`, async (subvolume, call) =>
      action(subvolume, await sectionOf(subvolume, call), call.args.text('key_name'), call),
    )
  const missing = (key: string): Promise<never> => Promise.reject(new SepiolaError('ENOENT', `key '${key}' does not exist.`))
  return {
    set: command('set', (subvolume, section, key, { args }) => {
      subvolume.meta.set(section, key, args.text('value'))
      return subvolume.save()
    }),
    get: command('get', async ({ meta }, section, key) => meta.get(section, key) ?? missing(key)),
    ls: command('ls', async ({ meta }, section) => json(Object.fromEntries(meta.entries(section)))),
    rm: forceable(command('rm', (subvolume, section, key) => (subvolume.meta.delete(section, key) ? subvolume.save() : missing(key)))),
  }
}
const userMetadata = metadataCommands('user', async () => USER_METADATA)
const snapshotMetadata = metadataCommands('snap', async (subvolume, call) => {
  await checkSnapshot(subvolume, snapshotIn(call))
  return metadataSection(snapshotIn(call))
})

const deprecated = (verb: string): Handler =>
  on(`snap-${verb}`, async () => ({
    outs: `Deprecation warning: 'snapshot ${verb}' call is deprecated and will be removed in a future release`,
  }))

async function clone(source: Subvolume, call: VolumeCall): Promise<void> {
  const { args, jobs } = call
  const target = { group: groupNamed(args.optional('target_group_name')), name: checkedName('subvolume', args.text('target_sub_name')) }
  if (call.isRepeated && (await Subvolume.find(call.volume, target))?.isCloneOf(source, snapshotIn(call))) return jobs.wakeCloner()
  await beginClone(source, snapshotIn(call), target, args.optional('pool_layout')).catch((error) => {
    jobs.wakePurger()
    throw error
  })
  jobs.wakeCloner()
}

export const volumeCommands: Readonly<Record<keyof typeof volumeRows, Handler>> = {
  'fs volume info': volumeInfo,

  'fs subvolumegroup create': createGroup,
  'fs subvolumegroup ls': async ({ volume }) => nameList(await groupsOf(volume)),
  'fs subvolumegroup exist': async ({ volume }) => `${(await groupsOf(volume)).length > 0 ? '' : 'no '}subvolumegroup exists`,
  'fs subvolumegroup getpath': onGroup(async (path) => path),
  'fs subvolumegroup info': onGroup(async (path, { volume, monitor }) =>
    json({ ...(await describeDirectory(volume, path)), mon_addrs: await monitor.addresses() }),
  ),
  'fs subvolumegroup resize': onGroup((path, { volume, args }) => resize(volume, path, 'subvolume group', args)),
  'fs subvolumegroup pin': onGroup((path, { volume, args }) => pin(volume, path, args)),
  'fs subvolumegroup rm': forceable(
    onGroup((path, { volume, args }) => {
      const why = `subvolume group ${args.text('group_name')} contains subvolume(s) or retained snapshots of deleted subvolume(s)`
      return reworded(volume.fs.rmdir(path), 'ENOTEMPTY', why)
    }),
  ),
  'fs subvolumegroup snapshot create': onGroup(() =>
    Promise.reject(new SepiolaError('ENOSYS', 'subvolume group snapshots are not supported')),
  ),
  'fs subvolumegroup snapshot ls': onGroup(async (path, { volume }) => nameList(await ownSnapshots(volume, path))),
  'fs subvolumegroup snapshot rm': forceable(
    onGroup((path, call) =>
      reworded(call.volume.fs.rmdir(`${path}/.snap/${snapshotIn(call)}`), 'ENOENT', `snapshot '${snapshotIn(call)}' does not exist`),
    ),
  ),

  'fs subvolume create': create,
  'fs subvolume ls': async (call) => {
    await openGroup(call.volume, groupIn(call))
    return nameList(await call.volume.subdirectories(groupPath(groupIn(call))))
  },
  'fs subvolume exist': async (call) =>
    `${(await call.volume.subdirectories(groupPath(groupIn(call)))).length > 0 ? '' : 'no '}subvolume exists`,
  'fs subvolume getpath': on('getpath', async ({ path }) => path),
  'fs subvolume info': on('info', info),
  'fs subvolume resize': on('resize', ({ volume, path }, { args }) => resize(volume, path, 'subvolume', args)),
  'fs subvolume pin': on('pin', ({ volume, base }, { args }) => pin(volume, base, args)),
  'fs subvolume rm': forceable(remove),
  'fs subvolume earmark get': on('earmark-get', ({ volume, path }) => volume.xattr(path, EARMARK)),
  'fs subvolume earmark set': on('earmark-set', ({ volume, path }, { args }) =>
    volume.fs.setxattr(path, EARMARK, checkedEarmark(args.text('earmark'))),
  ),
  'fs subvolume earmark rm': on('earmark-clear', ({ volume, path }) => unless(volume.fs.removexattr(path, EARMARK), 'ENODATA')),
  'fs subvolume metadata set': userMetadata.set,
  'fs subvolume metadata get': userMetadata.get,
  'fs subvolume metadata ls': userMetadata.ls,
  'fs subvolume metadata rm': userMetadata.rm,
  'fs subvolume authorize': on('allow-access', (subvolume, call) => authorize(call.monitor, subvolume, call)),
  'fs subvolume deauthorize': forceable(on('deny-access', (subvolume, call) => deauthorize(call.monitor, subvolume, call))),
  'fs subvolume authorized_list': on('auth-list', async (subvolume) => json(await authorizedList(subvolume))),
  'fs subvolume evict': on('evict', evict),

  'fs subvolume snapshot create': on('snap-create', (subvolume, call) => createSnapshot(subvolume, snapshotIn(call))),
  'fs subvolume snapshot ls': on('snap-ls', async (subvolume) => nameList(await subvolume.snapshots())),
  'fs subvolume snapshot info': on('snap-info', async (subvolume, call) => json(await describeSnapshot(subvolume, snapshotIn(call)))),
  'fs subvolume snapshot getpath': on('snap-getpath', (subvolume, call) => snapshotFiles(subvolume, snapshotIn(call))),
  'fs subvolume snapshot rm': forceable(
    on('snap-rm', (subvolume, call) => removeSnapshot(subvolume, snapshotIn(call)).finally(() => call.jobs.wakePurger())),
  ),
  'fs subvolume snapshot protect': deprecated('protect'),
  'fs subvolume snapshot unprotect': deprecated('unprotect'),
  'fs subvolume snapshot metadata set': snapshotMetadata.set,
  'fs subvolume snapshot metadata get': snapshotMetadata.get,
  'fs subvolume snapshot metadata ls': snapshotMetadata.ls,
  'fs subvolume snapshot metadata rm': snapshotMetadata.rm,
  'fs subvolume snapshot clone': on('clone-source', clone),
  'fs clone status': on('clone-status', async (subvolume) => json({ status: await cloneStatus(subvolume) }), 'clone_name'),
  'fs clone cancel': on(
    'clone-cancel',
    async (subvolume, { args, jobs, isRepeated }) => {
      const isDone = args.flag('force') ? !subvolume.isCloning : isRepeated && subvolume.state === 'canceled'
      if (!isDone) await cancelClone(subvolume)
      jobs.cancelCopy(subvolume.base)
    },
    'clone_name',
  ),
}
