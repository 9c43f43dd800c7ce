import assert from 'node:assert/strict'
import { expect, test } from 'vitest'
import { ChurnMap, ChurnSet } from '../../../../src/base/mod.ts'
import { SimRandom } from '../../../../src/env/sim/mod.ts'

test.each([3, 40, 1000])('with up to %i entries they hold what a Map holds, in its order', (keys) => {
  const random = new SimRandom(keys)
  const [map, set, model] = [new ChurnMap<number, number>(), new ChurnSet<number>(), new Map<number, number>()]
  for (let step = 0; step < 5000; step++) {
    const key = random.below(keys)
    if (random.below(2) === 0) {
      for (const each of [map, model]) each.set(key, step)
      set.add(key)
    } else assert.deepEqual([map.delete(key), set.delete(key)], Array(2).fill(model.delete(key)))
    assert.deepEqual([map.get(key), map.size, set.size], [model.get(key), model.size, model.size])
  }
  expect([[...map], [...map.values()], [...set]]).toEqual([[...model], [...model.values()], [...model.keys()]])
})

test('entries may be removed while they are gone through', () => {
  const set = new ChurnSet<number>()
  for (let i = 0; i < 400; i++) set.add(i)
  const seen: number[] = []
  for (const item of set) {
    seen.push(item)
    set.delete(item)
    set.delete(item + 1)
  }
  expect([seen.length, set.size]).toEqual([200, 0])
})
