// Missing daemons, which could not start with their cluster: the reason, the place of their data, and advice.
import { existsSync } from 'node:fs'
import { type ErrorCode, INJECTED, SepiolaError } from '../../src/base/mod.ts'
import { parseDaemonId, paths } from '../../src/datadir/layout.ts'
import { commandWord } from '../../src/env/node/mod.ts'
import { REMOVED } from '../provision/monitors.ts'

export interface MissingDaemon {
  readonly name: string
  readonly reason: string
  /** Something is wrong with what the daemon keeps, not with what it runs on. */
  readonly isDamaged: boolean
}

/** Nothing is wrong with the data of a daemon that fails with these. */
const HOST_ERROR_CODES: readonly ErrorCode[] = ['EACCES', 'EPERM', 'EBUSY', 'EEXIST', 'ENOSPC', 'EDQUOT', 'EROFS', 'ENOMEM']

const dataNamed = (dir: string, name: string, reason: string): boolean => reason.includes(paths.data(dir, name))

/** @param error as a Runner's `start` rejects with it. */
export function missingFor(dir: string, name: string, error: Error): MissingDaemon {
  const reason = error.message.startsWith(`${name}: `) ? error.message.slice(name.length + 2) : error.message
  const { code, daemonCode = code } = error as { code?: ErrorCode; daemonCode?: ErrorCode } // that of a daemon in a process of its own
  const isOfMachine = (daemonCode && HOST_ERROR_CODES.includes(daemonCode)) || reason.includes(INJECTED)
  return { name, reason, isDamaged: !isOfMachine && dataNamed(dir, name, reason) }
}

/** How the cluster's own program calls its daemons: by the command line, or by the methods of Cluster where they are inside it. */
export interface AdviceContext {
  readonly dir: string
  readonly isInline: boolean
}

/**
 * "osd.1 could not start: ...", and a line for each thing that can be done.
 * @param serves what data the cluster serves without it. It may have the only copy of the rest.
 */
export function describeMissing(
  { dir, isInline }: AdviceContext,
  { name, reason, isDamaged }: MissingDaemon,
  serves: 'all' | 'some' | 'none',
): string {
  const { kind, id } = parseDaemonId(name)
  const data = paths.data(dir, name)
  const command = (words: string): string => `'sepiola ${words} --dir ${commandWord(dir)}'`
  const start = serves === 'none' ? command('up') : isInline ? `cluster.start('${name}')` : command(`cluster start ${name}`)
  const where = dataNamed(dir, name, reason) ? '' : ` (its folder is ${data})`
  const lines = [`${name} ${/^(ended|was) /.test(reason) ? '' : 'could not start: '}${reason}${where}`]
  if (kind === 'mon' && reason.includes(REMOVED)) return lines.join('')
  const isThere = existsSync(data)
  if (!isDamaged || (kind !== 'mon' && kind !== 'osd')) lines.push(`once that is put right, ${start} starts it`)
  else if (!isThere) lines.push(`bring the folder back, then ${start} starts it`)
  else if (reason.includes('objectstore fsck')) lines.push(`then ${start} starts it`)
  else lines.push(`to repair it: 'sepiola objectstore fsck --repair ${commandWord(data)}', then ${start}`)
  if (isDamaged && kind === 'osd' && serves === 'all') {
    const add = isInline ? 'cluster.addOsd()' : command('cluster add-osd')
    lines.push(`to replace it, where that does not help: ${command(`osd purge ${id} --yes-i-really-mean-it`)}, then ${add}`)
  }
  if (isDamaged && kind === 'mon' && serves !== 'none') {
    const rebuild = isInline ? `cluster.rebuildMonitor('${name}')` : command(`cluster rebuild ${name}`)
    lines.push(`where that does not help, ${rebuild} makes it anew from what the others know`)
  }
  return lines.join('\n  ')
}

/** The error of a daemon that was started by itself, with what can be done. @param faults a line for each that it has on purpose. */
export function withAdvice(ways: AdviceContext, name: string, error: Error, faults: readonly string[]): Error {
  const { code } = error as { code?: ErrorCode }
  if (code !== 'EIO' && code !== 'ETIMEDOUT') return error
  const [, ...advice] = describeMissing(ways, missingFor(ways.dir, name, error), 'some').split('\n')
  return new SepiolaError(code, [error.message, ...faults.map((line) => `  ${line}`), ...advice].join('\n'), { cause: error })
}

/** The error of a daemon that has been added and could not start. Adding it again would add another daemon. */
export function addedButStopped(ways: AdviceContext, name: string, error: Error): Error {
  if (!(error instanceof SepiolaError)) return error
  const { kind, id } = parseDaemonId(name)
  const command = (words: string): string => `'sepiola ${words} --dir ${commandWord(ways.dir)}'`
  const start = ways.isInline ? `cluster.start('${name}')` : command(`cluster start ${name}`)
  const remove = kind === 'osd' ? `, or remove it with ${command(`osd purge ${id} --yes-i-really-mean-it`)}` : ''
  const advice = `${name} has been added and is not running. Fix the cause and start it with ${start}${remove}.`
  return new SepiolaError(error.code, `${error.message}\n  ${advice}`, { cause: error })
}

export const namesOf = (missing: readonly MissingDaemon[]): string => new Intl.ListFormat('en').format(missing.map(({ name }) => name))

/** Why a start is given up that enough daemons are missing from. */
export function cannotServe(ways: AdviceContext, missing: readonly MissingDaemon[], what: string): SepiolaError {
  const each = missing.map((one) => describeMissing(ways, one, 'none'))
  const last = `'sepiola cluster start ID --dir ${commandWord(ways.dir)}' starts the others one by one, where something is to be saved`
  // Without a quorum nothing could be.
  const rest = missing.some(({ name }) => name.startsWith('osd.')) ? [last] : []
  return new SepiolaError('EIO', [`${what} without ${namesOf(missing)}: the cluster has been stopped`, ...each, ...rest].join('\n'))
}
