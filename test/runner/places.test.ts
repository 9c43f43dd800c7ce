// The assignment of test files to runs.
import { readFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { expect, test } from 'vitest'
import { root, runsOf, testFiles } from './places.ts'

test.each([
  ['test/unit/a.test.ts', ['short']],
  ['test/smoke/a.test.ts', ['short']],
  ['test/unit/a.long.test.ts', ['long']],
  ['test/cluster/a.test.ts', ['long']],
  ['test/clients/a.release.test.ts', ['release']],
  ['test/clients/a.release.scaled.test.ts', ['release', 'campaign']],
  ['test/unit/a.scaled.test.ts', ['short', 'long', 'release', 'campaign']],
  ['test/unit/a.long.scaled.test.ts', ['long', 'release', 'campaign']],
  ['test/cluster/a.scaled.test.ts', ['long', 'release', 'campaign']],
])('%s belongs to %j', (file, runs) => expect(runsOf(file)).toEqual(runs))

test('every test file has a known suffix', () => {
  expect(testFiles().filter((file) => !/^[\w-]+(\.release|\.long)?(\.scaled)?\.test\.ts$/.test(basename(file)))).toEqual([])
})

test('a file that depends on the size or on seeds is named *.scaled.test.ts, so that the larger runs and campaigns include it', () => {
  const usesSize = (file: string): boolean =>
    /^import .*\b(sized|atLeast|sampled|seedsFor|describeEachCeph)\b/m.test(readFileSync(join(root, file), 'utf8'))
  expect(testFiles().filter((file) => usesSize(file) && !/\.(scaled|release)\./.test(file))).toEqual([])
})
