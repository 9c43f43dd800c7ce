// A user's bucket list. The omap of one object lists the buckets, and its header counts them. Both change atomically, so the cost of
// creating a bucket does not depend on the number of buckets.

import { pb } from '../../../proto/mod.ts'
import { SepiolaError } from '../../base/mod.ts'
import { isCode } from '../common/errors.ts'
import { EVEN_IF_FULL } from '../common/rados.ts'
import { type StoreContext, sleep } from './context.ts'
import { type Bucket, decodeRecord, encodeRecord, userBuckets } from './layout.ts'

export interface UserBucket {
  readonly name: string
  readonly createdMs: number
}

/** The bucket names that start with `prefix` and sort after `after`. */
export interface BucketRange {
  readonly prefix?: string
  readonly after?: string
}

interface BucketListState {
  readonly count: number
  readonly has: boolean
  /** Undefined if the list object does not exist yet. */
  readonly version: number | undefined
}

const ATTEMPTS = 50

export class OwnedBuckets {
  readonly #context: StoreContext
  /** The latest change in progress for each owner. This gateway serialises its own changes to avoid conflicts. */
  readonly #changes = new Map<string, Promise<void>>()

  constructor(context: StoreContext) {
    this.#context = context
  }

  async *#named(owner: string, range: BucketRange = {}): AsyncGenerator<[string, Uint8Array]> {
    try {
      yield* this.#context.pools.users.omapEntries(userBuckets(owner), range)
    } catch (error) {
      if (!isCode(error, 'ENOENT')) throw error
    }
  }
  /** Lists up to `max` buckets, sorted by name. */
  async list(owner: string, range: BucketRange = {}, max = Number.POSITIVE_INFINITY): Promise<UserBucket[]> {
    const found: UserBucket[] = []
    for await (const [name, value] of this.#named(owner, range)) {
      if (found.length === max) break
      found.push({ name, createdMs: decodeRecord(pb.RgwUserBucket, value, "an entry of a user's bucket list").createdMs })
    }
    return found
  }
  /** Whether a user has at least `number` buckets. Earlier releases do not update the counter, so the list is checked too. */
  async has(owner: string, number: number): Promise<boolean> {
    return (await this.#look(owner, '')).count >= number && (await this.list(owner)).length >= number
  }

  async #look(owner: string, name: string): Promise<BucketListState> {
    const { users } = this.#context.pools
    try {
      const [stat, header, found] = await users.operateRead(userBuckets(owner), (op) => op.stat().omapGetHeader().omapGetByKeys([name]))
      const { version } = stat
      const has = found.has(name)
      if (header.byteLength > 0) return { count: decodeRecord(pb.RgwUserBuckets, header, "a user's bucket count").count, has, version }
      // An earlier release wrote this list without a counter.
      let count = 0
      for await (const _ of this.#named(owner)) count++
      return { count, has, version }
    } catch (error) {
      if (isCode(error, 'ENOENT')) return { count: 0, has: false, version: undefined }
      throw error
    }
  }

  add(bucket: Bucket): Promise<void> {
    return this.#change(bucket, encodeRecord(pb.RgwUserBucket, { id: bucket.id, createdMs: bucket.createdMs }))
  }
  remove(bucket: Pick<Bucket, 'owner' | 'name'>): Promise<void> {
    return this.#change(bucket, undefined)
  }

  #change(bucket: Pick<Bucket, 'owner' | 'name'>, value: Uint8Array | undefined): Promise<void> {
    const { owner } = bucket
    const before = this.#changes.get(owner) ?? Promise.resolve()
    const change = before
      .catch(() => {})
      .then(() => this.#write(bucket, value))
      .finally(() => {
        if (this.#changes.get(owner) === change) this.#changes.delete(owner)
      })
    this.#changes.set(owner, change)
    return change
  }

  async #write({ owner, name }: Pick<Bucket, 'owner' | 'name'>, value: Uint8Array | undefined): Promise<void> {
    const { env, pools } = this.#context
    for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
      const { count, has, version } = await this.#look(owner, name)
      if (!value && !has) return
      const header = encodeRecord(pb.RgwUserBuckets, { count: Math.max(0, count + (value ? 1 : 0) - (has ? 1 : 0)) })
      try {
        await pools.users.operate(
          userBuckets(owner),
          (op) => {
            if (version === undefined) op.create({ exclusive: true })
            else op.assertVersion(version)
            op.omapSetHeader(header)
            if (value) op.omapSet([[name, value]])
            else op.omapRmKeys([name])
          },
          value ? {} : EVEN_IF_FULL,
        )
        return
      } catch (error) {
        if (!isCode(error, 'ERANGE', 'EOVERFLOW', 'EEXIST', 'ENOENT')) throw error
      }
      await sleep(env.timers, env.random.below(5 * (attempt + 1)))
    }
    throw new SepiolaError('EAGAIN', `cannot update the bucket list of user '${owner}': too many concurrent changes; try again`)
  }
}
