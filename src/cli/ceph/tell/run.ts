// `sepiola tell`: sends a command directly to one daemon, like `ceph tell`. This file handles MDSs; daemons.ts handles OSDs and monitors.
import { errorCodeOf, fromUtf8, SepiolaError } from '../../../base/mod.ts'
import type { TellResult } from '../../../librados/mod.ts'
import { errnoOf } from '../../common/exit-code.ts'
import type { Globals } from '../../common/globals.ts'
import { type CliIo, type Connect, UsageError } from '../../common/io.ts'
import { findCommand } from '../../common/tool.ts'
import { cephCommands } from '../commands.ts'
import { runMonCommand } from '../mon-command.ts'
import { daemonCommandOf, tellTools } from './usage.ts'

const tellUsage = "sepiola tell mon.X|osd.N|mds.ID COMMAND ...; 'sepiola help tell osd.N' lists an OSD's commands"

export async function tellMdsDaemon(who: string, words: readonly string[], io: CliIo, connect: Connect): Promise<number> {
  const command = daemonCommandOf('mds', words) as Record<string, string>
  const { currentFsMap, tellMds } = await import('../../../cephfs/mod.ts')
  if (who === '*') {
    const rados = await connect()
    const { tellAll } = await import('./daemons.ts')
    const { daemons } = await currentFsMap(rados)
    const ask = async (name: string): Promise<TellResult> => {
      const { code, text, data } = await tellMds(rados, name, command, io.signal)
      if (code < 0) throw new SepiolaError(errorCodeOf(code), text)
      return { text, json: data.byteLength > 0 ? (JSON.parse(fromUtf8(data)) as unknown) : undefined }
    }
    return tellAll(
      daemons.map(({ name }) => ({ name: `mds.${name}`, send: () => ask(name) })),
      io,
    )
  }
  const { code, text, data } = await tellMds(await connect(), who, command, io.signal)
  if (data.byteLength > 0) {
    const value: unknown = JSON.parse(fromUtf8(data))
    io.out(`${JSON.stringify(value, undefined, io.format === 'json' ? 0 : 2)}\n`)
  }
  if (text !== '') io.err(code < 0 ? `Error ${errorCodeOf(code)}: ${text}` : text)
  return code < 0 ? errnoOf(errorCodeOf(code)) : 0
}

export async function runTell(argv: readonly string[], globals: Globals, io: CliIo, connect: Connect): Promise<number> {
  // The words are not parsed, because the arguments of `injectargs` look like flags.
  const [who = '', ...words] = argv.filter((word) => word !== '--')
  if (who === '' || words.length === 0) throw new UsageError(`tell: missing argument; usage: ${tellUsage}`)
  if (who.startsWith('osd.')) return (await import('./daemons.ts')).runTellOsd(who.slice(4), words, io, connect)
  if (who.startsWith('mon.')) {
    const { monitorNames, runTellMon } = await import('./daemons.ts')
    const id = who.slice(4)
    if (findCommand(tellTools.mon, words) || !findCommand(cephCommands, words)) return runTellMon(id, words, io, connect)
    // Any monitor can answer an ordinary monitor command, such as `tell mon.a health`.
    const names = id === '*' ? [] : await monitorNames(await connect(), io)
    if (id !== '*' && !names.includes(id)) throw (await import('../../../librados/mod.ts')).noMonitor(id, names)
    return runMonCommand(words, globals, io, connect)
  }
  if (!who.startsWith('mds.')) throw new UsageError(`tell: invalid target '${who}': expected mon.X, osd.N or mds.ID`)
  return tellMdsDaemon(who.slice(4), words, io, connect)
}

/** `sepiola ping mon.a`. A monitor replies even when it is not in a quorum. */
export async function runPing(argv: readonly string[], _globals: Globals, io: CliIo, connect: Connect): Promise<number> {
  const [who = '', ...more] = argv
  if (!who.startsWith('mon.') || more.length > 0)
    throw new UsageError("ping expects one monitor name: 'sepiola ping mon.a', or mon.* for all monitors")
  return (await import('./daemons.ts')).runTellMon(who.slice(4), ['mon_status'], io, connect)
}
