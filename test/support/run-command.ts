// Runs a `sepiola` command from the sources, inside the test's process.
import { readFile, writeFile } from 'node:fs/promises'
import { type CliIo, main } from '../../src/cli/mod.ts'

export interface RunResult {
  readonly code: number
  readonly stdout: string
  readonly stderr: string
}

export async function runCommandInside(args: readonly string[]): Promise<RunResult> {
  const stdout: Uint8Array[] = []
  let stderr = ''
  const out = (data: string | Uint8Array): void => void stdout.push(Buffer.from(data))
  const noInput = (): never => {
    throw new Error('a command inside a test has no standard input')
  }
  const makeIo = (format: CliIo['format']): CliIo => ({
    format,
    signal: new AbortController().signal,
    printsOnTerminal: false,
    interactive: false,
    out,
    err: (line) => {
      stderr += `${line}\n`
    },
    progress: () => {},
    readStream: noInput,
    readFile: async (path) => (path === '-' ? noInput() : readFile(path)),
    writeFile: async (path, data) => (path === '-' ? out(data) : writeFile(path, data)),
  })
  const code = await main(args, process.env, makeIo)
  return { code, stdout: Buffer.concat(stdout).toString(), stderr }
}
