import { describe, expect, test } from 'vitest'
import { LatencyEstimator } from '../../../src/env/node/disk/latency-estimator.ts'

/** How many of `count` calls are made on the thread of a disk that takes `ms` for each. */
function made(quick: LatencyEstimator, count: number, ms: (i: number) => number): number {
  let here = 0
  for (let i = 0; i < count; i++) {
    if (!quick.shouldRunInline()) continue
    here++
    quick.record(ms(i))
  }
  return here
}

describe('where calls to a disk are made', () => {
  test('here while most are quick, whatever single ones take', () => {
    expect(made(new LatencyEstimator(1), 10_000, (i) => (i % 3 === 0 ? 50 : 0.2))).toBe(10_000)
  })
  test('soon in the pool where most are slow, but for some that show when the disk is quick again', () => {
    const quick = new LatencyEstimator(1)
    expect(made(quick, 10_000, () => 8)).toBeLessThan(400)
    made(quick, 500, () => 0.2)
    expect(made(quick, 1000, () => 0.2)).toBe(1000)
  })
})
