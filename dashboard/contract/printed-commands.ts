// Turns a command into the line that the dashboard prints. A line works when it is pasted into a POSIX shell in any directory: it names the
// cluster's folder or the S3 endpoint, and every word is quoted. Only credentials come from the reader's own configuration.
import { withFlags } from '../../src/base/text/quoted-commands.ts'
import { clusterCall } from './cluster-calls.ts'
import { shellLine, shellWord } from './commands.ts'
import type { ClusterInfo } from './session.ts'

/** The name under which `mc` knows the S3 endpoint. */
export const MC_ALIAS = 'sepiola'
/** The file name with which a command reads its `input`. */
export const INPUT_FILE = '/dev/stdin'

export interface Command {
  /** The arguments after the program name. */
  readonly words: readonly string[]
  /** Default: sepiola. */
  readonly program?: string
  /** Its standard input. */
  readonly input?: string
}

export interface Surroundings extends Partial<Pick<ClusterInfo, 'dir' | 'isInline' | 'isServer'>> {
  readonly endpoint: string
}

/** The verbs of `sepiola cluster` that cannot reach into a server from a terminal. */
const CONSOLE_ONLY = ['pause', 'resume', 'inject', 'partition', 'heal']

function targetOf(program: string, { dir, endpoint }: Surroundings): string[] {
  if (program === 'sepiola') return dir ? ['--dir', dir] : []
  return program === 'aws' ? ['--endpoint-url', endpoint] : []
}

/** Returns undefined if no command can do the same from a terminal. */
export function printedCommand({ words, program = 'sepiola', input }: Command, around: Surroundings): string | undefined {
  if (program === 'sepiola' && around.isInline) {
    if (around.isServer && words[0] === 'cluster' && CONSOLE_ONLY.includes(words[1] ?? '')) return undefined
    const call = around.isServer ? undefined : clusterCall(words)
    if (call) return call
  }
  const pipe = input === undefined ? '' : `printf %s ${shellWord(input)} | `
  return pipe + shellLine([program, ...targetOf(program, around), ...words])
}

/** Adds the folder to each `sepiola` command that a message quotes. */
export const withFolder = (message: string, dir: string | undefined): string =>
  dir ? withFlags(message, () => `--dir ${shellWord(dir)}`) : message
