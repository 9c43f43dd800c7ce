// `sepiola --help` and `sepiola help COMMAND`: the general help, and the search for the command whose help is requested.

import { commandHelp, layOut, toolHelp } from './common/command-help.ts'
import type { HelpTable } from './common/declaration.ts'
import { findCommand, namesOf } from './common/tool.ts'
import { TOP_LEVEL, type TopLevelCommand, topLevelNamed } from './top-level.ts'

/** It loads the monitors' code, which the help of Sepiola's own commands does not need. */
const loadCephTool = async () => (await import('./ceph/tool.ts')).cephTool

const INTRODUCTION = `usage: sepiola [--dir DIR | --mon HOST:PORT,... --keyring FILE [--tls-ca FILE]] [--name client.admin] [--format plain|json] COMMAND

Run 'sepiola help COMMAND' for details of a command. A prefix, as in 'sepiola help osd pool', lists all commands that begin with it.`

/** The most common monitor commands. */
const FOR_MACHINES: HelpTable['rows'] = [
  ['disk ls', "list the OSDs' disks with their machines, capacity and use"],
  ['machine', 'manage machines and join tokens: ls, drain, rm, token create|ls|rm'],
  ['upgrade', 'show the release of every daemon, and finish an upgrade: status, finalize'],
]
const LIKE_CEPH: HelpTable['rows'] = [
  ['status, health, -w, quorum_status, df, versions, node ls, progress, report', 'show the state of the cluster'],
  ['osd', 'manage OSDs, pools and the CRUSH map: tree, df, perf, ls, dump, map, out, in, pool ..., crush ...'],
  ['pg', 'inspect and repair placement groups: dump, ls, stat, repeer, PGID query'],
  ['config, auth, mon, log', 'manage configuration, keys, monitors and the cluster log'],
  ['tell mon.X|osd.N|mds.ID', 'send a command directly to a daemon'],
]

const GLOBAL_OPTIONS = `Global options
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
2 (ENOENT), 16 (EBUSY) or 22 (EINVAL). If a rados command or one of Sepiola's own commands fails, the exit code is 1.`

const rowsOf = (wanted: TopLevelCommand['section']): HelpTable['rows'] =>
  TOP_LEVEL.filter(({ section }) => section === wanted).map(({ name, label = name, overview }) => [label, overview])

export function generalHelp(): string {
  const sections = [
    { title: 'Run a cluster', rows: [...rowsOf('run'), ...FOR_MACHINES] },
    { title: 'Monitor and administer (like ceph)', rows: LIKE_CEPH },
    { title: 'Store data', rows: rowsOf('store') },
    { title: 'Tools that need no running cluster', rows: rowsOf('offline') },
  ]
  return `${layOut([INTRODUCTION, ...sections, GLOBAL_OPTIONS], 17)}\n`
}

/** Returns the help for commands that go directly to a daemon, if the words name such commands. */
async function daemonHelp([verb, target = '', ...rest]: readonly string[]): Promise<string | undefined> {
  const { tellTools } = await import('./ceph/tell/usage.ts')
  const { osd, mon, mds, pg } = tellTools
  const kind = verb === 'tell' || verb === 'daemon' ? /^(osd|mon|mds)(\.|$)/.exec(target)?.[1] : undefined
  if (kind) return toolHelp(tellTools[kind as 'osd'], rest)
  if (verb === 'tell') return [osd, mon, mds].map((tool) => toolHelp(tool, [])).join('\n')
  if (verb === 'pg' && target === '') return `${toolHelp(await loadCephTool(), [verb])}\n${toolHelp(pg, [])}`
  return verb === 'pg' && /^(PGID|\d+\.[0-9a-f]+)$/.test(target) ? toolHelp(pg, rest) : undefined
}

/** Returns the help for the words after `help` or before --help. Returns the general help if there are no words. */
export async function helpFor(typed: readonly string[]): Promise<string> {
  const words = typed.filter((word) => !word.startsWith('-'))
  const [verb, ...rest] = words
  if (verb === undefined) return generalHelp()
  const own = await topLevelNamed(verb)?.load()
  if (own && !('commands' in own)) return commandHelp(own)
  if (own) {
    if (rest.length === 0 || findCommand(own, rest)) return toolHelp(own, rest)
    if (verb === 'rgw') return toolHelp((await import('./rgw/tool.ts')).rgwTool, rest)
    // `help fs volume` refers to monitor commands.
    const cephTool = await loadCephTool()
    if (namesOf(cephTool).some((name) => `${name} `.startsWith(`${words.join(' ')} `))) return toolHelp(cephTool, words)
    return toolHelp(own, own.isSmall ? [] : rest)
  }
  const { rgwTool, rgwWords } = await import('./rgw/tool.ts')
  if (rgwWords.has(verb)) return toolHelp(rgwTool, words)
  return (await daemonHelp(words)) ?? toolHelp(await loadCephTool(), words)
}
