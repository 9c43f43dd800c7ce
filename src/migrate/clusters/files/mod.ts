// Migrates file systems. Sepiola's are reached through its own client. Ceph's CephFS has another format and another MDS, so it is reached
// through a directory on which the user has mounted it.
import { differingFsSettings, fsSettingsOf, unfoundMetadata, withFileSystem, withFsSettings } from '../../../backup/shared.ts'
import { SepiolaError } from '../../../base/mod.ts'
import { currentFsMap } from '../../../cephfs/mod.ts'
import { Refusal } from '../../report.ts'
import { attempt, check, type Job, type Part, type Side } from '../job.ts'
import { roleOf } from '../pools/roles.ts'
import { TreeComparison } from './compare.ts'
import { TreeCopy, tablesOf } from './copy.ts'
import { sepiolaTree } from './sepiola-tree.ts'
import { areExact, entriesOf, type Tree } from './tree.ts'

/** The mounted file system of the side that is reached with Ceph's protocol. */
export interface Mount {
  readonly tree: Tree
  /** The cluster that serves the mount, and the pool of its files, as far as the mount reveals them. */
  readonly fsid?: string | undefined
  readonly dataPool?: string | undefined
  /** Its counterpart in the Sepiola cluster. Default: the first file system. */
  readonly fs?: string | undefined
}

type WithTree = <T>(act: (tree: Tree) => Promise<T>) => Promise<T>

const isNative = ({ rados }: Side): boolean => rados.protocol !== 'ceph'
const namesOn = async (side: Side): Promise<string[]> => (await currentFsMap(side.rados)).filesystems.map(({ name }) => name)

const ofSepiola =
  (side: Side, name: string, which: string): WithTree =>
  async (act) => {
    const map = await currentFsMap(side.rados)
    const found = map.fsByName(name)
    if (!found) throw new Refusal(`the ${which} has no such file system; create it with 'sepiola fs volume create ${name}'`)
    if (map.daemons.length === 0) throw new Refusal(`the ${which} has no metadata server; start one with 'sepiola cluster add-mds'`)
    const unfound = await unfoundMetadata(side.rados, found, side.signal, 'journal and directories')
    if (unfound) throw new Refusal(`at the ${which}, ${unfound}`)
    return withFileSystem(side.rados, name, side.signal, (fs) => act(sepiolaTree(fs, found)))
  }

/** @throws SepiolaError EINVAL if another cluster serves the mount. */
function treeOf(job: Job, { tree, fsid, dataPool = '' }: Mount): Tree {
  const { rados } = isNative(job.from) ? job.to : job.from
  if (fsid === undefined) job.report.note(`${tree.label} does not reveal its cluster; make sure that it is a mount of ${rados.fsid}`)
  else if (fsid !== rados.fsid)
    throw new SepiolaError(
      'EINVAL',
      `--mount: ${tree.label} belongs to the cluster ${fsid}; mount the CephFS of the Ceph cluster ${rados.fsid}`,
    )
  return { ...tree, identity: `${rados.osdMap.poolByName(dataPool)?.id ?? ''}-${tree.identity}` }
}

/** Says what the two trees keep the migration from copying. */
async function noteLimits({ report }: Job, from: Tree, to: Tree): Promise<void> {
  if (!areExact(from, to))
    report.note(
      "a mount does not carry layouts, subvolume marks, birth times, the dates and metadata of snapshots, or the values of 'fs set'",
    )
  for (const tree of [from, to])
    if ((await tree.exact?.listsSettings()) === false)
      report.note(
        `the settings of directories and the metadata of snapshots need a newer MDS at the ${tree === from ? 'source' : 'target'}`,
      )
}

/** Adds the values of `fs set` to the part that moves a file system between two Sepiola clusters. */
function withSettings(job: Job, fs: string, files: Part): Part {
  const mapsOf = () => Promise.all([job.from, job.to].map(async ({ rados }) => (await currentFsMap(rados)).fsByName(fs)))
  const labelOf = (name: string): string => `${name} of file system ${fs}`
  const onRefusal = (name: string, reason: string): void => job.report.leave('attribute', labelOf(name), reason)
  return {
    async copy() {
      const [source] = await mapsOf()
      await (source && job.writes ? withFsSettings(job.to, { fs, wanted: fsSettingsOf(source), onRefusal }, files.copy) : files.copy())
    },
    async compare() {
      const [source, target] = await mapsOf()
      for (const [name, value] of Object.entries(source && target ? differingFsSettings(fsSettingsOf(source), target) : {}))
        await check(job, 'attribute', labelOf(name), async () => `it is ${value} only at the source`)
      await files.compare()
    },
  }
}

function fileSystemPart(job: Job, name: string, withSource: WithTree, withTarget: WithTree): Part {
  const { report } = job
  const label = `file system ${name}`
  const step = async (Step: typeof TreeCopy | typeof TreeComparison): Promise<void> => {
    if (report.has(label)) return
    await attempt(job, 'file', label, () =>
      withSource(async (from) => {
        const run = withTarget(async (to) => {
          const lacks = from.lacksXattrs ?? to.lacksXattrs
          if (lacks) report.leave('attribute', `xattrs and quotas of ${label}`, lacks)
          if (Step === TreeCopy) await noteLimits(job, from, to)
          await new Step(job, from, to, tablesOf(job, from, to, name)).run()
        })
        // An empty file system needs no counterpart.
        await run.catch(async (error: unknown) => {
          if (!(error instanceof Refusal) || (await entriesOf(from, '')).size > 0 || (await from.snapshotsOf('')).length > 0) throw error
        })
      }),
    )
  }
  return { copy: () => step(TreeCopy), compare: () => step(TreeComparison) }
}

/** @throws SepiolaError EINVAL or ENOENT if the mount does not fit the two clusters. */
export async function fileParts(job: Job, mount: Mount | undefined): Promise<Part[]> {
  const { from, to, report } = job
  if (mount && isNative(from) === isNative(to)) throw new SepiolaError('EINVAL', '--mount applies only between Sepiola and Ceph')
  if (mount && !job.selection.all('files')) throw new SepiolaError('EINVAL', "--mount cannot be used unless --only includes 'files'")
  if (!job.selection.all('files')) return []
  const names = isNative(from) ? await namesOn(from) : mount ? await namesOn(to) : []
  const mounted = mount && (mount.fs ?? names[0])
  if (mount && !names.some((name) => name === mounted))
    throw new SepiolaError('ENOENT', `the Sepiola cluster has no file system${mount.fs ? ` '${mount.fs}'` : ''} to pair with --mount`)
  for (const { name, dataPools } of isNative(from) ? (await currentFsMap(from.rados)).filesystems : [])
    if (dataPools.length > 1) report.note(`the pools in layouts do not move, so the files of ${name} go to the target's default data pool`)
  const tree = mount && treeOf(job, mount)
  const how = 'mount the CephFS of the Ceph cluster, and name the directory with --mount'
  const ofCeph =
    (name: string): WithTree =>
    (act) =>
      tree && name === mounted ? act(tree) : Promise.reject(new Refusal(`${how} ${name}=DIR`))
  if (isNative(from))
    return names.map((name) => {
      const files = fileSystemPart(job, name, ofSepiola(from, name, 'source'), isNative(to) ? ofSepiola(to, name, 'target') : ofCeph(name))
      return isNative(to) ? withSettings(job, name, files) : files
    })
  if (mounted !== undefined) return [fileSystemPart(job, mounted, ofCeph(mounted), ofSepiola(to, mounted, 'target'))]
  if ([...from.rados.osdMap.pools.values()].some((pool) => roleOf(from.kind, pool) === 'cephfs'))
    report.leave('file', 'the files of CephFS', isNative(to) ? `${how} DIR` : 'mount both file systems, and copy them with rsync')
  return []
}
