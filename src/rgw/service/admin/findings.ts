// The findings of a bucket check, besides wrong index entries. Damage to one object is recorded here, so that the check continues with the others.
import { pb } from '../../../../proto/mod.ts'
import { compareUtf8 } from '../../../base/mod.ts'
import { isCode } from '../../common/errors.ts'
import { hasLapsed } from '../../storage/buckets/context.ts'
import { pendingEntries } from '../../storage/buckets/index/index.ts'
import { readFirst } from '../../storage/buckets/index/shards/read.ts'
import { type Bucket, type DirEntry, decodeRecord, REFERENCES_PREFIX, stripePrefixOf } from '../../storage/buckets/layout.ts'
import type { Store } from '../store.ts'

export interface NamedVersion {
  readonly name: string
  /** The version ID. Empty in an unversioned bucket, or if it is unknown. */
  readonly instance: string
}
export interface DamagedVersion extends NamedVersion {
  readonly upload_id: string
  readonly rados_object: string
  readonly reason: string
}

export const UNREADABLE = 'the RADOS object cannot be read'
const sorted = <T extends NamedVersion>(list: readonly T[]): T[] => list.toSorted((a, b) => compareUtf8(a.name, b.name))

export class Findings {
  /** The versions that their histories had lost. */
  readonly restored: NamedVersion[] = []
  /** The objects and uploads whose references to shared data were lost. */
  readonly reshared: NamedVersion[] = []
  /** The listed versions whose heads no longer exist. */
  readonly lost: NamedVersion[] = []
  /** The keys that may need a repair, but that a client was changing. */
  readonly busy = new Set<string>()
  readonly #damaged = new Map<string, DamagedVersion>()
  /** Called before a repair removes the last trace of a lost version, because an interrupted repair returns nothing. */
  readonly beforeRemoval: (version: NamedVersion) => void
  readonly #signal: AbortSignal | undefined

  constructor(signal: AbortSignal | undefined, beforeRemoval: Findings['beforeRemoval'] = () => {}) {
    this.#signal = signal
    this.beforeRemoval = beforeRemoval
  }

  /** A later finding about the same RADOS object replaces an earlier finding, unless they name different objects that share data. */
  addDamage(versions: readonly DamagedVersion[]): void {
    for (const version of versions) {
      const { name, instance, rados_object: oid } = version
      const mayBeShared = stripePrefixOf(oid) !== undefined || oid.startsWith(REFERENCES_PREFIX)
      const id = mayBeShared ? JSON.stringify([oid, name, instance]) : oid || name
      if (name !== '' || !this.#damaged.has(id)) this.#damaged.set(id, version)
    }
  }

  /** Runs a step for a key. @returns undefined if the step has met unreadable data. */
  async attempt<T>(name: string, step: () => Promise<T>, oid = '', instance = ''): Promise<T | undefined> {
    this.#signal?.throwIfAborted()
    try {
      return await step()
    } catch (error) {
      if (!isCode(error, 'EIO')) throw error
      this.addDamage([{ name, instance, upload_id: '', rados_object: oid, reason: (error as Error).message }])
      return undefined
    }
  }

  /** Empty lists are left out. */
  toJSON(): {
    damaged_objects?: DamagedVersion[]
    lost_objects?: NamedVersion[]
    restored_versions?: NamedVersion[]
    restored_references?: NamedVersion[]
    busy_objects?: string[]
  } {
    const all = [...this.#damaged.values()]
    const exact = new Set(all.filter((version) => version.rados_object !== '').map(({ name }) => name))
    const damaged = all.filter(({ name, rados_object: oid }) => oid !== '' || name === '' || !exact.has(name))
    return {
      ...(damaged.length > 0 && { damaged_objects: sorted(damaged) }),
      ...(this.lost.length > 0 && { lost_objects: sorted(this.lost) }),
      ...(this.restored.length > 0 && { restored_versions: sorted(this.restored) }),
      ...(this.reshared.length > 0 && { restored_references: sorted(this.reshared) }),
      ...(this.busy.size > 0 && { busy_objects: [...this.busy].sort() }),
    }
  }
}

/** Reads a key's index entry. Returns undefined while a client may be changing the key. */
export async function settledEntry({ context, index }: Store, bucket: Bucket, key: string): Promise<{ entry?: DirEntry } | undefined> {
  for await (const { gateway, startedMs } of pendingEntries(context, bucket.id, { prefix: `${key}\u0000`, after: '' })) {
    if (!hasLapsed(context, gateway, startedMs)) return undefined
  }
  const item = await readFirst(index.directoryOf(bucket), 'ko', key)
  return item?.key === key ? { entry: decodeRecord(pb.RgwDirEntry, item.value, 'an index entry') } : {}
}
