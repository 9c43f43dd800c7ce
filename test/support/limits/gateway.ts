// The gateway's administrative calls that take a signal.
import { checkBucket, chownBucket, openStore, putObject, removeBucket, renameUser, type Store } from '../../../src/rgw/mod.ts'
import { filled, type Limit, type Row, type Rows, type Stage } from './stage.ts'

const stores = new WeakMap<Stage, Store>()

/** The user and its bucket have the same name. */
const onBucket = (call: (store: Store, name: string, limit: Limit) => Promise<unknown>): Row => ({
  limits: ['signal'],
  isNative: true,
  async prepare(stage, name) {
    const store = stores.get(stage) ?? (await openStore(stage.rados.env, stage.rados))
    stores.set(stage, store)
    await store.users.create({ uid: name, displayName: name })
    await store.buckets.create(name, name, 0)
    await putObject(store, name, 'key', filled('a'))
    return { call: (limit) => call(store, name, limit) }
  },
})

export const gatewayRows: Rows = {
  checkBucket: onBucket((store, name, limit) => checkBucket(store, name, { fix: true, heads: true, ...limit })),
  chownBucket: onBucket((store, name, limit) => chownBucket(store, name, name, '', limit)),
  removeBucket: onBucket((store, name, limit) => removeBucket(store, name, { purge: true, ...limit })),
  renameUser: onBucket((store, name, limit) => renameUser(store, name, `${name}-new`, limit)),
}
