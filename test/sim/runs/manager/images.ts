// The life of images whose removal and flattening are left to the manager. Each task is added once, and must then finish by itself.
import { Buffer } from 'node:buffer'
import type { IoCtx } from '../../../../src/librados/mod.ts'
import { Image, RBD } from '../../../../src/rbd/mod.ts'
import type { Driver } from './driver.ts'

const ORDER = 12
const OBJECTS = 12

/** @returns a check of the image that remains. */
export async function liveImages(driver: Driver, io: IoCtx, prefix: string): Promise<() => Promise<string>> {
  const [parent, child] = [`${prefix}.parent`, `${prefix}.child`]
  const data = Buffer.from(driver.random.bytes(OBJECTS << ORDER))
  const parentId = await RBD.create(io, parent, data.length, { order: ORDER })
  {
    await using image = await Image.open(io, parent)
    await image.write(0, data)
    await image.createSnapshot('s')
    await RBD.clone(io, parent, 's', io, child, { cloneFormat: 2 })
    await image.removeSnapshot('s')
  }
  // A closed image keeps its watch until the OSD has heard of it.
  await driver.until(() =>
    RBD.trash.move(io, parent).then(
      () => true,
      (error) => (error.code === 'EBUSY' ? false : Promise.reject(error)),
    ),
  )
  await driver.run('rbd task add trash remove', { image_id_spec: `${io.poolName}/${parentId}` })
  await driver.pause()

  const image_spec = `${io.poolName}/${child}`
  if (driver.random.chance(0.5)) await driver.run('rbd task add flatten', { image_spec }, 'ENOENT')
  else {
    await driver.run('rbd task add remove', { image_spec }, 'ENOENT')
    // The name is used again as soon as it is free. A task that runs a second time must not remove the new image.
    await driver.until(async () => !(await RBD.list(io)).some(({ name }) => name === child))
    await RBD.create(io, child, data.length, { order: ORDER })
    await using image = await Image.open(io, child)
    await image.write(0, data)
  }
  return async () => {
    await using image = await Image.open(io, child, { readOnly: true })
    if (!data.equals(await image.read(0, data.length))) throw new Error(`${child} has wrong data`)
    return image.id
  }
}

/** Puts an image into the trash of a namespace that has a purge schedule. */
export async function leaveForSchedule(driver: Driver, io: IoCtx): Promise<void> {
  await RBD.namespace.create(io, 'scheduled')
  const inside = await driver.rados.openPool(io.poolName, { namespace: 'scheduled' })
  await RBD.create(inside, 'expired', 1 << ORDER, { order: ORDER })
  await RBD.trash.move(inside, 'expired')
  await driver.run('rbd trash purge schedule add', { level_spec: `${io.poolName}/scheduled/`, interval: '1m' })
}

export async function checkNothingElse(io: IoCtx, ids: readonly string[]): Promise<void> {
  const trashed = await RBD.trash.list(io)
  if (trashed.length > 0) throw new Error(`the trash still has ${trashed.map(({ name }) => name)}`)
  for await (const { oid } of io.list()) {
    const id = /^rbd_(?:data|header|object_map)\.(\w+)/.exec(oid)?.[1]
    if (id !== undefined && !ids.includes(id)) throw new Error(`${oid} belongs to a removed image`)
  }
}
