// Runs `sepiola` commands in the test's own process, for tests that type dozens: a process costs 0.2 s of CPU before it has asked anything.
// `npm run test:long` gives each command its process.
import { readFile, writeFile } from 'node:fs/promises'
import { type CliIo, main } from '../../src/cli/mod.ts'
import { isLong } from './length.ts'
import { type Commands, sepiola } from './program.ts'

/** The daemons that these start are to be the shipped program's. */
const OF_DAEMONS: ReadonlySet<string | undefined> = new Set(['up', 'down', 'cluster'])

export const commandsInside: Commands = async (args) => {
  if (isLong || OF_DAEMONS.has(args[0])) return sepiola(args)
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
