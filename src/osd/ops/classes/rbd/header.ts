// Methods on an image's header: creation, size, data layout and timestamps.
import {
  bits64,
  ImageFeature,
  SNAP_HEAD,
  s64,
  str,
  struct,
  time,
  timeOf,
  trailing,
  u8,
  u64,
  withDefault,
} from '../../../../ceph/encoding/mod.ts'
import { fail } from '../../result.ts'
import { nothing, reads, writes } from '../encodings.ts'
import { Field } from '../fields.ts'
import type { ClassObject, ObjectClass } from '../types.ts'
import { ALL_FEATURES, requireFeature } from './features.ts'
import { header, snapAt } from './keys.ts'

const NO_POOL = -1
const poolOrNone = withDefault(s64, NO_POOL)

const order = new Field('order', u8)
const objectPrefix = new Field('object_prefix', str)
const dataPool = new Field('data_pool_id', poolOrNone)
const stripeUnit = new Field('stripe_unit', u64)
const stripeCount = new Field('stripe_count', withDefault(u64, 1))
const created = new Field('create_timestamp', time)
const accessed = new Field('access_timestamp', time)
const modified = new Field('modify_timestamp', time)

const newImage = struct({ size: bits64, order: u8, features: u64, objectPrefix: str, dataPool: trailing(poolOrNone) })
const striping = struct({ unit: u64, count: u64 })

async function stamp(object: ClassObject, field: typeof created): Promise<void> {
  if (!object.exists) fail('ENOENT')
  await field.set(object, timeOf(object.nowMs))
}

export const headerMethods: ObjectClass = {
  create: writes(newImage, async (object, image) => {
    if (image.features > ALL_FEATURES) fail('ENOSYS')
    if (image.objectPrefix === '') fail('EINVAL')
    if (await objectPrefix.has(object)) fail('EEXIST')
    const hasDataPool = (image.features & ImageFeature['data-pool']) !== 0
    if (image.features & ImageFeature.operations || hasDataPool !== (image.dataPool !== NO_POOL)) fail('EINVAL')
    await header.size.set(object, image.size)
    await header.features.set(object, image.features)
    await header.snapSeq.set(object, 0)
    await order.set(object, image.order)
    await objectPrefix.set(object, image.objectPrefix)
    if (hasDataPool) await dataPool.set(object, image.dataPool)
    for (const field of [created, accessed, modified]) await stamp(object, field)
  }),

  get_size: reads(s64, struct({ order: u8, size: bits64 }), async (object, snapId) => ({
    order: await order.get(object),
    size: snapId === SNAP_HEAD ? await header.size.get(object) : BigInt((await snapAt(snapId).get(object)).size),
  })),

  // Shrinking a clone reduces its parent overlap, and growing it again does not restore the overlap.
  set_size: writes(bits64, async (object, size) => {
    const before = await header.size.get(object)
    await header.size.set(object, size)
    if (size >= before) return
    const parent = await header.parent.orDefault(object)
    if ((parent.headOverlap ?? 0) > size) await header.parent.set(object, { ...parent, headOverlap: Number(size) })
  }),

  get_object_prefix: reads(nothing, str, (object) => objectPrefix.get(object)),
  get_data_pool: reads(nothing, s64, (object) => dataPool.orDefault(object)),

  get_stripe_unit_count: reads(nothing, striping, async (object) => {
    await requireFeature(object, 'striping')
    return {
      unit: (await stripeUnit.find(object)) ?? 2 ** ((await order.find(object)) ?? fail('EIO')),
      count: await stripeCount.orDefault(object),
    }
  }),

  set_stripe_unit_count: writes(striping, async (object, { unit, count }) => {
    if (unit === 0 || count === 0) fail('EINVAL')
    await requireFeature(object, 'striping')
    if (2 ** (await order.get(object)) % unit !== 0) fail('EINVAL')
    await stripeUnit.set(object, unit)
    await stripeCount.set(object, count)
  }),

  get_create_timestamp: reads(nothing, time, (object) => created.orDefault(object)),
  get_access_timestamp: reads(nothing, time, (object) => accessed.orDefault(object)),
  get_modify_timestamp: reads(nothing, time, (object) => modified.orDefault(object)),
  set_access_timestamp: writes(nothing, (object) => stamp(object, accessed)),
  set_modify_timestamp: writes(nothing, (object) => stamp(object, modified)),
}
