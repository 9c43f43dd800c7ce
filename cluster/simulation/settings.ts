// The settings of a simulation: validation, defaults, and the seeds selected by environment variables.

import { checkOptions, type OptionTypes, unknownName } from '../../src/base/mod.ts'
import { BUCKET_NAME_RULE } from '../../src/rgw/common/bucket-names.ts'
import { isBucketName } from '../../src/rgw/mod.ts'
import { checkRange, daemonOptions, invalid } from '../config/options.ts'
import { checkChoices } from '../config/settings/checks.ts'
import type { FaultKind, SeedsOptions } from './types.ts'

const DEFAULT_FAULTS: readonly FaultKind[] = [
  'lost-request',
  'lost-answer',
  'slow-down',
  'delay',
  'crash',
  'pause',
  'partition',
  'network',
  'disk',
]
const ALL: readonly FaultKind[] = [...DEFAULT_FAULTS, 'half-answer', 'late-request']
const SEEDS_MAX = 1_000_000
const YEAR_MS = 365 * 86_400_000
const SIMULATION_OPTIONS: OptionTypes<SeedsOptions> = {
  mons: 'number',
  osds: 'number',
  mds: 'number',
  rgw: 'number',
  size: 'number',
  store: 'string',
  buckets: 'string[]',
  options: 'object',
  onS3Event: 'function',
  seed: 'number',
  seeds: 'number|number[]',
  faults: 'string|string[]',
  intensity: 'number',
  timeoutMs: 'number',
  stallMs: 'number',
  signal: 'signal',
}

/** @throws SepiolaError EINVAL. */
export function settingsOf(asked: SeedsOptions, hasBody: boolean) {
  if (typeof asked !== 'object' || asked === null)
    throw invalid('the first argument of Cluster.simulate must be the options: Cluster.simulate({ seeds: 20 }, async (sim) => {})')
  checkOptions(asked, SIMULATION_OPTIONS)
  const { seed = 1, seeds = 1, faults, intensity = 1, timeoutMs = 300_000, stallMs = 3000, signal, onS3Event, ...ofCluster } = asked
  const { mons = 3, osds = 3, mds = 0, rgw = 1, size = Math.min(3, osds), store = 'block', buckets = [], options } = ofCluster
  const forBody = (['seeds', 'stallMs'] as const).find((name) => asked[name] !== undefined)
  if (forBody && !hasBody)
    throw invalid(`option '${forBody}' requires a function as the second argument: Cluster.simulate({ seeds: 20 }, async (sim) => {})`)
  checkRange('the number of monitors', mons, 1, 7)
  checkRange('the number of OSDs', osds, 1, 10)
  checkRange('the number of metadata servers', mds, 0, 3)
  checkRange('the number of gateways', rgw, 0, 1)
  checkRange('the pool size', size, 1, osds)
  checkRange('timeoutMs', timeoutMs, 1, YEAR_MS)
  checkRange('stallMs', stallMs, 1, 86_400_000)
  checkChoices({ store })
  if (typeof intensity !== 'number' || !(intensity >= 0 && intensity <= 10))
    throw invalid(`intensity must be from 0 to 10, not ${intensity}`)
  for (const name of buckets) {
    if (!isBucketName(name)) throw invalid(`invalid bucket name '${name}': use ${BUCKET_NAME_RULE}`)
  }
  if (rgw === 0 && buckets.length > 0) throw invalid("option 'buckets' needs a gateway, but rgw is 0")
  return {
    ...{ mons, osds, mds, rgw, store, buckets: buckets as readonly string[], onS3Event, intensity, timeoutMs, stallMs, signal },
    options: { osd_pool_default_size: size, ...daemonOptions({ options }) },
    kinds: kindsOf(faults),
    seeds: seedsOf(seed, seeds, hasBody),
  }
}
export type Settings = ReturnType<typeof settingsOf>

/** Returns the kinds in a fixed order, regardless of how they were listed. */
function kindsOf(faults: SeedsOptions['faults']): readonly FaultKind[] {
  if (faults === undefined) return DEFAULT_FAULTS
  if (faults === 'none' || faults === 'all') return faults === 'all' ? ALL : []
  if (!Array.isArray(faults)) throw invalid(`faults must be 'none', 'all' or an array of ${ALL.join(', ')}; got ${JSON.stringify(faults)}`)
  const unknown = faults.find((kind) => !ALL.includes(kind))
  if (unknown !== undefined) throw invalid(unknownName('fault', unknown, ALL))
  return ALL.filter((kind) => faults.includes(kind))
}

function fromEnvironment(name: string, min: number, max: number): number | undefined {
  const text = process.env[name]?.trim()
  if (!text) return undefined
  if (!/^\d+$/.test(text)) throw invalid(`${name} must be a whole number, not '${text}'`)
  checkRange(name, Number(text), min, max)
  return Number(text)
}

/** Returns the seed to replay, from SEPIOLA_SEED. */
export const replayedSeed = (): number | undefined => fromEnvironment('SEPIOLA_SEED', 0, Number.MAX_SAFE_INTEGER)

function seedsOf(first: number, seeds: number | readonly number[], hasBody: boolean): readonly number[] {
  const isList = typeof seeds === 'object' && seeds !== null
  checkRange('the number of seeds', isList ? seeds.length : seeds, 1, SEEDS_MAX)
  for (const seed of isList ? [first, ...seeds] : [first]) checkRange('a seed', seed, 0, Number.MAX_SAFE_INTEGER - SEEDS_MAX)
  const replayed = replayedSeed()
  if (replayed !== undefined) return [replayed]
  if (isList) return seeds
  return Array.from({ length: (hasBody && fromEnvironment('SEPIOLA_SEEDS', 1, SEEDS_MAX)) || seeds }, (_, i) => first + i)
}
