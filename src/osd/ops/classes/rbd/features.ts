// Features and flags of an image.
import {
  bits64,
  bool,
  converted,
  encode,
  ImageFeature,
  OpFeature,
  pair,
  SNAP_HEAD,
  s64,
  struct,
  trailing,
  u64,
  withDefault,
} from '../../../../ceph/encoding/mod.ts'
import { fail } from '../../result.ts'
import { cephInput, nothing, reads, writes } from '../encodings.ts'
import { Field } from '../fields.ts'
import type { ClassObject, ObjectClass } from '../types.ts'
import { header, snapAt, storeSnap } from './keys.ts'

const allOf = (bits: Readonly<Record<string, number>>): number => Object.values(bits).reduce((all, bit) => all | bit)
const bitsOf = (...names: (keyof typeof ImageFeature)[]): number => names.reduce((all, name) => all | ImageFeature[name], 0)

export const ALL_FEATURES = allOf(ImageFeature)
const NEEDED_TO_READ = bitsOf('layering', 'striping', 'data-pool', 'dirty-cache')
const MAY_ENABLE = bitsOf('exclusive-lock', 'object-map', 'fast-diff', 'journaling', 'non-primary', 'dirty-cache')
const MAY_DISABLE = MAY_ENABLE | ImageFeature['deep-flatten']

const opFeatures = new Field('op_features', u64)
const featureQuery = struct({ snapId: s64, readOnly: trailing(bool) })

/** A client's mask may have all 64 bits set. Features and flags are stored as numbers, which have 53. */
const safeBits = converted(bits64, (bits) => Number(BigInt.asUintN(53, bits)), BigInt)
const masked = (old: number, bits: number, mask: number): number => Number((BigInt(old) & ~BigInt(mask)) | (BigInt(bits) & BigInt(mask)))

export const hasFeature = async (object: ClassObject, name: keyof typeof ImageFeature): Promise<boolean> =>
  ((await header.features.orDefault(object)) & ImageFeature[name]) !== 0

/** Fails with ENOENT if the image does not exist, and with ENOEXEC if it lacks the feature. */
export async function requireFeature(object: ClassObject, name: keyof typeof ImageFeature): Promise<void> {
  if (!object.exists) fail('ENOENT')
  if (!(await hasFeature(object, name))) fail('ENOEXEC')
}

export async function switchFeature(object: ClassObject, name: keyof typeof ImageFeature, on: boolean): Promise<void> {
  const before = await header.features.get(object)
  const after = masked(before, on ? -1 : 0, ImageFeature[name])
  if (after !== before) await header.features.set(object, after)
}

export async function changeOpFeatures(object: ClassObject, bits: number, mask: number): Promise<void> {
  await header.features.get(object)
  const before = await opFeatures.orDefault(object)
  const after = masked(before, bits, mask)
  if (after === before) return
  await switchFeature(object, 'operations', after !== 0)
  await (after === 0 ? opFeatures.discard(object) : opFeatures.set(object, after))
}
export const switchOpFeature = (object: ClassObject, name: keyof typeof OpFeature, on: boolean): Promise<void> =>
  changeOpFeatures(object, on ? -1 : 0, OpFeature[name])

export const featureMethods: ObjectClass = {
  get_all_features: reads(nothing, u64, async () => ALL_FEATURES),

  get_features: {
    write: false,
    async run(object, input) {
      // Native clients may omit the snapshot id, which has no effect.
      const { readOnly } = input.length === 0 && !object.caller.speaksCeph ? featureQuery.absent : cephInput(featureQuery, input)
      const features = await header.features.get(object)
      return encode(pair(u64, u64), [features, readOnly ? features & NEEDED_TO_READ : features])
    },
  },

  set_features: writes(struct({ bits: safeBits, mask: safeBits }), async (object, { bits, mask }) => {
    const known = mask & ALL_FEATURES
    if (known & bits & ~MAY_ENABLE || known & ~bits & ~MAY_DISABLE) fail('EINVAL')
    await header.features.set(object, masked(await header.features.orDefault(object), bits, known))
  }),

  op_features_get: reads(nothing, u64, (object) => opFeatures.orDefault(object)),

  op_features_set: writes(struct({ bits: safeBits, mask: u64 }), async (object, { bits, mask }) => {
    if (mask > allOf(OpFeature)) fail('EINVAL')
    await changeOpFeatures(object, bits, mask)
  }),

  get_flags: reads(s64, u64, async (object, snapId) =>
    snapId === SNAP_HEAD ? header.flags.orDefault(object) : (await snapAt(snapId).get(object)).flags,
  ),

  set_flags: writes(
    struct({ bits: safeBits, mask: safeBits, snapId: trailing(withDefault(s64, SNAP_HEAD)) }),
    async (object, { bits, mask, snapId }) => {
      if (snapId === SNAP_HEAD) return header.flags.set(object, masked(await header.flags.orDefault(object), bits, mask))
      const snap = await snapAt(snapId).get(object)
      await storeSnap(object, { ...snap, flags: masked(snap.flags, bits, mask) })
    },
  ),
}
