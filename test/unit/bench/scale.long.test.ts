import { describe, expect, test } from 'vitest'
import { measure } from '../../bench/scale/main.ts'
import { isWithinLog, perDoubling, scaleTable, tooFast } from '../../bench/scale/report.ts'

test('ten OSDs are simulated and measured, one of them killed', async () => {
  const figures = await measure(10, 1)
  expect(figures).toMatchObject({ osds: 10, pgs: 320 })
  const { pgs, down, out, moved } = figures.failure
  expect(pgs).toBeGreaterThan(50)
  for (const { mapMs, followedMs, activeMs, messages } of [down, out]) {
    expect(mapMs).toBeGreaterThan(0)
    expect(followedMs).toBeGreaterThanOrEqual(mapMs)
    expect(activeMs).toBeGreaterThan(mapMs)
    expect(messages).toBeGreaterThan(pgs)
  }
  expect(moved).toBeGreaterThanOrEqual(1)
  expect(figures.fullBytes).toBeGreaterThan(figures.incrementalBytes)
  expect(figures.placeFirstUs).toBeGreaterThan(0)
  expect(figures.tellAllMs).toBeGreaterThan(0)

  const tenfold = { ...figures, osds: 100, incrementalBytes: figures.incrementalBytes * 10 }
  expect(tooFast([figures, tenfold])).toEqual(['incremental of a map, bytes'])
  expect(scaleTable([figures, tenfold])).toMatch(/incremental of a map, bytes .*FASTER than log/)
  expect(scaleTable([figures, { ...figures, osds: 100 }])).toContain("Clients' path: ok")
  expect(scaleTable([figures])).toContain('two sizes')
})

describe('growth', () => {
  const sizes = [10, 100, 1000, 10_000]
  test.each([
    ['none', [5, 5, 5, 5], true],
    ['the logarithm', sizes.map(Math.log), true],
    ['up to a bound', [1, 20, 20, 20], true],
    ['linear behind a constant', sizes.map((n) => 1000 + n), false],
    ['the square root', sizes.map(Math.sqrt), false],
  ])('%s', (_what, values, isOk) => {
    expect(isWithinLog(sizes, values)).toBe(isOk)
  })
  test('is told per doubling', () => {
    expect(perDoubling(sizes, sizes)).toBeCloseTo(2)
    expect(perDoubling(sizes, [3, 9, 9, 3])).toBeCloseTo(1)
  })
})
