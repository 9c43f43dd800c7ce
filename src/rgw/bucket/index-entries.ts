// The writer of one bucket index shard. An entry (k KEY) holds the RADOS version of its head, and a tombstone (d KEY) holds the version of
// a deletion. Only versions order changes. A change that is older than the stored state has no effect, regardless of the order of arrival.
//
// If the newest version of a key is a delete marker, the key has a tombstone and an entry at o KEY, which object listings do not read.
//
// A tombstone is removed when no older change of its key can arrive: no change is pending, and none was abandoned. An abandoned change is
// recorded as x KEY NUL TAG. That record is permanent, because the gateway that started the change may still be running.

import type { pb } from '../../../proto/mod.ts'
import { isCode } from '../common/errors.ts'
import { EVEN_IF_FULL } from '../common/rados.ts'
import type { StoreContext } from './context.ts'
import { HISTORY_BASE } from './history.ts'
import { BATCH_MAX, type PendingEntry, Progress } from './index-pending.ts'
import { encodeEntry, entryKey, hiddenKey, shardName, splitTagged, tombstoneKey, versionBytes, versionOf } from './layout.ts'

/** The new state of a head. `entry` is undefined if the head was removed. */
export interface Change {
  readonly key: string
  readonly version: number
  readonly entry: pb.RgwDirEntry.$Properties | undefined
}
/** Omap keys that are set together with the changes, even if the changes are outdated. */
export interface ExtraKeys {
  readonly abandoned?: readonly string[]
}
interface Completion {
  readonly pending: PendingEntry
  readonly change: Change
}

/** The omap keys that may hold a newer version than this change. */
const entryNames = (key: string, version: number): string[] => [
  entryKey(key),
  tombstoneKey(key),
  ...(version < HISTORY_BASE ? [] : [hiddenKey(key)]),
]

const RETRIES = 20
/** Tombstones are removed once a shard has been idle for this many linger periods. */
const SWEEP_LINGERS = 50
/** While the bucket is being written, completions are batched for up to this many linger periods. */
const GATHER_LINGERS = 10

/** The interface between a shard and its bucket's pending entries. */
export interface PendingTracker {
  /** Called for each pending entry once its change is durable. */
  end(pending: PendingEntry): void
  /** Reads the keys that have a pending entry. */
  keys(): Promise<Set<string>>
  /** A counter that changes whenever this gateway starts an operation on the bucket. */
  begun(): number
}

export class EntryWriter {
  readonly #context: StoreContext
  readonly #oid: string
  readonly #pendings: PendingTracker
  #completes: Completion[] = []
  readonly #progress = new Progress()
  #flying = false
  #timer: { cancel(): void } | undefined
  /** Whether the timer is for batching completions rather than for a sweep. */
  #gathers = false
  #tombstones = false

  constructor(context: StoreContext, bucketId: string, shard: number, pendings: PendingTracker) {
    this.#context = context
    this.#oid = shardName(bucketId, shard)
    this.#pendings = pendings
  }

  /** The number of completions that are not durable yet. */
  get waiting(): number {
    return this.#progress.left
  }
  get busy(): boolean {
    return this.#flying || this.waiting > 0
  }

  complete(done: Completion): void {
    this.#completes.push(done)
    this.#progress.add()
    this.#pump()
  }

  /** Resolves once all earlier completions are in the index. */
  flush(): Promise<void> {
    const flushed = this.#progress.all()
    this.#pump()
    return flushed
  }

  #pump(): void {
    if (this.#flying) return
    const { completeLingerMs } = this.#context.limits
    if (this.#completes.length === 0) {
      if (this.#tombstones && !this.#timer) this.#later(SWEEP_LINGERS * completeLingerMs, () => void this.#sweep())
    } else if (this.#progress.awaited || this.#completes.length >= BATCH_MAX) void this.#send()
    else if (!this.#gathers) this.#gather(GATHER_LINGERS)
  }
  #gather(lingers: number): void {
    const begun = this.#pendings.begun()
    this.#gathers = true
    this.#later(this.#context.limits.completeLingerMs, () => {
      if (lingers > 1 && this.#pendings.begun() !== begun) this.#gather(lingers - 1)
      else void this.#send()
    })
  }
  #later(delayMs: number, act: () => void): void {
    this.#timer?.cancel()
    this.#timer = this.#context.env.timers.after(delayMs, () => {
      this.#timer = undefined
      if (!this.#flying) act()
    })
  }

  async #send(): Promise<void> {
    this.#flying = true
    this.#gathers = false
    this.#timer?.cancel()
    this.#timer = undefined
    const batch = this.#completes.splice(0, BATCH_MAX)
    const newest = new Map<string, Change>()
    for (const { change } of batch) {
      if (change.version > (newest.get(change.key)?.version ?? -1)) newest.set(change.key, change)
    }
    try {
      await this.apply([...newest.values()])
      for (const { pending } of batch) this.#pendings.end(pending)
    } catch (error) {
      // The entries remain pending. Listings read their heads, and repair the entries once they are stale.
      this.#context.log.warn(
        { shard: this.#oid, entries: batch.length, err: String(error) },
        'bucket index update failed; the entries remain pending',
      )
    } finally {
      this.#flying = false
      this.#progress.finish(batch.length)
      this.#pump()
    }
  }

  /** Writes changes to the shard. They are durable when the promise resolves. Does nothing if the bucket no longer exists. */
  async apply(changes: readonly Change[], { abandoned = [] }: ExtraKeys = {}): Promise<void> {
    let left = changes
    for (let attempt = 0; attempt < RETRIES; attempt++) {
      if (left.length + abandoned.length === 0) return
      if (left.some(({ entry }) => !entry)) this.#tombstones = true
      try {
        await this.#write(left, abandoned)
        return
      } catch (error) {
        if (isCode(error, 'ENOENT')) return
        if (!isCode(error, 'ECANCELED')) throw error
      }
      left = await this.#notOutdated(left)
    }
    throw new Error('cannot update the bucket index: too many concurrent changes; try again')
  }

  #write(changes: readonly Change[], abandoned: readonly string[]): Promise<unknown> {
    const set: [string, Uint8Array | string][] = abandoned.map((name) => [name, ''])
    const removed: string[] = []
    return this.#context.pools.index.operate(
      this.#oid,
      (op) => {
        op.assertExists()
        for (const { key, version: number, entry } of changes) {
          const version = versionBytes(number)
          for (const name of entryNames(key, number)) op.omapCmp(name, 'lt', version)
          const hidden = number < HISTORY_BASE ? [] : [hiddenKey(key)]
          if (entry && !entry.marker) {
            set.push([entryKey(key), encodeEntry(number, entry)])
            removed.push(...hidden)
          } else {
            set.push([tombstoneKey(key), version])
            removed.push(entryKey(key), ...hidden)
            if (entry) set.push([hiddenKey(key), encodeEntry(number, entry)])
          }
        }
        if (removed.length > 0) op.omapRmKeys(removed)
        if (set.length > 0) op.omapSet(set)
      },
      EVEN_IF_FULL,
    )
  }

  async #notOutdated(changes: readonly Change[]): Promise<Change[]> {
    const names = changes.flatMap(({ key, version }) => entryNames(key, version))
    const there = await this.#context.pools.index.omapGetByKeys(this.#oid, names)
    const isNewer = (name: string, version: number): boolean => {
      const value = there.get(name)
      return value === undefined || versionOf(value) < version
    }
    return changes.filter(({ key, version }) => entryNames(key, version).every((name) => isNewer(name, version)))
  }

  async #sweep(): Promise<void> {
    if (this.busy) return
    this.#flying = true
    try {
      // The order matters. A change that was pending when the tombstones were read is either still pending, or has changed the shard's
      // version.
      const [stat, tombs, abandoned] = await this.#context.pools.index.operateRead(this.#oid, (op) =>
        op.stat().omapGet({ prefix: 'd', max: 500 }).omapGet({ prefix: 'x', max: 10_000 }),
      )
      const pending = await this.#pendings.keys()
      const held = new Set(abandoned.entries.map(([name]) => splitTagged(name).key))
      const names = abandoned.more ? [] : tombs.entries.map(([name]) => name)
      const dead = names.filter((name) => !held.has(name.slice(1)) && !pending.has(name.slice(1)))
      if (dead.length > 0) {
        await this.#context.pools.index.operate(this.#oid, (op) => op.assertVersion(stat.version).omapRmKeys(dead))
      }
      this.#tombstones = (dead.length > 0 && tombs.more) || names.some((name) => pending.has(name.slice(1)))
    } catch (error) {
      // The sweep lost a race, or the bucket was deleted. Leftover tombstones only use a little space.
      this.#tombstones = isCode(error, 'ERANGE', 'EOVERFLOW')
    } finally {
      this.#flying = false
      this.#pump()
    }
  }

  stop(): void {
    this.#timer?.cancel()
    this.#timer = undefined
    this.#gathers = false
    this.#tombstones = false
  }
}
