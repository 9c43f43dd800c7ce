// `sepiola --help` and `sepiola help COMMAND`: the general help text, and the help for each command.
import { cephTool } from './ceph/tool.ts'
import { commandHelp } from './common/command-help.ts'
import type { OwnCommand, ToolName } from './common/names.ts'
import { findCommand, type Tool, toolHelp } from './common/tool.ts'

export const helpText = `usage: sepiola [--dir DIR | --mon HOST:PORT,... --keyring FILE [--tls-ca FILE]] [--name client.admin] [--format plain|json] COMMAND

Run 'sepiola help COMMAND' for details of a command. A prefix, as in 'sepiola help osd pool', lists all commands that begin with it.

Run a cluster
  up                 create or restart a cluster, and wait for HEALTH_OK
  server DIR         run a durable S3 server in one process, with MinIO's flags and variables
  down               stop the cluster's daemons
  service            start the cluster at boot, with systemd or launchd: install, print, uninstall
  join, leave        add this machine to an existing cluster, or remove it permanently
  disk ls            list the OSDs' disks with their machines, capacity and use
  machine            manage machines and join tokens: ls, drain, rm, token create|ls|rm
  upgrade            show the release of every daemon, and finish an upgrade: status, finalize
  dashboard          print the URL and password of the web dashboard
  doctor             check this machine and the cluster for the usual causes of trouble
  cluster            manage daemons: ls, start, open, add-osd, replace-osd, add-mon, add-mds, add-rgw, rebuild, rotate-key
                     recover from the loss of machines: recover-monitor, fetch-admin-key
                     inject faults: kill, pause, resume, partition, heal, inject
                     save and reset the state of a one-machine cluster: snapshot, restore
  backup             back up the running cluster to a folder or S3: create, list, verify, restore, prune, status, schedule
  thrash             inject random faults under load and verify every result
  test -- COMMAND    run a test suite in any language against a temporary cluster

Monitor and administer (like ceph)
  status, health, -w, quorum_status, df, versions, node ls, progress, report
                     show the state of the cluster
  osd                manage OSDs, pools and the CRUSH map: tree, df, perf, ls, dump, map, out, in, pool ..., crush ...
  pg                 inspect and repair placement groups: dump, ls, stat, repeer, PGID query
  config, auth, mon, log
                     manage configuration, keys, monitors and the cluster log
  tell mon.X|osd.N|mds.ID
                     send a command directly to a daemon

Store data
  rados              objects (like rados): put, get, ls, rm, stat, append, xattrs, omap, bench
  rbd                block images (like rbd): create, snap, clone, export, import, du, bench; serve exports them over NBD
  fs                 files (like cephfs-shell): ls, put, get, cat, mkdir, rm, mv, stat, du, tree; serve --sftp exports them over SFTP
  user, bucket, object, gc, ...
                     S3 users, buckets and objects (like radosgw-admin; 'sepiola help radosgw-admin' lists all commands)
  rgw serve          run an S3 gateway in the foreground, also on Ceph
  migrate FROM TO    move a cluster to Ceph and back, or buckets from or to MinIO, radosgw or any S3 server
  locate             trace an S3 object, image, file or RADOS object to the OSDs that store it
  damage ls|scan     list the S3 objects, files and images that cannot be read

Tools that need no running cluster
  lab                explore simulated clusters in the browser, with lessons
  crushtool          compile, decompile and test CRUSH maps
  objectstore        check, repair, list, export or expand the store of a stopped OSD
  salvage DIR OUT    write the buckets of a stopped or damaged server as plain files
  completion         print a shell completion script: source <(sepiola completion)

Global options
  --dir DIR          the cluster's data directory (default: $SEPIOLA_DIR, or ./sepiola-data)
  --conf FILE        connect to the Ceph or Sepiola cluster in a ceph.conf
  --mon HOST:PORT,...
                     connect to these monitors instead of using a data directory
  --keyring FILE     the keyring that contains the client's key
  --tls-ca FILE      the CA certificate of a cluster that uses TLS
  --name NAME        the client name (default: client.admin)
  --protocol ceph|sepiola
                     the wire protocol (default: that of the monitors in --conf, and otherwise sepiola)
  --format FORMAT    the output format: plain, json or json-pretty
  --connect-timeout SECONDS
                     the timeout for connecting to a monitor

Options that must come before the command (as in ceph)
  --id NAME          the same as --name client.NAME; rados, rbd, rgw and locate accept it anywhere
  -i FILE, -o FILE   read a monitor command's input from a file, or write its output to a file
  -s                 show the cluster status
  -w, -W CHANNEL     follow the cluster log, or one channel of it; --watch-debug includes debug messages
  --verbose          print each command that is sent to the monitors

The exit code is 0 on success and 2 for a usage error. If a ceph, rbd or radosgw-admin command fails, the exit code is the errno, such as
2 (ENOENT), 16 (EBUSY) or 22 (EINVAL). If a rados command or one of Sepiola's own commands fails, the exit code is 1.
`

const tools: Readonly<Record<ToolName, () => Promise<Tool>>> = {
  backup: async () => (await import('./backup/tool.ts')).backupTool,
  cluster: async () => (await import('./cluster/tool.ts')).clusterTool,
  fs: async () => (await import('./fs/tool.ts')).fsTool,
  rados: async () => (await import('./rados/tool.ts')).radosTool,
  rbd: async () => (await import('./rbd/tool.ts')).rbdTool,
  'radosgw-admin': async () => (await import('./rgw/tool.ts')).radosgwAdminTool,
}
const own: Readonly<Record<OwnCommand, () => Promise<string>>> = {
  up: async () => commandHelp((await import('./lifecycle/up.ts')).up),
  server: async () => commandHelp((await import('./server/arguments.ts')).SERVER_SYNTAX),
  service: async () => (await import('./service/help.ts')).serviceHelp,
  completion: async () => (await import('./completion/usage.ts')).completionHelp,
  down: async () => commandHelp((await import('./lifecycle/up.ts')).down),
  join: async () => commandHelp((await import('./lifecycle/join.ts')).join),
  leave: async () => commandHelp((await import('./lifecycle/join.ts')).leaveCommand),
  dashboard: async () => commandHelp((await import('./lifecycle/dashboard.ts')).dashboard),
  doctor: async () => (await import('./doctor/help.ts')).doctorHelp,
  tell: async () =>
    Object.values((await import('./ceph/tell/usage.ts')).tellTools)
      .filter(({ name }) => name.startsWith('tell'))
      .map((tool) => toolHelp(tool, []))
      .join('\n'),
  lab: async () => commandHelp((await import('./lab.ts')).lab),
  test: async () => commandHelp((await import('./lifecycle/test.ts')).test),
  thrash: async () => (await import('./thrash.ts')).thrashHelp,
  locate: async () => (await import('./locate.ts')).locateHelp,
  damage: async () => (await import('./damage.ts')).damageHelp,
  migrate: async () => commandHelp((await import('./migrate/run.ts')).migrateCommand),
  rgw: async () => (await import('./rgw/serve-help.ts')).rgwHelp,
  salvage: async () => (await import('./salvage/help.ts')).salvageHelp,
  objectstore: async () => (await import('./objectstore.ts')).objectstoreHelp,
  crushtool: async () => (await import('./crushtool.ts')).crushtoolHelp,
}

/** Returns the help for the words after `help` or before --help. Returns the general help if there are no words. */
export async function helpFor(typed: readonly string[]): Promise<string> {
  const words = typed.filter((word) => !word.startsWith('-'))
  const [verb, ...rest] = words
  if (verb === undefined) return helpText
  const tool = Object.hasOwn(tools, verb) ? await tools[verb as ToolName]() : undefined
  // `help fs volume` refers to monitor commands.
  const ofMonitors = rest.length > 0 && Object.keys(cephTool.usages).some((name) => `${name} `.startsWith(`${words.join(' ')} `))
  if (tool && !(ofMonitors && !findCommand(tool, rest))) return toolHelp(tool, rest)
  const { rgwTool, rgwWords } = await import('./rgw/tool.ts')
  if (verb === 'rgw' && rest.length > 0 && rest[0] !== 'serve') return toolHelp(rgwTool, rest)
  if (rgwWords.has(verb)) return toolHelp(rgwTool, words)
  const { tellTools } = await import('./ceph/tell/usage.ts')
  const daemon = verb === 'tell' || verb === 'daemon' ? /^(osd|mon|mds)(\.|$)/.exec(rest[0] ?? '')?.[1] : undefined
  if (daemon) return toolHelp(tellTools[daemon as 'osd'], rest.slice(1))
  if (verb === 'pg' && rest.length === 0) return `${toolHelp(cephTool, words)}\n${toolHelp(tellTools.pg, [])}`
  if (verb === 'pg' && /^(PGID|\d+\.[0-9a-f]+)$/.test(rest[0] ?? '')) return toolHelp(tellTools.pg, rest.slice(1))
  const usage = Object.hasOwn(own, verb) ? own[verb as OwnCommand] : undefined
  return usage && !ofMonitors ? `${(await usage()).trimEnd()}\n` : toolHelp(cephTool, words)
}
