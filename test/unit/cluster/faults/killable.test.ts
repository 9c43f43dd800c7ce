// A daemon that is killed inside a shared process holds nothing afterwards.
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { killable } from '../../../../cluster/faults/killable.ts'
import { createNodeEnv } from '../../../../src/env/node/mod.ts'

test('a store and a lock that were being opened at the kill are free for the next life', async () => {
  const dir = mkdtempSync(join(tmpdir(), 'sepiola-killable-'))
  onTestFinished(() => rmSync(dir, { recursive: true }))
  const [first, next] = [killable(createNodeEnv()), killable(createNodeEnv())]
  const open = ({ env }: typeof first) => Promise.all([env.kv.open(join(dir, 'db')), env.disk.lock(join(dir, 'lock'))])
  void open(first)
  await first.kill()
  await expect(open(next)).resolves.toHaveLength(2)
  await next.kill()
})
