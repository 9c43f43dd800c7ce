// Runs a user's command on this terminal, as a shell would.

import { spawn } from 'node:child_process'
import { statSync } from 'node:fs'
import { win32 } from 'node:path'
import { checkOptions, isMissingPath, logUnless, processLog, SepiolaError, trimTrailing } from '../../../base/mod.ts'
import { INTERRUPTS } from '../program.ts'
import { codeOf, thisSystem } from '../system.ts'
import { statusOf } from './background.ts'

export interface CommandOptions {
  readonly env?: NodeJS.ProcessEnv
  readonly cwd?: string
}
interface Launch {
  readonly program: string
  readonly args: readonly string[]
  /** The arguments are quoted already. */
  readonly verbatim: boolean
}

const isFileHere = (path: string): boolean => {
  try {
    return statSync(path).isFile()
  } catch (error) {
    logUnless(error, processLog, `cannot examine ${path}`, isMissingPath)
    return false
  }
}
const escaped = (text: string): string => text.replace(/[()[\]%!^"`<>&|;, *?]/g, '^$&')
const withLastBackslashesDoubled = (text: string): string => text + text.slice(trimTrailing(text, '\\').length)
/** Quotes a word for the Windows C runtime, for which backslashes before a quote must be doubled. */
const quoted = (word: string): string => `"${word.split('"').map(withLastBackslashesDoubled).join('\\"')}"`

/**
 * Windows starts only `.exe` files by a bare name. npm, npx and package binaries are `.cmd` files, which need cmd.exe. It parses their
 * arguments twice: on the command line, and where the file passes them on.
 * @throws SepiolaError EINVAL for an argument that cmd.exe would truncate.
 */
export function windowsLaunch([name = '', ...args]: readonly string[], env: NodeJS.ProcessEnv, cwd: string, isFile = isFileHere): Launch {
  const variable = (wanted: string): string | undefined => Object.entries(env).findLast(([key]) => key.toUpperCase() === wanted)?.[1]
  const endings = (variable('PATHEXT') ?? '.COM;.EXE;.BAT;.CMD').split(';').filter((one) => /^\.(com|exe|bat|cmd)$/i.test(one))
  const folders = /[\\/:]/.test(name) ? [''] : ['', ...(variable('PATH') ?? '').replaceAll('"', '').split(';')]
  const names = /\.(com|exe|bat|cmd)$/i.test(name) ? [name] : endings.map((ending) => name + ending)
  const program = folders.flatMap((folder) => names.map((one) => win32.resolve(cwd, folder, one))).find(isFile)
  if (program === undefined) return { program: name, args, verbatim: false }
  if (!/\.(bat|cmd)$/i.test(program)) return { program, args, verbatim: false }
  if (args.some((arg) => /[\r\n]/.test(arg)))
    throw new SepiolaError('EINVAL', `cannot pass an argument that contains a line break to ${program}`)
  const line = [escaped(program), ...args.map((arg) => escaped(escaped(quoted(arg))))].join(' ')
  return { program: variable('COMSPEC') ?? 'cmd.exe', args: ['/d', '/s', '/c', `"${line}"`], verbatim: true }
}

/**
 * Runs a command, and forwards termination signals to it while it runs.
 * @returns its exit status, or 128 plus the number of the signal that killed it.
 * @throws SepiolaError ENOENT (no such program), EACCES (it is not executable), EINVAL.
 */
export async function runCommand(command: readonly string[], options: CommandOptions = {}): Promise<number> {
  checkOptions(options, { env: 'object', cwd: 'string' })
  const { env = process.env, cwd = '.' } = options
  const [name = '', ...rest] = command
  if (name === '') throw new SepiolaError('ENOENT', 'cannot run the command: the program name is empty')
  const isWindows = thisSystem === 'windows'
  const { program, args, verbatim } = isWindows ? windowsLaunch(command, env, cwd) : { program: name, args: rest, verbatim: false }
  const forget: (() => void)[] = []
  try {
    const child = spawn(program, args, { env, cwd, stdio: 'inherit', windowsVerbatimArguments: verbatim })
    for (const signal of INTERRUPTS) {
      // Ctrl-C already reaches every process on the terminal, and many programs exit immediately on a second one. On Windows, forwarding a
      // signal kills the process.
      const hasIt = isWindows || (signal === 'SIGINT' && process.stdin.isTTY === true)
      const passOn = (): void => void (hasIt || child.kill(signal))
      process.on(signal, passOn)
      forget.push(() => process.off(signal, passOn))
    }
    return await new Promise<number>((resolve, reject) => {
      child.once('error', reject).once('exit', (code, signal) => resolve(signal ? statusOf(signal) : (code ?? 1)))
    })
  } catch (cause) {
    if (codeOf(cause) === 'ENOENT') throw new SepiolaError('ENOENT', `${name}: no such program`, { cause })
    throw new SepiolaError('EACCES', `${name} cannot be run: ${(cause as Error).message}`, { cause })
  } finally {
    for (const one of forget) one()
  }
}
