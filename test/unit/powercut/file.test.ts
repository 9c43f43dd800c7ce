// The power-cut test's model of a failed sync, beside a plain model of Linux's page cache.
import assert from 'node:assert/strict'
import { closeSync, mkdtempSync, openSync, rmSync, writeSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { SimRandom } from '../../../src/env/sim/mod.ts'
import { RecordedFile } from '../../powercut/file.ts'
import { Kind } from '../../powercut/journal.ts'

const PAGE = 4096
const PAGES = 6

test('a page that a failed sync has forgotten reaches the disk only after it is written again, and then as a whole', () => {
  const folder = mkdtempSync(join(tmpdir(), 'sepiola-failed-sync-'))
  const journal = openSync(join(folder, 'journal'), 'w+')
  onTestFinished(() => {
    closeSync(journal)
    rmSync(folder, { recursive: true })
  })
  let position = 0
  let differences = 0
  for (let seed = 0; seed < 50; seed++) {
    const random = new SimRandom(seed)
    const file = new RecordedFile(0)
    const cache = Buffer.alloc(PAGES * PAGE)
    const disk = Buffer.alloc(PAGES * PAGE)
    const dirty = new Set<number>()
    let size = 0
    for (let at = 1; at <= 40; at++) {
      const step = random.pick(['write', 'write', 'write', 'sync', 'sync', 'fail', 'truncate'] as const)
      const offset = random.below(cache.length)
      const note = { at, inode: 1, offset, began: 0, isDirect: false, path: '', to: '', journal, position }
      if (step === 'write') {
        const bytes = random.bytes(1 + random.below(Math.min(2 * PAGE, cache.length - offset)))
        position += writeSync(journal, bytes)
        file.change({ ...note, kind: Kind.write, length: bytes.length })
        cache.set(bytes, offset)
        for (let page = Math.floor(offset / PAGE); page * PAGE < offset + bytes.length; page++) dirty.add(page)
        size = Math.max(size, offset + bytes.length)
      } else if (step === 'truncate' && offset < size) {
        file.change({ ...note, kind: Kind.truncate, length: 0 })
        for (const content of [cache, disk]) content.fill(0, offset)
        if (offset % PAGE > 0) dirty.add(Math.floor(offset / PAGE))
        size = offset
      } else if (step === 'fail') {
        file.syncFailed(at)
        dirty.clear()
      } else if (step === 'sync') {
        file.synced(at)
        for (const page of dirty) cache.copy(disk, page * PAGE, page * PAGE, (page + 1) * PAGE)
        dirty.clear()
        const content = file.afterCut('nothing', random)
        const pages = Array.from({ length: PAGES }, (_, page) => content.page(page))
        assert.ok(content.size === size && Buffer.concat(pages).equals(disk), `seed ${seed}, step ${at}`)
        if (!disk.equals(cache)) assert.ok(file.forgottenPages > 0, `seed ${seed}, step ${at}`)
        differences += Number(!disk.equals(cache))
      }
    }
  }
  expect(differences).toBeGreaterThan(50)
})
