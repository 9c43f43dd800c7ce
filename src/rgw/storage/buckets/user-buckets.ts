// A user's bucket list. The omap of one object lists the buckets, and its header counts them. Both change atomically, so the cost of
// creating a bucket does not depend on the number of buckets.
//
// The list follows the buckets' records. It is exact even after a crash, because every change is logged first (bucket-changes.ts).

import { pb } from '../../../../proto/mod.ts'
import { compareUtf8, equalBytes, forEachLimit, reportedElsewhere, SepiolaError } from '../../../base/mod.ts'
import { sleep } from '../../../env/mod.ts'
import { isAbsentObject } from '../../../librados/pool/holes.ts'
import { isCode, S3Error } from '../../common/errors.ts'
import { EVEN_IF_FULL, type IoCtx } from '../../common/rados.ts'
import { threadsOf } from '../../common/threads/mod.ts'
import { endChange, logChange, type OwnedName, readChanges } from './bucket-changes.ts'
import type { StoreContext } from './context.ts'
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
  readonly entry: Uint8Array | undefined
  /** Undefined if the list object does not exist yet. */
  readonly version: number | undefined
}

const ATTEMPTS = 50
const AT_A_TIME = 16

/** Reads a bucket's record as it is stored. @param users the namespace of the lists. */
export async function readRecord(users: IoCtx, name: string): Promise<Bucket | undefined> {
  try {
    return decodeRecord(pb.RgwBucket, await users.withNamespace('root').read(name), 'a bucket record')
  } catch (error) {
    if (isAbsentObject(error)) return undefined
    throw error
  }
}
const belongsInList = (bucket: Bucket | undefined, owner: string): bucket is Bucket => bucket?.owner === owner && !bucket.unlinked
const isSame = (a: Uint8Array | undefined, b: Uint8Array | undefined): boolean => (a && b ? equalBytes(a, b) : a === b)
/** Whether a write that failed with this error can no longer take effect. */
const isRefusal = (error: unknown): boolean =>
  error instanceof S3Error || isCode(error, 'EEXIST', 'ENOENT', 'ERANGE', 'EOVERFLOW', 'ENOSPC', 'EDQUOT')

async function* entriesOf(users: IoCtx, owner: string, range: BucketRange = {}): AsyncGenerator<[string, Uint8Array]> {
  try {
    yield* users.omapEntries(userBuckets(owner), range)
  } catch (error) {
    if (!isCode(error, 'ENOENT')) throw error
  }
}

/**
 * Lists up to `max` of an owner's buckets, sorted by name. It reads only the records of the buckets that are being changed.
 * @param finishRename completes the rename of a bucket, which then has only its new name.
 */
export async function listOwned(
  users: IoCtx,
  owner: string,
  range: BucketRange = {},
  max = Number.POSITIVE_INFINITY,
  finishRename?: (name: string) => Promise<unknown>,
): Promise<UserBucket[]> {
  const { prefix = '', after = '' } = range
  // The log is read first, so that a change that ends between the two reads is found in the list.
  const changing = new Set((await readChanges(users, owner)).map(({ name }) => name))
  const found: UserBucket[] = []
  for await (const [name, value] of entriesOf(users, owner, range)) {
    if (found.length === max) break
    if (!changing.has(name))
      found.push({ name, createdMs: decodeRecord(pb.RgwUserBucket, value, "an entry of a user's bucket list").createdMs })
  }
  if (changing.size === 0) return found
  let renaming: string | undefined
  await forEachLimit(changing, AT_A_TIME, async (name) => {
    const bucket = await readRecord(users, name)
    if (bucket?.renamedTo) renaming = name
    const isInRange = name.startsWith(prefix) && compareUtf8(name, after) > 0
    if (isInRange && belongsInList(bucket, owner)) found.push({ name, createdMs: bucket.createdMs })
  })
  if (renaming !== undefined && finishRename) return finishRename(renaming).then(() => listOwned(users, owner, range, max, finishRename))
  return found.sort((a, b) => compareUtf8(a.name, b.name)).slice(0, max)
}

export class OwnedBuckets {
  readonly #context: StoreContext
  /** The latest change in progress for each owner. This gateway serialises its own changes to avoid conflicts. */
  readonly #changes = new Map<string, Promise<void>>()

  constructor(context: StoreContext) {
    this.#context = context
  }

  /** Whether a user has at least `number` buckets. The counter can be wrong after a crash, so the list decides. */
  async has(owner: string, number: number): Promise<boolean> {
    const { users } = this.#context.pools
    const atMost = (await readChanges(users, owner)).length + (await this.#look(owner, '')).count
    return atMost >= number && (await listOwned(users, owner)).length >= number
  }

  async #look(owner: string, name: string): Promise<BucketListState> {
    const { users } = this.#context.pools
    try {
      const [stat, header, found] = await users.operateRead(userBuckets(owner), (op) => op.stat().omapGetHeader().omapGetByKeys([name]))
      const { version } = stat
      const entry = found.get(name)
      if (header.byteLength > 0) return { count: decodeRecord(pb.RgwUserBuckets, header, "a user's bucket count").count, entry, version }
      // An earlier release wrote this list without a counter.
      let count = 0
      for await (const _ of entriesOf(users, owner)) count++
      return { count, entry, version }
    } catch (error) {
      if (isAbsentObject(error)) return { count: 0, entry: undefined, version: undefined }
      throw error
    }
  }

  /**
   * Runs `act`, which may change the records of these buckets, and then updates the lists. If the outcome of `act` is unknown, the change
   * stays in the log until leftovers.ts completes it. @param deletedId the ID of the bucket that `act` deletes.
   */
  async follow<T>(names: readonly OwnedName[], act: () => Promise<T>, deletedId?: string): Promise<T> {
    const keys = await logChange(this.#context, names, deletedId)
    const end = async (): Promise<void> => {
      for (const name of names) await this.#settle(name)
      await endChange(this.#context, keys)
    }
    const result = await act().catch(async (error: unknown) => {
      if (isRefusal(error)) await end()
      throw error
    })
    await end()
    return result
  }

  /** The record is read again after each write, because that write may have overtaken the write of a later change. */
  async #settle(place: OwnedName): Promise<void> {
    const wanted = async (): Promise<Uint8Array | undefined> => {
      const bucket = await readRecord(this.#context.pools.users, place.name)
      return belongsInList(bucket, place.owner) ? encodeRecord(pb.RgwUserBucket, { id: bucket.id, createdMs: bucket.createdMs }) : undefined
    }
    for (let value = await wanted(); ; ) {
      await this.#change(place, value)
      const current = await wanted()
      if (isSame(current, value)) return
      value = current
    }
  }

  #change(bucket: OwnedName, value: Uint8Array | undefined): Promise<void> {
    const { owner } = bucket
    const before = this.#changes.get(owner) ?? Promise.resolve()
    const change = before
      .catch(reportedElsewhere)
      .then(() => threadsOf(this.#context).inTurn(() => this.#write(bucket, value), userBuckets(owner)))
      .finally(() => {
        if (this.#changes.get(owner) === change) this.#changes.delete(owner)
      })
    this.#changes.set(owner, change)
    return change
  }

  async #write({ owner, name }: OwnedName, value: Uint8Array | undefined): Promise<void> {
    const { env, pools } = this.#context
    for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
      const { count, entry, version } = await this.#look(owner, name)
      if (isSame(value, entry)) return
      const header = encodeRecord(pb.RgwUserBuckets, { count: Math.max(0, count + (value ? 1 : 0) - (entry ? 1 : 0)) })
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
          EVEN_IF_FULL,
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
