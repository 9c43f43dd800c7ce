// Stores are opened through `level`, but only with the pinned version of LevelDB's binding.
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Level } from 'level'
import { expect, onTestFinished, test } from 'vitest'
import { loadLevel, usesPinnedBinding } from '../../../src/env/node/level.ts'
import { writeDeep } from '../../support/directory-fixtures.ts'

const readJson = (path: string) => JSON.parse(readFileSync(join(import.meta.dirname, '../../..', path), 'utf8'))

test('classic-level is pinned to the version that the tests use', async () => {
  expect(readJson('package.json').dependencies['classic-level']).toBe(readJson('node_modules/classic-level/package.json').version)
  expect(usesPinnedBinding(import.meta.url)).toBe(true)
  expect(await loadLevel()).toBe(Level)
})

test.each([
  ['3.0.0', true],
  ['3.1.0', false],
])('if level has its own copy of classic-level %s, it is used: %s', (version, isUsed) => {
  const app = mkdtempSync(join(tmpdir(), 'sepiola-level-'))
  onTestFinished(() => rmSync(app, { recursive: true }))
  writeDeep(join(app, 'node_modules/classic-level/package.json'), '{"version":"3.0.0"}')
  writeDeep(join(app, 'node_modules/level/index.js'), '')
  writeDeep(join(app, 'node_modules/level/node_modules/classic-level/package.json'), JSON.stringify({ version }))
  expect(usesPinnedBinding(join(app, 'main.js'))).toBe(isUsed)
})
