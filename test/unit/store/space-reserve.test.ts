// The reserve file on a real disk.
import { existsSync, linkSync, lstatSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { createNodeEnv } from '../../../src/env/node/mod.ts'
import { releaseReserve, SpaceReserve } from '../../../src/store/mod.ts'

test.each([
  ['symbolic', symlinkSync],
  ['hard', linkSync],
])('the target of a %s link named reserve is neither truncated nor filled', async (_kind, link) => {
  const dir = mkdtempSync(join(tmpdir(), 'sepiola-reserve-'))
  onTestFinished(() => rmSync(dir, { recursive: true }))
  const { disk, random } = createNodeEnv()
  const [target, reserve] = [join(dir, 'mine'), join(dir, 'reserve')]
  writeFileSync(target, 'mine')

  link(target, reserve)
  expect(await releaseReserve(disk, dir, 1 << 20)).toBe(0)

  link(target, reserve)
  const roomy = { ...disk, space: async () => ({ totalBytes: 2 ** 40, freeBytes: 2 ** 40 }) }
  await new SpaceReserve({ disk: roomy, random }, dir).createInAdvance(1 << 20)
  expect([readFileSync(target, 'utf8'), lstatSync(reserve).size]).toEqual(['mine', 1 << 20])
})

test('a dangling link named reserve is replaced, and its target is not created', async () => {
  const dir = mkdtempSync(join(tmpdir(), 'sepiola-reserve-'))
  onTestFinished(() => rmSync(dir, { recursive: true }))
  const { disk, random } = createNodeEnv()
  symlinkSync(join(dir, 'mine'), join(dir, 'reserve'))
  const roomy = { ...disk, space: async () => ({ totalBytes: 2 ** 40, freeBytes: 2 ** 40 }) }
  await new SpaceReserve({ disk: roomy, random }, dir).createInAdvance(1 << 20)
  expect([existsSync(join(dir, 'mine')), lstatSync(join(dir, 'reserve')).size]).toEqual([false, 1 << 20])
})
