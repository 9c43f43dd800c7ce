// Image features and flags: Ceph's bits and names.
import { unknownName } from '../../base/mod.ts'
import { ImageFeature, OpFeature } from '../../ceph/encoding/mod.ts'
import { RadosError } from '../../librados/types.ts'

/** The features that this library supports. */
const SERVED = ['layering', 'striping', 'exclusive-lock', 'object-map', 'fast-diff', 'deep-flatten', 'data-pool'] as const
/** The name of a supported image feature. */
export type FeatureName = (typeof SERVED)[number]
export const FLAG_OBJECT_MAP_INVALID = 1
export const FLAG_FAST_DIFF_INVALID = 2

/** The features that `rbd create` enables by default. */
export const DEFAULT_FEATURES: readonly FeatureName[] = ['layering', 'exclusive-lock', 'object-map', 'fast-diff', 'deep-flatten']
/** The features that `feature enable` and `feature disable` can change. */
export const MUTABLE_FEATURES: readonly FeatureName[] = ['exclusive-lock', 'object-map', 'fast-diff']
/** Ceph features that make an image read-only for this library, each with the reason. */
const READ_ONLY = [
  ['journaling', "changes would be missing from its journal; disable the feature with Ceph's 'rbd feature disable'"],
  ['non-primary', 'it is a mirror of an image in another cluster'],
  ['dirty-cache', 'a client cache holds data that has not been written back'],
] as const

const namesIn = (table: Readonly<Record<string, number>>, bits: number): string[] =>
  Object.entries(table).flatMap(([name, bit]) => (bits & bit ? [name] : []))
export const featureNames = (bits: number): FeatureName[] => SERVED.filter((name) => (bits & ImageFeature[name]) !== 0)
/** Returns all feature names, including features that only Ceph's clients set. */
export const allFeatureNames = (bits: number): string[] => namesIn(ImageFeature, bits)
export const opFeatureNames = (bits: number): string[] => namesIn(OpFeature, bits)
/** @throws RadosError EINVAL for an unknown feature name. */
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

/** Validates the name of an image feature. @throws RadosError EINVAL if it is not supported. */
export function parseFeature(text: string): FeatureName {
  const name = SERVED.find((known) => known === text)
  if (!name) throw new RadosError('EINVAL', `unknown image feature '${text}': expected one of ${SERVED.join(', ')}`)
  return name
}

/** @throws RadosError EOPNOTSUPP if the image has a feature with which its objects may not hold all of its data. */
export function checkReadable(image: string, bits: number): void {
  if ((bits & READABLE) === bits) return
  const names = allFeatureNames(bits & ~CHANGEABLE).join(', ') || `bits ${bits - (bits & READABLE)}`
  const hint = bits & ImageFeature.migrating ? "; finish the migration with Ceph's 'rbd migration commit' or 'rbd migration abort'" : ''
  throw new RadosError('EOPNOTSUPP', `${image} uses unsupported features: ${names}${hint}`)
}

/** @throws RadosError EOPNOTSUPP if a change by this library would invalidate state that Ceph's clients keep for the image. */
export function checkChangeable(image: string, { features, opFeatures }: { features: number; opFeatures: number }): void {
  if ((features & ~CHANGEABLE) === 0 && opFeatures <= KNOWN_OPS) return
  const found = READ_ONLY.find(([name]) => features & ImageFeature[name])
  const why = found ? `the ${found[0]} feature (${found[1]})` : `unknown operation features (${opFeatures}) from a newer release`
  throw new RadosError('EOPNOTSUPP', `image ${image} is read-only for Sepiola because it has ${why}`)
}

/** @throws RadosError EINVAL if a feature requires another feature that is not set. */
export function checkFeatureSet(image: string, bits: number): void {
  const needs = (feature: FeatureName, other: FeatureName): void => {
    if (bits & ImageFeature[feature] && !(bits & ImageFeature[other])) {
      throw new RadosError('EINVAL', `${image}: feature ${feature} requires feature ${other}`)
    }
  }
  needs('object-map', 'exclusive-lock')
  needs('fast-diff', 'object-map')
}
