// The clients of the `backup` workload that write to an image and to a file system, and the readers of what was restored.
import { dirname } from 'node:path/posix'
import { FileSystem } from '../../../../src/cephfs/mod.ts'
import type { SimRandom } from '../../../../src/env/sim/mod.ts'
import type { Rados } from '../../../../src/librados/mod.ts'
import { Image, RBD } from '../../../../src/rbd/mod.ts'
import { checked, dataOf, type Item, type Timeline } from './timeline.ts'

export const [IMAGE, FILES] = ['image', 'files']
const POOL = 'rbd'
/** Each item of the image has a slot of its own. Neighbouring items are in different objects. */
const SLOT_BYTES = 32
const OBJECTS = 4
const OBJECT_ORDER = 17
const offsetOf = ({ serial }: Item): number => ((serial % OBJECTS) << OBJECT_ORDER) + Math.floor(serial / OBJECTS) * SLOT_BYTES
const FOLDERS = ['/a', '/b']

export async function createVolumes(rados: Rados): Promise<void> {
  await rados.createPool(POOL, { pgNum: 2, application: 'rbd' })
  await RBD.create(await rados.openPool(POOL), IMAGE, OBJECTS << OBJECT_ORDER, { order: OBJECT_ORDER })
  await rados.monCommand({ prefix: 'fs volume create', name: 'cephfs' })
}

/** Returns a function that makes one change. */
export async function imageWriter(rados: Rados, timeline: Timeline, random: SimRandom): Promise<() => Promise<void>> {
  const image = await Image.open(await rados.openPool(POOL), IMAGE, { watchTimeoutMs: 3000 })
  const live: Item[] = []
  return async () => {
    const old = live.length > random.below(8) ? live.shift() : undefined
    if (old) await timeline.remove(old, () => image.write(offsetOf(old), Buffer.alloc(SLOT_BYTES)))
    else live.push(await timeline.create(IMAGE, SLOT_BYTES, (item) => image.write(offsetOf(item), dataOf(item))))
  }
}

export async function fileWriter(rados: Rados, timeline: Timeline, random: SimRandom): Promise<() => Promise<void>> {
  const fs = await FileSystem.mount(rados)
  for (const folder of FOLDERS) await fs.mkdir(folder, { recursive: true })
  const pathOf = ({ serial }: Item): string => `${FOLDERS[serial % FOLDERS.length]}/${serial}`
  /** A crash of both the client and the MDS can undo a change to a directory until the directory is synced. */
  const durably = async (item: Item, change: Promise<void>): Promise<void> => {
    await change
    const folder = await fs.open(dirname(pathOf(item)))
    await folder.sync().finally(folder.close)
  }
  const publish = async (item: Item): Promise<void> => {
    await fs.writeFile(`/draft${item.serial}`, dataOf(item), { flush: true })
    await durably(item, fs.rename(`/draft${item.serial}`, pathOf(item)))
  }
  const live: Item[] = []
  return async () => {
    const old = live.length > random.below(8) ? live.shift() : undefined
    if (old) await timeline.remove(old, () => durably(old, fs.unlink(pathOf(old))))
    else live.push(await timeline.create(FILES, random.pick([20, 70_000]), publish))
  }
}

export async function itemsInVolumes(rados: Rados, timeline: Timeline): Promise<number[]> {
  const image = await Image.open(await rados.openPool(POOL), IMAGE)
  const bytes = await image.read(0, OBJECTS << OBJECT_ORDER)
  const found = timeline.items.flatMap((item) => {
    const slot = bytes.subarray(offsetOf(item), offsetOf(item) + SLOT_BYTES)
    return item.place === IMAGE && slot.some((byte) => byte !== 0) ? checked(timeline, item.serial, IMAGE, slot) : []
  })
  const fs = await FileSystem.mount(rados)
  const present = await fs.readdir('/')
  for (const folder of FOLDERS.filter((path) => present.includes(path.slice(1))))
    for (const name of await fs.readdir(folder)) found.push(checked(timeline, Number(name), FILES, await fs.readFile(`${folder}/${name}`)))
  return found
}
