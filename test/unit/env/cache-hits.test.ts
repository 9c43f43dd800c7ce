// Large reads run on the calling thread only while the page cache serves them.
import { expect, test } from 'vitest'
import { CacheHits } from '../../../src/env/node/disk/cache-hits.ts'

test.each([1, 2, 100, 256, 257, 300, 5000])('if one read in %i needs the disk, at most one in 256 blocks the thread', (every) => {
  let diskReads = 0
  const hits = new CacheHits(() => diskReads)
  const counts = { inline: 0, blocked: 0 }
  for (let n = 1; n <= 25_600; n++) {
    const isInline = hits.shouldRunInline()
    if (isInline) counts.inline++
    if (n % every !== 0) continue
    diskReads++
    if (isInline) counts.blocked++
  }
  expect(counts.blocked).toBeLessThanOrEqual(100)
  expect(counts.inline > 0).toBe(every > 256)
})

test('a slow read counts as a read from the disk', () => {
  const hits = new CacheHits(() => 0)
  while (!hits.shouldRunInline());
  hits.record(1)
  expect(hits.shouldRunInline()).toBe(true)
  hits.record(100)
  expect(hits.shouldRunInline()).toBe(false)
})
