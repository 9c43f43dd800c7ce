// One shard of a bucket's index: entries k KEY, each with the version of the head that it tells of, and tombstones d KEY with the
// version of a deletion. Nothing but the version decides: whatever is older than what is there has no effect, in whatever order it comes.
//
// A key whose newest version is a delete marker has its entry at o KEY, where listings of objects do not meet it, and a tombstone.
//
// A tombstone goes when no older change of its key can come any more: none is pending, and none has been ended by somebody else
// than its holder (x KEY NUL TAG says so, and stays, for nobody knows what became of the holder).

import type { pb } from '../../../proto/mod.ts'
import { isCode } from '../common/errors.ts'
import { EVEN_IF_FULL } from '../common/rados.ts'
import type { StoreContext } from './context.ts'
import { HISTORY_BASE } from './history.ts'
import { BATCH_MAX, type PendingEntry, Progress } from './index-pending.ts'
import { encodeEntry, entryKey, hiddenKey, shardName, splitTagged, tombstoneKey, versionBytes, versionOf } from './layout.ts'

/** What a head has come to: `entry` undefined: it was removed. */
export interface Change {
  readonly key: string
  readonly version: number
  readonly entry: pb.RgwDirEntry.$Properties | undefined
}
/** Omap keys that are set along with the changes, whatever these come to. */
export interface ExtraKeys {
  readonly abandoned?: readonly string[]
}
interface Completion {
  readonly pending: PendingEntry
  readonly change: Change
}

/** Where a change of this version looks for newer ones. */
const entryNames = (key: string, version: number): string[] => [
  entryKey(key),
  tombstoneKey(key),
  ...(version < HISTORY_BASE ? [] : [hiddenKey(key)]),
]

const RETRIES = 20
/** Idle for so many times the linger, a shard is rid of tombstones. */
const SWEEP_LINGERS = 50
/** While its bucket is being written, a shard's completions gather for up to so many times the linger. */
const GATHER_LINGERS = 10

/** What a shard needs of its bucket's pending entries. */
export interface PendingTracker {
  /** Called for each once its change is durable. */
  end(pending: PendingEntry): void
  /** Reads the keys for which anything is pending. */
  keys(): Promise<Set<string>>
  /** Changes whenever this gateway begins another. */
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
  /** The timer is that of waiting completions, not of a sweep. */
  #gathers = false
  #tombstones = false

  constructor(context: StoreContext, bucketId: string, shard: number, pendings: PendingTracker) {
    this.#context = context
    this.#oid = shardName(bucketId, shard)
    this.#pendings = pendings
  }

  /** Completions that are not durable yet. */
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

  /** Resolves once all that has been completed before is in the index. */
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
      // They stay pending: listing looks at their heads, and repairs the entries once they are stale.
      this.#context.log.warn({ shard: this.#oid, entries: batch.length, err: String(error) }, 'index entries stay pending')
    } finally {
      this.#flying = false
      this.#progress.finish(batch.length)
      this.#pump()
    }
  }

  /** Durable once resolved. A bucket that is gone needs nothing. */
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
    throw new Error('others are always faster')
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
      // In this order: what was pending for a key of these tombstones when they were read is either found to be so, or has changed the shard.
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
      // Lost a race, or the bucket is gone: tombstones cost a little room, nothing else.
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
