// Runs a `sepiola` command from the sources, inside the test's process.
import { readFile, writeFile } from 'node:fs/promises'
import { type CliIo, main } from '../../src/cli/mod.ts'

export interface RunResult {
  readonly code: number
  readonly stdout: string
  readonly stderr: string
}

/** `onOutput` receives standard output and standard error while the command runs. */
export async function runCommandInside(
  args: readonly string[],
  { signal = new AbortController().signal, onOutput }: { signal?: AbortSignal; onOutput?: (text: string) => void } = {},
): Promise<RunResult> {
  const stdout: Uint8Array[] = []
  let stderr = ''
  const out = (data: string | Uint8Array): void => {
    stdout.push(Buffer.from(data))
    onOutput?.(String(stdout.at(-1)))
  }
  const noInput = (): never => {
    throw new Error('a command inside a test has no standard input')
  }
  const makeIo = (format: CliIo['format']): CliIo => ({
    format,
    signal,
    printsOnTerminal: false,
    interactive: false,
    out,
    err: (line) => {
      stderr += `${line}\n`
      onOutput?.(line)
    },
    progress: () => {},
    readStream: noInput,
    readFile: async (path) => (path === '-' ? noInput() : readFile(path)),
    writeFile: async (path, data) => (path === '-' ? out(data) : writeFile(path, data)),
  })
  const code = await main(args, process.env, makeIo)
  return { code, stdout: Buffer.concat(stdout).toString(), stderr }
}
