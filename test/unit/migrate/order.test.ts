// The comparison of the order of a key's versions, when all of them have the same date.
import { expect, test } from 'vitest'
import { KeyOrder } from '../../../src/migrate/s3/order.ts'
import type { Version } from '../../../src/migrate/s3/types.ts'

/** @param text `ID:ETAG`. A delete marker has no ETag. */
function versionOf(text: string): Version {
  const [id = '', etag = ''] = text.split(':')
  return { key: 'k', id, etag, mtimeMs: 1000, size: 0, isMarker: etag === '', isLatest: false, owner: '' }
}

test.each([
  { source: 'b:2 a:1', target: 'b:2 a:1', misplaced: undefined },
  { source: 'c:3 b:2 a:1', target: 'b:2 x:9 a:1', misplaced: undefined },
  { source: 'b:2 a:1', target: 'a:1 b:2', misplaced: 'b' },
  { source: 'null:2 a:1', target: 'a:1 null:2', misplaced: 'null' },
  { source: 'null:2 a:1', target: 'a:1 null:0', misplaced: undefined },
  { source: 'null: a:1', target: 'a:1 null:0', misplaced: undefined },
  { source: 'null:2 a:1', target: 'a:1 null:', misplaced: undefined },
])('with $source at the source and $target at the target, the misplaced version is $misplaced', ({ source, target, misplaced }) => {
  const order = new KeyOrder()
  for (const text of source.split(' ')) order.add(versionOf(text), undefined)
  for (const text of target.split(' ')) order.add(undefined, versionOf(text))
  expect(order.misplaced()?.id).toBe(misplaced)
})
