// A directory on which CephFS is mounted, as a side of a migration. Node has no calls for xattrs, so xattrs, settings and the times of
// snapshots are read with getfattr and written with setfattr.
import * as fs from 'node:fs/promises'
import { dirname } from 'node:path'
import { decodeName, isMissingPath, logUnless, nameBytes, processLog, SepiolaError, unless } from '../../base/mod.ts'
import { programOutput } from '../../env/node/program-output.ts'
import { type Mount, SETTINGS, SNAP_DIRECTORY, SUBVOLUME, type Tree } from '../../migrate/clusters/mod.ts'
import { UsageError } from '../common/io.ts'

const PATHS_PER_CALL = 200
/** The types that statfs reports for the kernel's client and for FUSE. */
const CEPH_TYPES: readonly number[] = [0x00c36400, 0x65735546]
const SNAPSHOT_TIME = 'ceph.snap.btime'
const FSID = 'ceph.cluster_fsid'
const DATA_POOL = 'ceph.dir.layout.pool'
const INODE_BITS = 48
/** A mount does not carry subvolume marks. */
const CARRIED_SETTINGS = [...SETTINGS.keys()].filter((name) => name !== SUBVOLUME)
/** These describe the cluster or the machine instead of the file. */
const isLocal = (name: string): boolean => name.startsWith('ceph.') || name === 'security.selinux'

/** Both programs write special bytes in paths and names as a backslash and three octal digits. */
const escaped = (name: string): string => Array.from(nameBytes(name), (byte) => `\\${byte.toString(8).padStart(3, '0')}`).join('')
const unescaped = (text: string): string =>
  decodeName(
    Buffer.from(
      text.replace(/\\[0-7]{3}/g, (code) => String.fromCharCode(Number.parseInt(code.slice(1), 8))),
      'latin1',
    ),
  )

/** Returns the xattrs that the options select, by path. */
async function getfattr(options: readonly string[], paths: readonly string[]): Promise<Map<string, Map<string, Uint8Array>>> {
  const found = new Map<string, Map<string, Uint8Array>>()
  for (let at = 0; at < paths.length; at += PATHS_PER_CALL) {
    const { out, err } = await programOutput('getfattr', [
      '-h',
      '--absolute-names',
      '-e',
      'hex',
      ...options,
      '--',
      ...paths.slice(at, at + PATHS_PER_CALL),
    ])
    const expected = [': No such attribute', ': No such file or directory', ': Operation not supported']
    const failure = err.split('\n').find((line) => line.startsWith('getfattr: ') && !expected.some((end) => line.endsWith(end)))
    if (failure) throw new SepiolaError('EIO', failure)
    let xattrs = new Map<string, Uint8Array>()
    for (const line of out.split('\n').filter(Boolean)) {
      if (line.startsWith('# file: ')) found.set(unescaped(line.slice('# file: '.length)), (xattrs = new Map()))
      else {
        const [name = '', value = '0x'] = line.split('=')
        xattrs.set(unescaped(name), Buffer.from(value.slice(2), 'hex'))
      }
    }
  }
  return found
}

/** Returns the data pool of a directory, which it may inherit from an ancestor in the mount. */
async function dataPoolOf(directory: string): Promise<string | undefined> {
  const paths = [directory]
  for (let path = directory; path !== '/'; ) paths.push((path = dirname(path)))
  const found = await getfattr(['-n', DATA_POOL], paths)
  return paths.flatMap((path) => found.get(path)?.get(DATA_POOL)?.toString() ?? [])[0]
}

/** @param note receives what the mount cannot offer. @throws UsageError unless the directory is in a mount of CephFS. */
export async function openMount(directory: string, note: (text: string) => void): Promise<Mount> {
  const real = await unless(fs.realpath(directory), isMissingPath)
  if (real === undefined || !(await fs.stat(real)).isDirectory()) throw new UsageError(`--mount: '${directory}' is not a directory`)
  const root = real === '/' ? '' : real
  const snapshots = await unless(fs.stat(`${root}/${SNAP_DIRECTORY}`, { bigint: true }), isMissingPath)
  if (!snapshots || !CEPH_TYPES.includes((await fs.statfs(real)).type))
    throw new UsageError(`--mount: '${directory}' is not a mount of CephFS; mount the file system there with the kernel or with ceph-fuse`)
  const hasTools = await Promise.all(['getfattr', 'setfattr'].map((program) => programOutput(program, ['--version']))).then(
    Boolean,
    (error) => logUnless(error, processLog, 'cannot run getfattr and setfattr', 'ENOENT') ?? false,
  )
  const tree: Tree = {
    label: real,
    // ceph-fuse gives the root of every mount the number 1. Its snapshot directory has the real number, below a tag.
    identity: String(BigInt.asUintN(INODE_BITS, snapshots.ino)),
    root,
    fs,
    lacksXattrs: hasTools ? undefined : "Node cannot reach them in a mount; install getfattr and setfattr (the package 'attr')",
    async xattrsOf(entries) {
      // An argument of a program must be valid UTF-8 in Node.
      const reachable = entries.filter(({ path }) => path.isWellFormed())
      if (reachable.length < entries.length) note('the xattrs of files whose paths are not valid UTF-8 cannot be read in a mount')
      const withSettings = reachable.filter(({ path, isDirectory }) => isDirectory && !path.includes(`/${SNAP_DIRECTORY}/`))
      const [all, directories] = [reachable, withSettings].map((some) => some.map(({ path }) => root + path || '/')) as [string[], string[]]
      const [plain, ...settings] = await Promise.all([
        getfattr(['-d', '-m', '-'], all),
        ...CARRIED_SETTINGS.map((name) => getfattr(['-n', name], directories)),
      ])
      return entries.map(({ path }) => {
        const set = settings
          .flatMap((one) => [...(one.get(root + path || '/') ?? [])])
          .filter(([name, value]) => Number(String(value)) !== Number(SETTINGS.get(name)))
        return new Map([...[...(plain?.get(root + path || '/') ?? [])].filter(([name]) => !isLocal(name)), ...set])
      })
    },
    async setXattr(path, name, value) {
      const line = value && `${escaped(name)}=${value.length > 0 ? `0x${Buffer.from(value).toString('hex')}` : '""'}`
      const { ok, err } = await (line
        ? programOutput('setfattr', ['-h', '--restore=-'], `# file: ${escaped(root + path || '/')}\n${line}\n`)
        : programOutput('setfattr', ['-h', '-x', name, '--', root + path || '/']))
      if (!ok) throw new SepiolaError('EIO', err.trim())
    },
    async snapshotsOf(path) {
      const folder = `${root}${path}/${SNAP_DIRECTORY}`
      const names: string[] = []
      // Unlike readdir, opendir keeps the order of the MDS. The name of an ancestor's snapshot begins with an underscore.
      for await (const { name } of await fs.opendir(Buffer.from(nameBytes(folder)), { encoding: 'latin1' }))
        if (!name.startsWith('_')) names.push(decodeName(Buffer.from(name, 'latin1')))
      const times = await getfattr(['-n', SNAPSHOT_TIME], hasTools ? names.map((name) => `${folder}/${name}`) : [])
      return names.map((name) => ({ name, takenMs: 1000 * Number(String(times.get(`${folder}/${name}`)?.get(SNAPSHOT_TIME) ?? 0)) }))
    },
    // The mount's client outlives this process, and writes its changes back by itself.
    flush: async () => {},
  }
  if (!hasTools) return { tree }
  return { tree, fsid: (await getfattr(['-n', FSID], [real])).get(real)?.get(FSID)?.toString(), dataPool: await dataPoolOf(real) }
}
