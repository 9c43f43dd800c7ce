// `sepiola radosgw-admin` in this process, over pools in memory.
import { expect } from 'vitest'
import type { CliIo, Connect } from '../../../src/cli/common/io.ts'
import { rgwTool } from '../../../src/cli/rgw/tool.ts'
import { sessionOf } from '../../support/cli-session.ts'
import type { MemoryRados } from '../../support/memory-ioctx.ts'
import { testRados } from './cluster-rados.ts'

export interface CommandLine {
  readonly rados: MemoryRados
  /** What standard error was told by the last command. */
  readonly said: string[]
  /** What files hold, by name. */
  readonly files: Map<string, Uint8Array>
  /** Runs a command, its words apart or in one line, and reads its JSON; undefined when it prints nothing. */
  // biome-ignore lint/suspicious/noExplicitAny: each command has its own shape, which the test knows
  run(...words: readonly string[]): Promise<any>
  /** What it prints, as it is. */
  text(...words: readonly string[]): Promise<string>
}

export function commandLine(rados = testRados()): CommandLine {
  const said: string[] = []
  const files = new Map<string, Uint8Array>()
  const text = async (...words: readonly string[]): Promise<string> => {
    let printed = ''
    said.length = 0
    const io: CliIo = {
      format: 'json',
      printsOnTerminal: false,
      interactive: false,
      signal: new AbortController().signal,
      out: (data) => void (printed += String(data)),
      err: (sentence) => void said.push(sentence),
      progress() {},
      readFile: async (path) => files.get(path) ?? Promise.reject(Object.assign(new Error('no such file'), { code: 'ENOENT' })),
      readStream: () => {
        throw new Error('no input')
      },
      writeFile: () => Promise.reject(new Error('no files')),
    }
    const argv = words.length === 1 ? (words[0] as string).split(' ') : words
    expect(await rgwTool.run(argv, sessionOf(io, (async () => Object.assign(rados, { limitWaits() {} })) as unknown as Connect))).toBe(0)
    return printed
  }
  const run = async (...words: readonly string[]): Promise<unknown> => {
    const printed = await text(...words)
    return printed === '' ? undefined : JSON.parse(printed)
  }
  return { rados, said, files, run, text }
}
