// Image features and flags: Ceph's bits and names.
import { unknownName } from '../../base/mod.ts'
import { ImageFeature, OpFeature } from '../../ceph/encoding/mod.ts'
import { RadosError } from '../../librados/types.ts'

/** What an image that is made here may have. */
const SERVED = ['layering', 'striping', 'exclusive-lock', 'object-map', 'fast-diff', 'deep-flatten', 'data-pool'] as const
export type FeatureName = (typeof SERVED)[number]
export const FLAG_OBJECT_MAP_INVALID = 1
export const FLAG_FAST_DIFF_INVALID = 2

/** What `rbd create` gives an image. */
export const DEFAULT_FEATURES: readonly FeatureName[] = ['layering', 'exclusive-lock', 'object-map', 'fast-diff', 'deep-flatten']
/** What `feature enable` and `disable` may change. */
export const MUTABLE_FEATURES: readonly FeatureName[] = ['exclusive-lock', 'object-map', 'fast-diff']
/** Features of Ceph's with which an image is only read here, and why. */
const READ_ONLY = [
  ['journaling', "its journal would miss the change; Ceph's 'rbd feature disable' turns that off"],
  ['non-primary', 'it mirrors an image of another cluster'],
  ['dirty-cache', "a client's cache has yet to write back to it"],
] as const

const namesIn = (table: Readonly<Record<string, number>>, bits: number): string[] =>
  Object.entries(table).flatMap(([name, bit]) => (bits & bit ? [name] : []))
export const featureNames = (bits: number): FeatureName[] => SERVED.filter((name) => (bits & ImageFeature[name]) !== 0)
/** With those that only Ceph's clients set. */
export const allFeatureNames = (bits: number): string[] => namesIn(ImageFeature, bits)
export const opFeatureNames = (bits: number): string[] => namesIn(OpFeature, bits)
/** @throws RadosError EINVAL for a name that is no feature. */
export function featureBits(names: Iterable<keyof typeof ImageFeature>): number {
  let bits = 0
  for (const name of names) {
    if (!Object.hasOwn(ImageFeature, name)) throw new RadosError('EINVAL', unknownName('image feature', name, SERVED))
    bits |= ImageFeature[name]
  }
  return bits
}
const CHANGEABLE = featureBits([...SERVED, 'operations'])
const READABLE = CHANGEABLE | featureBits(READ_ONLY.map(([name]) => name))
const KNOWN_OPS = Object.values(OpFeature).reduce((all, bit) => all | bit, 0)

export const flagNames = (flags: number): string[] => [
  ...(flags & FLAG_OBJECT_MAP_INVALID ? ['object map invalid'] : []),
  ...(flags & FLAG_FAST_DIFF_INVALID ? ['fast diff invalid'] : []),
]

/** @throws RadosError EINVAL. */
export function parseFeature(text: string): FeatureName {
  const name = SERVED.find((known) => known === text)
  if (!name) throw new RadosError('EINVAL', `no image feature '${text}': ${SERVED.join(', ')}`)
  return name
}

/** @throws RadosError EOPNOTSUPP: the image's objects may not be all of its data. */
export function checkReadable(image: string, bits: number): void {
  if ((bits & READABLE) === bits) return
  const names = allFeatureNames(bits & ~CHANGEABLE).join(', ') || `bits ${bits - (bits & READABLE)}`
  const hint = bits & ImageFeature.migrating ? "; a migration ends with Ceph's 'rbd migration commit' or 'abort'" : ''
  throw new RadosError('EOPNOTSUPP', `${image} uses features that are not served here: ${names}${hint}`)
}

/** @throws RadosError EOPNOTSUPP: a change by this library would break what Ceph's clients keep beside the image. */
export function checkChangeable(image: string, { features, opFeatures }: { features: number; opFeatures: number }): void {
  if ((features & ~CHANGEABLE) === 0 && opFeatures <= KNOWN_OPS) return
  const found = READ_ONLY.find(([name]) => features & ImageFeature[name])
  const why = found ? `feature ${found.join(': ')}` : `operation features of a later release (${opFeatures})`
  throw new RadosError('EOPNOTSUPP', `image ${image} can only be read here, since it has ${why}`)
}

/** @throws RadosError EINVAL where one feature needs another. */
export function checkFeatureSet(image: string, bits: number): void {
  const needs = (feature: FeatureName, other: FeatureName): void => {
    if (bits & ImageFeature[feature] && !(bits & ImageFeature[other])) {
      throw new RadosError('EINVAL', `${image}: feature ${feature} needs ${other}`)
    }
  }
  needs('object-map', 'exclusive-lock')
  needs('fast-diff', 'object-map')
}
