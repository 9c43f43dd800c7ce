// After `npx sepiola`, the commands that the program suggests begin with the same words. Data and JSON stay as they are.
import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { withNpx } from '../../src/base/text/quoted-commands.ts'
import { root, sepiola, UpCluster } from '../support/program.ts'

let cluster: UpCluster
beforeAll(async () => {
  cluster = await UpCluster.start(['--mons', '1', '--osds', '1', '--mds', '0', '--rgw', '0'])
})
afterAll(() => cluster?.stop())

const throughNpx = (...args: string[]) =>
  sepiola([...args, '--dir', cluster.dir], { cwd: root, env: { npm_lifecycle_script: 'sepiola', INIT_CWD: root } })

test('every command that the sources quote is recognised, and a name is not', () => {
  const sources = globSync('{src,cluster}/**/*.ts', { cwd: root }).filter((file) => !file.endsWith('quoted-commands.ts'))
  const quoted = sources.flatMap((file) => readFileSync(join(root, file), 'utf8').match(/'sepiola [\w-]+[ ']/g) ?? [])
  expect(quoted.filter((start) => withNpx(start) === start)).toEqual([])
  for (const name of ["'sepiola notes'", "'sepiola status.txt'", "'npx sepiola up'"]) expect(withNpx(name)).toBe(name)
})

test("a user's values and names are not changed", async () => {
  const value = "run 'sepiola status'"
  await cluster.ok('config-key', 'set', 'note', value)
  expect((await throughNpx('config-key', 'get', 'note')).stdout.trim()).toBe(value)
  const { stderr } = await throughNpx('config-key', 'get', 'sepiola status')
  expect([stderr.includes('sepiola status'), stderr.includes('npx')]).toEqual([true, false])
})

test('errors, the health and the doctor suggest npx, except in JSON', async () => {
  await cluster.ok('osd', 'set', 'pause')
  await cluster.ok('cluster', 'kill', 'osd.0')
  await expect.poll(async () => (await throughNpx('health', 'detail')).stdout, { timeout: 60_000 }).toContain("'npx sepiola ")
  await cluster.ok('down')
  expect((await throughNpx('status')).stderr).toContain("start it with 'npx sepiola up --dir")
  expect((await cluster.run('status')).stderr).toContain("start it with 'sepiola up --dir")
  expect((await throughNpx('doctor')).stdout).toContain("'npx sepiola ")
  expect((await throughNpx('doctor', '--format', 'json')).stdout).not.toContain('npx')
})
