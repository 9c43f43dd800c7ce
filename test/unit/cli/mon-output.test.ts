// Monitor replies written to files and pipes, and the errors when there is no reply.
import { expect, test } from 'vitest'
import { utf8 } from '../../../src/base/mod.ts'
import { runMonCommand } from '../../../src/cli/ceph/mon-command.ts'
import type { Globals } from '../../../src/cli/common/globals.ts'
import type { CliIo } from '../../../src/cli/common/io.ts'
import type { Rados } from '../../../src/librados/mod.ts'

async function answerTo(line: string, out: Uint8Array, printsOnTerminal = false): Promise<string> {
  const printed: Uint8Array[] = []
  const io = {
    format: 'plain',
    printsOnTerminal,
    signal: new AbortController().signal,
    out: (text: string | Uint8Array) => void printed.push(typeof text === 'string' ? utf8(text) : text),
    err: () => {},
  } as unknown as CliIo
  const rados = { monCommand: async () => ({ rc: 0, outs: '', out }) } as unknown as Rados
  expect(await runMonCommand(line.split(' '), { format: 'plain' } as Globals, io, async () => rados)).toBe(0)
  return Buffer.concat(printed).toString('latin1')
}

test.each(['osd getcrushmap', 'osd getmap', 'mon getmap', 'config-key get a', 'auth get-key client.a', 'auth print-key client.a'])(
  "'%s' gives a pipe the bytes and nothing more, and a terminal whole lines",
  async (line) => {
    expect(await answerTo(line, Uint8Array.of(1, 0, 255))).toBe('\x01\0\xff')
    expect(await answerTo(line, utf8('x'), true)).toBe('x\n')
  },
)
test('all else is lines', async () => {
  expect(await answerTo('fsid', utf8('x'))).toBe('x\n')
  expect(await answerTo('osd tree', utf8('x\n'))).toBe('x\n')
})
