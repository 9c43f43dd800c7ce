// `sepiola --help` and `sepiola help COMMAND`: the general text, and help on one command from its tool's usage.
import { cephTool } from './ceph/tool.ts'
import { clusterTool } from './cluster/usage.ts'
import type { OwnCommand, ToolName } from './common/names.ts'
import { findCommand, type Tool, toolHelp } from './common/tool.ts'
import { upHelp } from './lifecycle/up.ts'

export const helpText = `usage: sepiola [--dir DIR | --mon HOST:PORT,... --keyring FILE [--tls-ca FILE]] [--name client.admin] [--format plain|json] COMMAND
       'sepiola help COMMAND' tells what a command takes, 'sepiola help osd pool' lists what begins so

Start and break a cluster
  up                 start a cluster, or restart the one in DIR, and wait for HEALTH_OK
  down               stop it
  join, leave        make this machine part of a cluster that runs elsewhere; take it out for good
  machine            ls, token create|ls|rm, drain, rm: the machines of a cluster, and tokens that let more in
  dashboard          the address and password of the page that shows it live
  cluster            ls, add-osd, add-mon, add-mds, add-rgw, rotate-key, kill, start, pause, resume, partition, heal, inject: its daemons, and faults on purpose;
                     snapshot, restore: the whole cluster in a file
  thrash             break the cluster for N minutes under a load whose every answer is checked
  test -- COMMAND    run a test suite of any language beside a cluster of its own

Look and administer (as ceph)
  status, health, -w, quorum_status, df, versions, node ls, progress, report
  osd                tree, df, perf, ls, dump, map, out, in, reweight-by-utilization, pool ..., crush ..., getcrushmap, setcrushmap
  pg                 dump, ls, stat, repeer; PGID query: what its primary knows
  config, auth, mon, log

Use it
  rados              put, get, ls, rm, stat, append, xattrs, omap, bench (as rados)
  rbd                block images: create, snap, clone, export, import, du, bench, ... (as rbd); serve: over NBD
  fs                 ls, put, get, cat, mkdir, rm, mv, stat, du, tree, serve --sftp: files (as cephfs-shell); file systems (as ceph)
  tell mon.X|osd.N|mds.ID
                     a command to a daemon itself (as ceph tell)
  user, bucket, object, gc, ...
                     users, buckets and objects of the S3 gateway (as radosgw-admin, whose name may stand before them)
  locate             the way from an S3, image, file or object name to its bytes and copies, step by step

Offline
  lab                simulated clusters in the browser, step by step, with lessons
  crushtool          compile, decompile and test CRUSH maps
  objectstore        fsck, list and export an OSD's store

  completion         a script with which the shell completes commands and options: source <(sepiola completion)

The cluster is found in --dir, else $SEPIOLA_DIR, else ./sepiola-data; or by --mon, or --conf FILE with 'mon host' and 'keyring'.
Before a command also as ceph: --id NAME, --connect-timeout SECONDS, -i FILE, -o FILE, -s, -w, -W CHANNEL, --watch-debug, --verbose.

Exit code: 0 done, 2 a wrong command line. What failed ends as Ceph's program does: with the errno (2 ENOENT, 16 EBUSY, 22 EINVAL) as
ceph, rbd and radosgw-admin, with 1 as rados; Sepiola's own commands end with 1.
`

const tools: Readonly<Record<ToolName, () => Promise<Tool>>> = {
  cluster: async () => clusterTool,
  fs: async () => (await import('./fs/usage.ts')).fsTool,
  rados: async () => (await import('./rados/usage.ts')).radosTool,
  rbd: async () => (await import('./rbd/help.ts')).rbdTool,
  'radosgw-admin': async () => (await import('./rgw/usage.ts')).radosgwAdminTool,
}
const own: Readonly<Record<OwnCommand, () => Promise<string>>> = {
  up: async () => upHelp,
  completion: async () => (await import('./completion/run.ts')).completionHelp,
  down: async () => 'sepiola down [--dir D]: stops all daemons of D cleanly',
  join: async () => (await import('./lifecycle/join.ts')).joinHelp,
  leave: async () => (await import('./lifecycle/join.ts')).leaveHelp,
  dashboard: async () => (await import('./lifecycle/dashboard.ts')).dashboardHelp,
  tell: async () =>
    Object.values((await import('./ceph/tell/usage.ts')).tellTools)
      .filter(({ name }) => name.startsWith('tell'))
      .map((tool) => toolHelp(tool, []))
      .join('\n'),
  lab: async () => (await import('./lab.ts')).labUsage,
  test: async () => (await import('./lifecycle/test.ts')).testHelp,
  thrash: async () => (await import('./thrash.ts')).thrashUsage,
  locate: async () => (await import('../locate/target.ts')).locateUsage,
  objectstore: async () => (await import('./objectstore.ts')).objectstoreUsage,
  crushtool: async () => (await import('./crushtool.ts')).crushtoolUsage,
}

/** Help for the words after `help` (or before --help); the general text for none. */
export async function helpFor(typed: readonly string[]): Promise<string> {
  const words = typed.filter((word) => !word.startsWith('-'))
  const [verb, ...rest] = words
  if (verb === undefined) return helpText
  const tool = Object.hasOwn(tools, verb) ? await tools[verb as ToolName]() : undefined
  // `help fs volume` is about the monitors' commands.
  const ofMonitors = rest.length > 0 && Object.keys(cephTool.usages).some((name) => `${name} `.startsWith(`${words.join(' ')} `))
  if (tool && !(ofMonitors && !findCommand(tool, rest))) return toolHelp(tool, rest)
  const { rgwTool, rgwWords } = await import('./rgw/usage.ts')
  if (rgwWords.has(verb)) return toolHelp(rgwTool, words)
  const { tellTools } = await import('./ceph/tell/usage.ts')
  const daemon = verb === 'tell' || verb === 'daemon' ? /^(osd|mon|mds)(\.|$)/.exec(rest[0] ?? '')?.[1] : undefined
  if (daemon) return toolHelp(tellTools[daemon as 'osd'], rest.slice(1))
  if (verb === 'pg' && rest.length === 0) return `${toolHelp(cephTool, words)}\n${toolHelp(tellTools.pg, [])}`
  if (verb === 'pg' && /^(PGID|\d+\.[0-9a-f]+)$/.test(rest[0] ?? '')) return toolHelp(tellTools.pg, rest.slice(1))
  const usage = Object.hasOwn(own, verb) ? own[verb as OwnCommand] : undefined
  return usage && !ofMonitors ? `${await usage()}\n` : toolHelp(cephTool, words)
}
