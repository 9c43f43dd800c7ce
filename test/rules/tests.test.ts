// Rules for the tests themselves: patterns that make a test fail on a busy machine.
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'

const root = join(import.meta.dirname, '..', '..')
/** Benchmarks measure time and memory on purpose, and the rules contain the patterns as text. */
const files = readdirSync(join(root, 'test'), { recursive: true, encoding: 'utf8' })
  .map((file) => `test/${file.replaceAll('\\', '/')}`)
  .filter((file) => /\.test\.ts$|^test\/(unit|support)\/.*\.ts$/.test(file) && !/^test\/(bench|rules)\//.test(file))

interface FragilePattern {
  readonly pattern: RegExp
  readonly advice: string
  /** Code that the pattern must find. */
  readonly sample: string
}
const fragilePatterns: Readonly<Record<string, FragilePattern>> = {
  'memory that the garbage collector may not have freed': {
    pattern: /\bmemoryUsage\b|\bgetHeapStatistics\b|\bnew (WeakRef|FinalizationRegistry)\b|\bgc\(\)/,
    advice: "assert on the product's own accounting, or measure in test/bench",
    sample: 'peak = process.memoryUsage().arrayBuffers',
  },
  'an upper bound on elapsed time': {
    pattern: /expect\((?:(?:performance|Date)\.now\(\) - |(?:elapsed|longest|took)\w*\))[^\n]{0,80}toBeLessThan/,
    advice: 'count operations, or use the virtual clock of src/env/sim',
    sample: 'expect(performance.now() - start).toBeLessThan(100)',
  },
  'work that is bounded by time': {
    pattern: /\(\) => (?:performance|Date)\.now\(\) [<>]/,
    advice: 'bound it by a number of operations',
    sample: 'await work(() => performance.now() > end)',
  },
  "vi.waitFor's default timeout of one second": {
    pattern: /\bvi\.waitFor\((?![^\n]*\btimeout\b)[^\n]*\)$/m,
    advice: 'use expect.poll, whose timeout the configuration sets',
    sample: 'await vi.waitFor(() => expect(done).toBe(true))',
  },
  'a port that was released before use': {
    pattern: /\.close\(\(\) => resolve\([^\n]{0,80}\bport\b/,
    advice: 'use unusedPort of test/support/ports.ts',
    sample: 'server.close(() => resolve(address.port))',
  },
  'a fixed port': {
    pattern: /\.listen\([1-9]\d*[,)]/,
    advice: 'listen on port 0, or use unusedPort of test/support/ports.ts',
    sample: "server.listen(8080, '127.0.0.1')",
  },
}

test.each(Object.entries(fragilePatterns))('no test depends on %s', (_name, { pattern, advice, sample }) => {
  expect(sample).toMatch(pattern)
  const offenders = files.filter((file) => pattern.test(readFileSync(join(root, file), 'utf8')))
  expect(offenders.map((file) => `${file}: ${advice}`)).toEqual([])
})
