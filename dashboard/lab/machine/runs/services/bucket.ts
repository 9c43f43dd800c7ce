// The bucket service: each client runs the store of an S3 gateway, and each name is a key of one bucket.
import { utf8 } from '../../../../../src/base/mod.ts'
// The module's mod.ts also loads the HTTP server, which needs Node.
import { putObject } from '../../../../../src/rgw/service/admin/objects.ts'
import { openStore } from '../../../../../src/rgw/service/admin/open-store.ts'
import { BUCKET, LARGE, STRIPE_BYTES } from './contents.ts'
import type { Service } from './types.ts'
import { textOf } from './values.ts'

const DATA_POOL = 'default.rgw.buckets.data'

export const bucketService: Service = {
  pool: DATA_POOL,
  async create(admin, pgNum) {
    const store = await openStore(admin.env, {
      // The other pools get one PG each, so that the stage stays readable.
      createPool: (name, options) => admin.createPool(name, { ...options, pgNum: name === DATA_POOL ? pgNum : 1 }),
      openPool: (name) => admin.openPool(name),
    })
    store.context.options.set('rgw_obj_stripe_size_bytes', STRIPE_BYTES)
    await store.users.create({ uid: 'owner', displayName: 'Owner', keyless: true })
    await store.buckets.create(BUCKET, 'owner', 0)
    const video = new Uint8Array(LARGE.bytes)
    video.set(utf8('a video'))
    await putObject(store, BUCKET, LARGE.key, video)
    await store.stop()
  },
  async open(rados) {
    const store = await openStore(rados.env, rados)
    return {
      async read(key) {
        const bucket = await store.buckets.get(BUCKET)
        const opened = await store.objects.open(bucket, key, { offset: 0, length: undefined })
        let first: Uint8Array | undefined
        for await (const chunk of store.objects.read(bucket, opened, 0, opened.head.size)) first ??= chunk
        return textOf(first ?? new Uint8Array())
      },
      write: (key, value) => putObject(store, BUCKET, key, utf8(value)),
    }
  },
}
