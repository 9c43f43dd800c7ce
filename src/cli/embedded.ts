// Runs a command of the `sepiola` program inside another program, without a terminal or files. The dashboard's buttons use it.
import type { Runner } from '../../cluster/mod.ts'
import { SepiolaError } from '../base/mod.ts'
import { main } from './command.ts'
import type { CliIo } from './common/io.ts'
import { takeGlobals } from './top-level.ts'

const CONNECT_SECONDS = 5

/** Returns true if the words include a global option other than `--format VALUE`. Such an option could select another cluster or a file. */
export function hasGlobalOptions(words: readonly string[]): boolean {
  const { globals, rest } = takeGlobals(words, {})
  return words.length - rest.length !== (globals.format === 'plain' ? 0 : 2)
}

/** Runs a command against the cluster in `dir`, with `input` as its standard input, and returns its exit code and output. */
export async function runCommand(
  { dir, runner }: { readonly dir: string; readonly runner: Runner },
  { words, input = '' }: { readonly words: readonly string[]; readonly input?: string },
  signal: AbortSignal,
): Promise<{ code: number; out: string; err: string }> {
  const out: Uint8Array[] = []
  const err: string[] = []
  const noFile = (path: string) =>
    Promise.reject(new SepiolaError('EPERM', `cannot access '${path}': the dashboard has no access to this machine's files`))
  const makeIo = (format: CliIo['format']): CliIo => ({
    format,
    signal,
    cutOff: signal,
    runner,
    printsOnTerminal: false,
    interactive: false,
    out: (data) => void out.push(Buffer.from(data)),
    err: (line) => void err.push(line),
    progress: () => {},
    readFile: async (path) => (path === '-' ? Buffer.from(input) : noFile(path)),
    async *readStream() {
      yield Buffer.from(input)
    },
    writeFile: noFile,
  })
  const code = await main([`--connect-timeout=${CONNECT_SECONDS}`, ...words], { SEPIOLA_DIR: dir }, makeIo)
  return { code, out: Buffer.concat(out).toString(), err: err.join('\n') }
}
