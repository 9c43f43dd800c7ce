// A CRUSH map from a user cannot make placement, or a walk of the hierarchy, take unbounded time.
import { readdirSync, readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { checkCrushLimits, compileCrushMap, decodeCrushMap } from '../../../src/crush/mod.ts'

function chain(levels: number, copies = 1): string {
  const items = (n: number): string => ` item ${n > 0 ? `b${n - 1}` : 'osd.0'} weight 1`.repeat(copies)
  const buckets = Array.from({ length: levels }, (_, n) => `rack b${n} { alg straw2${items(n)} }`)
  return ['device 0 osd.0 class hdd', 'type 0 osd', 'type 1 rack', ...buckets, ''].join('\n')
}
const check =
  (steps: string, tunables = '') =>
  () =>
    checkCrushLimits(
      compileCrushMap(
        `${tunables} ${chain(2)} rule r { id 0 type replicated ${steps} step take b1 step chooseleaf firstn 0 type rack step emit }`,
      ),
    )

test('the maps that Ceph made are within the limits', () => {
  const corpus = new URL('../../corpus/crush/', import.meta.url)
  const files = readdirSync(corpus).filter((file) => file.endsWith('.bin'))
  expect(files.length).toBeGreaterThan(10)
  for (const file of files) checkCrushLimits(decodeCrushMap(readFileSync(new URL(file, corpus))))
})

test('a hierarchy has at most 64 levels', () => {
  expect(compileCrushMap(chain(64)).locationOf(0).size).toBe(1)
  for (const levels of [65, 20_000]) expect(() => compileCrushMap(chain(levels))).toThrow(/exceeds the limit of 64 levels/)
})

test('an item counts once for each path to it', () => {
  expect(() => compileCrushMap(chain(60, 2))).toThrow(/exceeds the limit of 2097152 items/)
})

test('the tries of a rule count as their product', () => {
  expect(check('step set_choose_tries 2000 step set_chooseleaf_tries 50')).not.toThrow()
  expect(check('step set_choose_tries 2000 step set_chooseleaf_tries 2000')).toThrow(/rule 'r' may need \d+ attempts/)
  expect(check('', 'tunable choose_total_tries 65536')).toThrow(/lower the tries in the rule or in the tunables/)
})
