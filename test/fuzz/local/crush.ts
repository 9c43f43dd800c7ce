// CRUSH maps as text and in Ceph's encoding. An accepted map is also written in both forms, and places data by each of its rules.
import {
  type CrushMap,
  checkCrushLimits,
  compileCrushMap,
  decodeCrushMap,
  decompileCrushMap,
  doRule,
  encodeCrushMap,
  testWeights,
} from '../../../src/crush/mod.ts'
import { accepts } from '../engine/defects.ts'
import type { Draw } from '../engine/draw.ts'
import type { Target } from '../engine/target.ts'
import { mutateBytes } from '../mutate/bytes.ts'
import { mutateText } from '../mutate/text.ts'
import { corpusFiles } from './corpus.ts'

function use(map: CrushMap): void {
  checkCrushLimits(map)
  const weights = testWeights(map)
  // With devices that are out, a rule retries as often as it may.
  for (const devices of [weights, weights.map(() => 0)])
    for (const rule of map.rules.keys()) doRule(map, rule, 1, 3, devices, map.chooseArgs.values().next().value)
  for (const root of map.roots()) map.devicesUnder(root)
  encodeCrushMap(map)
  decompileCrushMap(map)
}

/** Buckets that each hold the one before, once or twice. */
function chain(draw: Draw): string {
  const copies = draw.pick([1, 2])
  const items = (name: string): string => ` item ${name} weight 1`.repeat(copies)
  const buckets = Array.from(
    { length: draw.pick([5, 60, 5000]) },
    (_, n) => `rack b${n} { alg straw2${items(n > 0 ? `b${n - 1}` : 'osd.0')} }`,
  )
  return ['device 0 osd.0 class hdd', 'type 0 osd', 'type 1 rack', ...buckets].join('\n')
}

export const text: Target<string> = () => {
  const samples = corpusFiles('crush', '.txt').map(String)
  const words = [...new Set(samples.join(' ').split(/\s+/))]
  return {
    generate: (draw) => (draw.chance(0.02) ? chain(draw) : mutateText(draw, draw.pick(samples), { words, max: 200_000 })),
    send: (input) => accepts(() => use(compileCrushMap(input))),
    probe: () => use(compileCrushMap(samples[0]!)),
  }
}

export const binary: Target<Uint8Array> = () => {
  const samples = corpusFiles('crush', '.bin')
  return {
    generate: (draw) => mutateBytes(draw, draw.pick(samples)),
    send: (input) => accepts(() => use(decodeCrushMap(input))),
    probe: () => use(decodeCrushMap(samples[0]!)),
  }
}
