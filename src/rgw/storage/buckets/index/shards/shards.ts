// The shards of one bucket, as a gateway writes to them. A write is routed by the cached directory. If its shard is frozen, the write waits
// for the replacement, and makes the replacement itself if none appears.
import { forEachLimit, reportedElsewhere } from '../../../../../base/mod.ts'
import { sleep } from '../../../../../env/mod.ts'
import { S3Error } from '../../../../common/errors.ts'
import { objectExists } from '../../../../common/rados.ts'
import type { StoreContext } from '../../context.ts'
import { type Bucket, splitTagged } from '../../layout.ts'
import { Directory, includes, objectOf, type Shard, type ShardList, shardFor } from './directory.ts'
import { ATTEMPTS, type Draft, ShardEditor } from './editor.ts'
import { writeFormat2 } from './format-2.ts'
import { Upkeep } from './upkeep.ts'
import { type Change, isKnown, writeChanges } from './write.ts'

const CHANGES_PER_WRITE = 200
const WRITES_AT_A_TIME = 8
/** A write waits for this many linger periods for another gateway to replace a frozen shard. */
const FROZEN_LINGERS = 20

export class Shards {
  readonly directory: Directory
  readonly upkeep: Upkeep
  readonly #editor: ShardEditor

  constructor(context: StoreContext, bucketId: string) {
    this.directory = new Directory(context, bucketId)
    this.#editor = new ShardEditor(context)
    this.upkeep = new Upkeep(this.directory, this.#editor)
  }

  /** Returns undefined if the directory has been removed with its bucket. */
  async #list(bucket: Bucket): Promise<ShardList | undefined> {
    const known = await this.directory.get()
    if (known.version !== undefined || !bucket.ranged) return known
    const list = await this.directory.reload()
    return list.version === undefined ? undefined : list
  }

  /** Writes changes of distinct keys. They are durable when the promise resolves. Does nothing if the bucket no longer exists. */
  async apply(bucket: Bucket, changes: readonly Change[], attempt = 0): Promise<void> {
    if (attempt === ATTEMPTS) throw new S3Error('OperationAborted')
    const list = await this.#list(bucket)
    if (!list) return
    const hasDirectory = list.version !== undefined
    const byObject = Map.groupBy(changes, ({ key }) => objectOf(bucket.id, shardFor(list, key), key))
    await forEachLimit(byObject, WRITES_AT_A_TIME, async ([oid, all]) => {
      const shard = shardFor(list, (all[0] as Change).key)
      const target = { directory: this.directory, editor: this.#editor, shard, oid }
      for (let at = 0; at < all.length; at += CHANGES_PER_WRITE) {
        const some = all.slice(at, at + CHANGES_PER_WRITE)
        if (!(await (hasDirectory ? writeChanges(target, some) : writeFormat2(target, bucket, some)))) {
          if (await this.#awaitReplacement(list, shard, oid)) await this.apply(bucket, all.slice(at), attempt + 1)
          return
        }
        this.upkeep.noteWrite(shard, some.length)
        if (some.some((change) => !isKnown(change) || !change.entry || change.entry.marker)) this.upkeep.noteTombstones(hasDirectory)
      }
    })
  }

  /**
   * Sets the omap key of an upload or an abandoned change, or removes it. A full cluster refuses only a new upload. @returns false if the
   * bucket no longer exists.
   */
  async setTagged(bucket: Bucket, name: string, value: Uint8Array | undefined): Promise<boolean> {
    const needsSpace = value !== undefined && name.startsWith('m')
    const apply = ({ rows }: Draft): void => void (value ? rows.set(name, value) : rows.delete(name))
    for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
      const list = await this.#list(bucket)
      if (!list) return false
      const shard = shardFor(list, name.slice(1))
      const oid = objectOf(bucket.id, shard, splitTagged(name).key)
      if (await this.#editor.edit(shard, oid, { names: [name], needsSpace, apply })) {
        if (value) this.upkeep.noteWrite(shard, 1)
        return true
      }
      if (!(await this.#awaitReplacement(list, shard, oid))) return false
    }
    throw new S3Error('OperationAborted')
  }

  /** Called after a shard has refused a write. @param used the directory that named it. @returns false if the bucket is being removed. */
  async #awaitReplacement(used: ShardList, shard: Shard, oid: string): Promise<boolean> {
    const { env, limits, pools } = this.directory.context
    for (let waits = 0; ; waits++) {
      await this.upkeep.rewriteOf(shard)?.catch(reportedElsewhere)
      const exists = await objectExists(pools.index, oid)
      const list = await this.directory.reload()
      if (!includes(list, shard) || (used.version === undefined && list.version !== undefined)) return true
      if (!exists || list.version === undefined) return false
      if (waits === FROZEN_LINGERS) return this.upkeep.rewrite([shard], true).then(() => true)
      await sleep(env.timers, limits.completeLingerMs)
    }
  }
}
