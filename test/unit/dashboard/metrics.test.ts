// The text of /metrics, and the sums behind it.
import { expect, test } from 'vitest'
import { Exposition } from '../../../dashboard/server/metrics/exposition.ts'
import { Totals } from '../../../dashboard/server/metrics/totals.ts'

test('labels stay text, a family stays together, and what is no number is left out', () => {
  const out = new Exposition()
  out.gauge('a', 'A', { name: '"\\\n池' }, 1)
  out.counter('b', 'B', {}, Number.NaN)
  out.gauge('a', 'A', { name: 'x' }, 2)
  expect(out.text(false)).toBe('# HELP a A\n# TYPE a gauge\na{name="\\"\\\\\\n池"} 1\na{name="x"} 2\n# HELP b B\n# TYPE b untyped\n')
})

test('a sum over OSDs never falls when one restarts or is reset, and ends with its pool', () => {
  const totals = new Totals<'ops'>()
  const after = (osd: number, life: number, ops?: number): number | undefined => {
    totals.add(osd, life, new Map(ops === undefined ? [] : [['pool', { ops }]]))
    return totals.sums().get('pool')?.ops
  }
  expect([after(0, 1, 10), after(1, 1, 5), after(0, 1, 12)]).toEqual([10, 15, 17])
  expect([after(1, 2, 6), after(0, 1, 1)]).toEqual([23, 24])
  expect([after(0, 1), after(1, 2)]).toEqual([24, undefined])
})
