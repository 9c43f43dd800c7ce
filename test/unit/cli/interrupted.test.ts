// A command that is interrupted while it waits prints a short message.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { main } from '../../../src/cli/command.ts'
import type { CliIo } from '../../../src/cli/common/io.ts'

test('while it looks for a monitor', async () => {
  const dir = mkdtempSync(join(tmpdir(), 'sepiola-cli-'))
  const keyring = join(dir, 'keyring')
  writeFileSync(keyring, `[client.admin]\n\tkey = ${Buffer.alloc(32, 1).toString('base64')}\n`)
  const interrupted = new AbortController()
  let said = ''
  const io = { format: 'plain', signal: interrupted.signal, out: () => {}, err: (text: string) => void (said += text) } as unknown as CliIo
  setTimeout(() => interrupted.abort(), 300)
  // Nothing listens on port 1.
  expect(await main(['status', '--mon', '127.0.0.1:1', '--keyring', keyring], {}, () => io)).toBe(1)
  expect(said).toBe('sepiola: interrupted')
  rmSync(dir, { recursive: true })
})
