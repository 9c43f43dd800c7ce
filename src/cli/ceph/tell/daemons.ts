// `sepiola tell osd.N|mon.X COMMAND`, `sepiola config show DAEMON` and `sepiola pg PGID COMMAND`. These commands are sent directly to a
// daemon.
import { ask } from '../../../base/commands/ask.ts'
import { SepiolaError } from '../../../base/mod.ts'
import type { Rados, TellResult } from '../../../librados/mod.ts'
import { isDaemonName, runningConfig } from '../../../mgr/mod.ts'
import { errnoOf } from '../../common/exit-code.ts'
import type { CliIo, Connect } from '../../common/io.ts'
import { UsageError } from '../../common/io.ts'
import { daemonCommandOf, isForce } from './usage.ts'

async function tell(io: CliIo, connect: Connect, send: (rados: Rados) => Promise<TellResult>): Promise<number> {
  const { text, json } = await send(await connect())
  if (json !== undefined) io.out(`${JSON.stringify(json, undefined, io.format === 'json' ? 0 : 4)}\n`)
  if (text !== '') io.err(text)
  return 0
}

export interface TellTarget {
  /** The daemon's name, such as "osd.3". */
  readonly name: string
  send(): Promise<TellResult>
}
/** Sends a command to each daemon and prints each reply after the daemon's name. A failure of one daemon does not stop the others. */
export async function tellAll(daemons: readonly TellTarget[], io: CliIo): Promise<number> {
  let failed = 0
  for (const { name, send } of daemons) {
    try {
      const { text, json } = await send()
      io.out(`${name}: ${json === undefined ? text : JSON.stringify(json, undefined, io.format === 'json' ? 0 : 4)}\n`)
      if (json !== undefined && text !== '') io.err(`${name}: ${text}`)
    } catch (error) {
      if (!(error instanceof SepiolaError)) throw error
      io.err(`${name}: ${error.message}`)
      failed = errnoOf(error.code)
    }
  }
  return failed
}

export async function runTellOsd(id: string, words: readonly string[], io: CliIo, connect: Connect): Promise<number> {
  if (id !== '*' && !/^\d{1,7}$/.test(id))
    throw new UsageError(`tell: invalid OSD name 'osd.${id}': expected a name such as osd.0, or osd.* for all OSDs`)
  const command = daemonCommandOf('osd', words)
  const send = (rados: Rados, osd: number): Promise<TellResult> => rados.tellOsd(osd, command, { signal: io.signal })
  if (id !== '*') return tell(io, connect, (rados) => send(rados, Number(id)))
  const rados = await connect()
  const up = rados.osdMap.osds.filter((osd) => osd.up)
  return tellAll(
    up.map((osd) => ({ name: `osd.${osd.id}`, send: () => send(rados, osd.id) })),
    io,
  )
}

export async function runTellMon(id: string, words: readonly string[], io: CliIo, connect: Connect): Promise<number> {
  const command = daemonCommandOf('mon', words)
  const send = (rados: Rados, mon: string): Promise<TellResult> => rados.tellMon(mon, command, { signal: io.signal })
  const rados = await connect({ needsQuorum: false })
  if (id !== '*') return tell(io, connect, () => send(rados, id))
  const names = await rados.monitorNames({ signal: io.signal })
  return tellAll(
    names.map((name) => ({ name: `mon.${name}`, send: () => send(rados, name) })),
    io,
  )
}
export async function monitorNames(rados: Rados, io: CliIo): Promise<string[]> {
  const { mons } = await ask(rados, { prefix: 'mon dump' }, { signal: io.signal })
  return mons.map(({ name }) => name)
}

/**
 * `sepiola config show osd.0 [OPTION]`: prints a daemon's running configuration and the source of each value. Only `show-with-defaults`
 * includes defaults.
 */
export async function runConfigShow([verb = '', who = '', option]: readonly string[], io: CliIo, connect: Connect): Promise<number> {
  if (!isDaemonName(who))
    throw new UsageError(
      `config ${verb}: expected a daemon name such as osd.0 or mon.a, but got '${who}'; usage: sepiola config ${verb} DAEMON [OPTION]`,
    )
  const query = { who, option, withDefaults: verb === 'show-with-defaults', isForCeph: false, isJson: io.format === 'json' }
  const output = await runningConfig(await connect(), { ...query, signal: io.signal })
  if (output === undefined) throw new SepiolaError('ENOENT', `unknown option '${option}'; 'sepiola config ls' lists the options`)
  io.out(output)
  return 0
}

export function runPg([pgid = '', ...words]: readonly string[], io: CliIo, connect: Connect): Promise<number> {
  const command = daemonCommandOf('pg', words)
  return tell(io, connect, (rados) => rados.tellPg(pgid, command, { signal: io.signal }))
}

/** `sepiola pg force-recovery PGID...` and related commands. Each request goes to the primary of its PG. */
export async function runForce([prefix = '', ...pgids]: readonly string[], io: CliIo, connect: Connect): Promise<number> {
  if (!isForce(prefix) || pgids.length === 0) throw new UsageError(`usage: sepiola pg ${prefix} PGID...`)
  for (const pgid of pgids) await tell(io, connect, (rados) => rados.tellPg(pgid, { prefix }, { signal: io.signal }))
  return 0
}
