// The image service: each name is an offset in one block image. A client opens the image at its first read or write.
import { utf8 } from '../../../../../src/base/mod.ts'
import { createImage, Image } from '../../../../../src/rbd/mod.ts'
import { IMAGE, IMAGE_BYTES } from './contents.ts'
import type { Service } from './types.ts'
import { offsetOf, READ_BYTES, textOf } from './values.ts'

const POOL = 'rbd'

export const imageService: Service = {
  pool: POOL,
  async create(admin, pgNum) {
    await admin.createPool(POOL, { pgNum, application: 'rbd' })
    // Without the exclusive lock and the object map, the messages show only how data is located.
    await createImage(await admin.openPool(POOL), IMAGE, IMAGE_BYTES, { features: ['layering'] })
  },
  async open(rados) {
    const pool = await rados.openPool(POOL)
    let opened: Promise<Image> | undefined
    const image = (): Promise<Image> => (opened ??= Image.open(pool, IMAGE))
    return {
      read: async (offset) => textOf(await (await image()).read(offsetOf(offset), READ_BYTES)),
      write: async (offset, value) => (await image()).write(offsetOf(offset), utf8(value), { fua: true }),
    }
  },
}
