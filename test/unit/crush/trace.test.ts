// Traces of CRUSH rules, which record the mapper's steps.
import { describe, expect, test } from 'vitest'
import { compileCrushMap, doRule, ITEM_NONE, optimalTunables, traceRule, WEIGHT_ONE } from '../../../src/crush/mod.ts'

const hosts = [0, 1, 2, 3]
const map = compileCrushMap(`
${hosts.map((n) => `device ${2 * n} osd.${2 * n}\ndevice ${2 * n + 1} osd.${2 * n + 1}`).join('\n')}
type 0 osd
type 1 host
type 2 root
${hosts.map((n) => `host h${n} { id ${-2 - n} alg straw2 hash 0 item osd.${2 * n} weight 1 item osd.${2 * n + 1} weight ${n + 1} }`).join('\n')}
root top { id -1 alg straw2 hash 0 ${hosts.map((n) => `item h${n} weight ${n + 2}`).join(' ')} }
rule copies { id 0 type replicated step take top step chooseleaf firstn 0 type host step emit }
rule shards { id 1 type erasure step set_chooseleaf_tries 5 step take top step chooseleaf indep 0 type host step emit }
rule twice { id 2 type replicated step take top step choose firstn 3 type host step choose firstn 1 type osd step emit }
`)
map.tunables = { ...optimalTunables }
const OUT = 3
const weights = new Uint32Array(8).fill(WEIGHT_ONE).with(OUT, 0)

describe.each([0, 1, 2])('the trace of rule %i', (rule) => {
  const traces = Array.from({ length: 60 }, (_, x) => traceRule(map, rule, x, 3, weights))
  const all = traces.flatMap(({ descents }) => descents)

  test('chooses the devices of the result, each for its place', () => {
    for (const [x, { result, descents }] of traces.entries()) {
      const chosen = result.map(() => ITEM_NONE)
      for (const { verdict, slot, draws } of descents) if (verdict === 'chosen') chosen[slot] = draws.at(-1)?.winner as number
      expect(chosen).toEqual(doRule(map, rule, x, 3, weights))
    }
  })
  test('gives every winner the longest straw', () => {
    for (const { bucket, winner, straws } of all.flatMap(({ draws }) => draws)) {
      const lengths = straws() as number[]
      expect(bucket.items[lengths.indexOf(Math.max(...lengths))]).toBe(winner)
    }
  })
  test('rejects the device that is out, and hosts that are taken', () => {
    const lastOf = (wanted: string) => new Set(all.filter(({ verdict }) => verdict === wanted).map(({ draws }) => draws.at(-1)?.winner))
    expect(lastOf('rejected')).toEqual(new Set([OUT]))
    expect(lastOf('collision')).toEqual(new Set([-2, -3, -4, -5]))
  })
})
