// The layout of a cluster's directory D:
//   cluster.json        identity, ports and S3 keys (0600); written last, so a directory with it is whole
//   directory.id        the id that marks the folders of this directory as its own (folder-ownership.ts)
//   keyring             client.admin's key (0600)
//   machine.keyring     of a machine that has joined: its own key, with joining.json in its place until then (machines/enrol.ts)
//   others.json         while there are other machines: the monitors' addresses (other-machines.ts)
//   ceph.conf           for Ceph's own programs, with ceph.client.admin.keyring (ceph-files.ts)
//   dashboard.json      the dashboard's address and password (0600)
//   mon.a/ osd.0/ ...   each daemon's data and its own keyring
//   run/                a JSON pid file per running daemon, and how it ended otherwise than in order; whose they are (owner-process.ts); the partition and
//                       the injected faults in force
//   tls/                authority, certificate and key, if the cluster speaks TLS, and those of the S3 endpoint
//   log/                a log file per daemon
//   restoring/          a state on its way in (restore-staging.ts)
//   starting            whoever starts or changes the cluster at this moment (directory-lock.ts)
// A new name must also be listed in contents.ts, or it is never removed.
import { existsSync, readFileSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { hostPort, parseJsonFile, SepiolaError, textOf } from '../base/mod.ts'
import { commandWord, removeFile } from '../env/node/mod.ts'
import { replaceFile, syncFolder, writeFileDurably } from './files.ts'
import { hasOtherMachines, recordedMonHosts } from './other-machines.ts'

/** A user of the S3 gateways, beside the first. */
export interface S3UserRecord {
  readonly uid: string
  readonly accessKeyId: string
  readonly secretAccessKey: string
}
/** What the S3 gateways start with; where they listen is in `rgws`. */
export interface S3Settings {
  readonly region: string
  /** Of the first user. */
  readonly accessKeyId: string
  readonly secretAccessKey: string
  /** Host names below which buckets have theirs, beside localhost. */
  readonly domains?: readonly string[]
  /** Whose certificate the endpoint has: the cluster's own, or a user's; absent: HTTP. */
  readonly tls?: 'own' | 'given'
  /** Whoever does not sign is the first user: everywhere, or for the objects of these buckets. */
  readonly anonymous?: boolean | readonly string[]
  /** These exist whenever a gateway has started. */
  readonly buckets?: readonly string[]
  readonly users?: readonly S3UserRecord[]
}

/** A directory as one machine among several. */
export interface Machine {
  /** Its host in the CRUSH map. */
  readonly name: string
  /** Where its daemons listen, and others call them. */
  readonly host: string
  /** Absent: the cluster was made here. */
  readonly joined?: JoinRecord
}
interface JoinRecord {
  readonly uuid: string
  /** How many OSDs it has ever been given. */
  readonly osdsMade: number
  /** Those of its own, above the cluster's. */
  readonly options: ClusterLayout['options']
  /** A user's; otherwise the monitors sign one. */
  readonly bringsCertificate: boolean
}
export type JoinedLayout = ClusterLayout & { readonly machine: Required<Machine> }
export const hasJoined = (layout: ClusterLayout): layout is JoinedLayout => layout.machine?.joined !== undefined
export const isAmongOthers = (dir: string, layout: ClusterLayout): boolean => hasJoined(layout) || hasOtherMachines(dir)
export const hostOf = ({ machine, mons, osds }: ClusterLayout): string => machine?.host ?? mons[0]?.host ?? osds[0]?.host ?? '127.0.0.1'

/** Its lists of daemons are those of this directory; `monHosts` are the whole cluster's. */
export interface ClusterLayout {
  readonly formatVersion: 1
  readonly fsid: string
  readonly createdAt: string
  readonly monHosts: readonly string[] // "host:port", what librados' { dir } reads
  readonly mons: readonly { readonly id: string; readonly host: string; readonly port: number; readonly grpcPort: number }[]
  readonly osds: readonly {
    readonly id: number
    readonly uuid: string
    readonly host: string
    readonly port: number
    /** Its place in the CRUSH map; absent: this machine's host. */
    readonly location?: Readonly<Record<string, string>>
  }[]
  readonly rgws: readonly { readonly id: string; readonly host: string; readonly port: number }[]
  /** Metadata servers; with any, the cluster has the file system `cephfs`. */
  readonly mdss: readonly { readonly id: string; readonly host: string; readonly port: number }[]
  /** The messenger and gRPC speak TLS alone (src/datadir/tls.ts). */
  readonly tls?: boolean
  /** Absent: its images are still to be made fit for Ceph's clients (startup/upgrade-images.ts). */
  readonly sharesImages?: boolean
  readonly store: 'block' | 'memory'
  readonly size: number
  /** Nobody has asked for so few copies: pools get more as machines join. */
  readonly sizeGrows?: boolean
  readonly machine?: Machine
  readonly s3: S3Settings
  /** Options every daemon starts with (src/base/config/options.ts). */
  readonly options: Readonly<Record<string, string | number | boolean>>
}

export type DaemonKind = 'mon' | 'osd' | 'mds' | 'rgw'
export interface DaemonId {
  readonly name: string // "osd.0"
  readonly kind: DaemonKind
  readonly id: string
}

/** The name of the dashboard's process, in run/ and log/. */
export const DASHBOARD = 'dashboard'

export function parseDaemonId(text: string): DaemonId {
  const m = /^(mon|osd|mds|rgw)\.([A-Za-z0-9_-]{1,64})$/.exec(text)
  if (!m) throw new SepiolaError('EINVAL', `'${text}' names no daemon: expected mon.ID, osd.N, mds.ID or rgw.ID`)
  return { name: text, kind: m[1] as DaemonKind, id: m[2] as string }
}

export function daemonsOf(layout: ClusterLayout): DaemonId[] {
  return [
    ...layout.mons.map((m) => parseDaemonId(`mon.${m.id}`)),
    ...layout.osds.map((o) => parseDaemonId(`osd.${o.id}`)),
    ...layout.mdss.map((m) => parseDaemonId(`mds.${m.id}`)),
    ...layout.rgws.map((r) => parseDaemonId(`rgw.${r.id}`)),
  ]
}

/** The daemons of the directory that others call, by "HOST:PORT": those of other machines may have the same ports. */
export const daemonsByAddress = (layout: ClusterLayout): ReadonlyMap<string, string> =>
  new Map([
    ...layout.mons.map((m) => [hostPort(m), `mon.${m.id}`] as const),
    ...layout.osds.map((o) => [hostPort(o), `osd.${o.id}`] as const),
    ...layout.mdss.map((m) => [hostPort(m), `mds.${m.id}`] as const),
  ])

export const paths = {
  layout: (dir: string) => join(dir, 'cluster.json'),
  keyring: (dir: string) => join(dir, 'keyring'),
  machineKeyring: (dir: string) => join(dir, 'machine.keyring'),
  joining: (dir: string) => join(dir, 'joining.json'),
  dashboard: (dir: string) => join(dir, 'dashboard.json'),
  cephConf: (dir: string) => join(dir, 'ceph.conf'),
  cephKeyring: (dir: string, entity = 'client.admin') => join(dir, `ceph.${entity}.keyring`),
  data: (dir: string, daemon: string) => join(dir, daemon),
  daemonKeyring: (dir: string, daemon: string) => join(dir, daemon, 'keyring'),
  /** The LevelDB folder of a monitor or an OSD; other daemons have none. */
  orderedStore: (dir: string, daemon: string) =>
    /^(mon|osd)\./.test(daemon) ? join(dir, daemon, daemon.startsWith('mon.') ? 'store.db' : 'db') : undefined,
  mkfs: (dir: string, daemon: string) => join(dir, daemon, 'mkfs.json'),
  /** Between two lives of an OSD in memory, for a state: its data, and the request to leave it there. */
  memory: (dir: string, osd: string) => join(dir, osd, 'memory.state'),
  keepMemory: (dir: string, osd: string) => join(dir, 'run', `${osd}.keep-memory`),
  restoring: (dir: string) => join(dir, 'restoring'),
  run: (dir: string) => join(dir, 'run'),
  pid: (dir: string, daemon: string) => join(dir, 'run', `${daemon}.json`),
  /** Held by a daemon's process for as long as it runs. */
  processLock: (dir: string, daemon: string) => join(dir, 'run', `${daemon}.json.lock`),
  /** Held by a program while it has daemons inside its own process. */
  inlineLock: (dir: string) => join(dir, 'run', 'inline.lock'),
  /** Tells other containers, which cannot see the process, that it has been paused. */
  paused: (dir: string, daemon: string) => join(dir, 'run', `${daemon}.paused`),
  /** The status of a process that a signal ended. */
  ended: (dir: string, daemon: string) => join(dir, 'run', `${daemon}.ended`),
  owner: (dir: string) => join(dir, 'run', 'owner.json'),
  partition: (dir: string) => join(dir, 'run', 'partition.json'),
  faults: (dir: string) => join(dir, 'run', 'faults.json'),
  /** How often each S3 fault of a gateway has happened. */
  faultUses: (dir: string, daemon: string) => join(dir, 'run', `${daemon}.fault-uses`),
  log: (dir: string, daemon: string) => join(dir, 'log', `${daemon}.log`),
  tls: (dir: string) => join(dir, 'tls'),
  tlsFile: (dir: string, name: 'ca' | 'ca-key' | 'cert' | 'key') => join(dir, 'tls', `${name}.pem`),
  s3TlsFile: (dir: string, name: 'ca' | 'cert' | 'key') => join(dir, 'tls', `s3-${name}.pem`),
  provisioning: (dir: string) => join(dir, 'provisioning'),
  lock: (dir: string) => join(dir, 'starting'),
}
/** The lock of a directory, or one that is about to be tried. */
export const isLock = (name: string): boolean => /^starting(\.[0-9a-f-]{36})?$/.test(name)

export const hasCluster = (dir: string): boolean => existsSync(paths.layout(dir))

/** Whether the cluster is from before there were metadata servers; one made with none says so. */
export const isBeforeMds = (dir: string): boolean => !('mdss' in (JSON.parse(textOf(readFileSync(paths.layout(dir)))) as object))

/** @throws SepiolaError ENOENT without a cluster, EIO when its file cannot be understood. */
export function readLayout(dir: string): ClusterLayout {
  let text: string
  try {
    text = textOf(readFileSync(paths.layout(dir)))
  } catch (cause) {
    if ((cause as NodeJS.ErrnoException).code === 'ENOENT') {
      throw new SepiolaError(
        'ENOENT',
        `no cluster in ${dir}: start one with 'sepiola up --dir ${commandWord(dir)}', or name another with --dir`,
        {
          cause,
        },
      )
    }
    throw new SepiolaError('EIO', `cannot read ${paths.layout(dir)}: ${(cause as Error).message}`, { cause })
  }
  try {
    // Clusters made before there were metadata servers have none.
    const layout = { mdss: [], ...(parseJsonFile(text, 'it') as Partial<ClusterLayout>) } as ClusterLayout
    if (layout.formatVersion !== 1) throw new Error(`format version ${String(layout.formatVersion)}, this program knows 1`)
    for (const list of ['monHosts', 'mons', 'osds', 'mdss', 'rgws'] as const) {
      if (!Array.isArray(layout[list])) throw new Error(`'${list}' is missing`)
    }
    if (typeof layout.fsid !== 'string' || typeof layout.s3?.accessKeyId !== 'string') throw new Error('identity is missing')
    return { ...layout, monHosts: [...new Set([...layout.monHosts, ...recordedMonHosts(dir)])] }
  } catch (cause) {
    throw new SepiolaError('EIO', `${paths.layout(dir)} is damaged: ${(cause as Error).message}`, { cause })
  }
}

/** The layout as it is at each call, for other programs add daemons too; as it last was, where it cannot be read any more. */
export function followLayout(dir: string, first: ClusterLayout): () => ClusterLayout {
  let layout = first
  let seen = ''
  return () => {
    try {
      const { ino, mtimeMs, size } = statSync(paths.layout(dir))
      const stamp = `${ino} ${mtimeMs} ${size}`
      if (stamp !== seen) layout = readLayout(dir)
      seen = stamp
    } catch {
      // The directory has been moved or removed; its daemons are still to be stopped.
    }
    return layout
  }
}

const layoutText = (layout: ClusterLayout): string => `${JSON.stringify(layout, null, 2)}\n`
export const writeLayout = (dir: string, layout: ClusterLayout): void => writeFileDurably(paths.layout(dir), layoutText(layout))

/** From now on the directory has a cluster, and not a creation that may be cleared away. */
export function finishCreation(dir: string, layout: ClusterLayout, durably: boolean): void {
  replaceFile(paths.layout(dir), layoutText(layout), durably)
  if (durably) syncFolder(dir)
  removeFile(paths.provisioning(dir))
  if (durably) syncFolder(dir)
}
