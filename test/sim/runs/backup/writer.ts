// The clients of the `backup` workload, and the reader that finds their items in a restored cluster. A writer has keys of its own, and
// never touches a key again after an operation with an unknown outcome.
import type { SimRandom } from '../../../../src/env/sim/mod.ts'
import type { IoCtx } from '../../../../src/librados/mod.ts'
import { uploadOfBytes } from '../../../../src/rgw/http/verified-body.ts'
import type { Store } from '../../../../src/rgw/service/store.ts'
import { allVersions } from '../../../../src/rgw/storage/buckets/versions/list.ts'
import { COLD, KEPT, PLAIN, readData, STRIPE_BYTES } from '../../clients/s3-gateway.ts'
import { checked, dataOf, type Item, type Timeline } from './timeline.ts'

export const POOL = 'loose'
const USERS = 'users'
const SIZES = [20, 500, 500, 3000, STRIPE_BYTES + 500]
const LIVE_MAX = 6

const etagOf = ({ serial }: Item): string => serial.toString(16).padStart(32, '0')

interface Written {
  readonly item: Item
  readonly remove: () => Promise<unknown>
  readonly replace?: () => Promise<Written>
}

export class Writer {
  readonly #store: Store
  readonly #pool: IoCtx
  readonly #timeline: Timeline
  readonly #random: SimRandom
  #live: Written[] = []

  constructor(store: Store, pool: IoCtx, timeline: Timeline, random: SimRandom) {
    this.#store = store
    this.#pool = pool
    this.#timeline = timeline
    this.#random = random
  }

  async step(): Promise<void> {
    const random = this.#random
    if (this.#live.length > random.below(2 * LIVE_MAX)) {
      const [old] = this.#live.splice(random.below(this.#live.length), 1) as [Written]
      if (old.replace && random.chance(0.5)) this.#live.push(await old.replace())
      else await this.#timeline.remove(old.item, old.remove)
      return
    }
    const name = `n${this.#timeline.begin().begun}`
    const kind = random.pick([PLAIN, PLAIN, PLAIN, KEPT, KEPT, POOL, USERS])
    if (kind === USERS) this.#live.push(await this.#user())
    else if (kind === POOL) this.#live.push(await this.#radosObject(name))
    else this.#live.push(await this.#s3Object(kind, kind === KEPT ? random.pick(['a', 'b', 'c']) : name))
  }

  async #user(): Promise<Written> {
    const { users } = this.#store
    const item = await this.#timeline.create(USERS, 0, ({ serial }) => users.create({ uid: `user${serial}`, displayName: 'User' }))
    return { item, remove: () => users.rm(`user${item.serial}`) }
  }

  async #radosObject(oid: string, replaced?: Item): Promise<Written> {
    const write = (item: Item) =>
      this.#pool.operate(oid, (op) =>
        op
          .writeFull(dataOf(item))
          .setXattr('serial', String(item.serial))
          .omapSet([['serial', String(item.serial)]]),
      )
    const item = await this.#timeline.create(`${POOL}/${oid}`, this.#random.pick(SIZES), write, replaced)
    return { item, remove: () => this.#pool.remove(oid), replace: () => this.#radosObject(oid, item) }
  }

  async #s3Object(name: string, key: string, replaced?: Item): Promise<Written> {
    const { buckets, objects, multipart, classes } = this.#store
    const bucket = await buckets.get(name)
    const placement = this.#random.chance(0.2) ? await classes.placementOf(COLD) : undefined
    const options = { metadata: {}, owner: bucket.owner, placement }
    let versionId: string | undefined
    const put = async (item: Item) => {
      const upload = { ...uploadOfBytes(dataOf(item)), digest: () => ({ md5: etagOf(item), checksum: undefined }) }
      const described = { ...options, metadata: { contentType: String(item.serial) } }
      if (this.#random.chance(0.85)) return objects.put(bucket, key, upload, described)
      const uploadId = await multipart.create(bucket, key, described)
      const { etag } = await multipart.putPart(bucket, key, uploadId, 1, upload, undefined, undefined, placement?.pool)
      return multipart.complete(bucket, key, uploadId, [{ number: 1, etag, checksums: new Map() }], {})
    }
    const write = async (item: Item) => ({ versionId } = await put(item))
    const item = await this.#timeline.create(`${name}/${key}`, this.#random.pick(SIZES), write, replaced)
    if (name === KEPT && this.#random.chance(0.2)) await objects.remove(bucket, key)
    const remove = () => objects.remove(bucket, key, undefined, { versionId })
    return { item, remove, ...(name === PLAIN && { replace: () => this.#s3Object(name, key, item) }) }
  }
}

/** Returns the items in a restored bucket. @throws Error if its listing, its heads and its data disagree. */
export async function itemsInBucket(store: Store, timeline: Timeline, source: string, name: string): Promise<number[]> {
  const bucket = await store.buckets.get(name)
  const found: number[] = []
  for await (const { key, id, marker, entry } of allVersions(store.context, store.index, bucket)) {
    if (marker) continue
    const { head } = await store.objects.open(bucket, key, undefined, undefined, id)
    if (head.etag !== entry.etag) throw new Error(`${name}/${key} is listed with ETag ${entry.etag}, but its head has ${head.etag}`)
    found.push(checked(timeline, Number(head.metadata?.contentType), `${source}/${key}`, await readData(store, bucket, key, id)))
  }
  return found
}

export async function itemsInPool(pool: IoCtx, timeline: Timeline): Promise<number[]> {
  const found: number[] = []
  for await (const { oid } of pool.list()) {
    const [data, xattr, { entries }] = await pool.operateRead(oid, (op) => op.read().getXattr('serial').omapGet())
    if (!Buffer.from(xattr).equals(entries[0]?.[1] ?? Buffer.alloc(0)))
      throw new Error(`the xattr and the omap of ${oid} are of two writes`)
    found.push(checked(timeline, Number(Buffer.from(xattr).toString()), `${POOL}/${oid}`, data))
  }
  return found
}

export const itemsAmongUsers = async ({ users }: Store): Promise<number[]> =>
  (await users.ls()).flatMap((uid) => (uid.startsWith('user') ? Number(uid.slice(4)) : []))
