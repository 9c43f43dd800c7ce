// Trims removed snapshots. Each old version that a removed snapshot was the newest to need passes to the next older snapshot in its range,
// or is deleted. The snapshot's id then goes to the purge queue, which frees its data.
import { ownCopy } from '../../../base/mod.ts'
import { fragOid, leafOfName, parseKey, ROOT_FRAG, snapKey } from '../format/frag.ts'
import { TABLES, unsealDentry } from '../format/records.ts'
import {
  inodeVersionKey,
  Kept,
  MARKER_VALUE,
  type Marker,
  markerKey,
  markerPrefix,
  parseMarker,
  removedDirectoryKey,
} from '../format/snap-index.ts'
import type { Cache } from '../metadata/cache.ts'
import { LoadNeeded } from '../metadata/errors.ts'
import type { Txn } from '../metadata/txn.ts'
import type { PartHost } from '../runtime/part-host.ts'
import type { Tasks } from '../runtime/tasks.ts'
import type { Fragments } from './fragments.ts'
import type { Purge } from './purge.ts'
import type { Snaps } from './snaps.ts'

/** The number of markers trimmed per batch. */
const TRIM_BATCH = 100
/** Dentries come before directories, whose objects contain them. */
const ORDER: readonly Kept[] = [Kept.dentry, Kept.directory, Kept.inode]

export interface SnapTrimHost extends PartHost {
  readonly cache: Pick<Cache, 'peek'>
  readonly fragments: Pick<Fragments, 'waitUnlessStable'>
  readonly purge: Pick<Purge, 'objects' | 'snapshot'>
  readonly snaps: Pick<Snaps, 'directoryAt' | 'forget' | 'forgetDirectory' | 'heir' | 'nextRemoved'>
  readonly tasks: Pick<Tasks, 'once'>
}

type Change = (txn: Txn) => void
/** Returns the value of a key, or undefined if it is absent. @throws LoadNeeded. */
type ReadKey = (oid: string, key: string) => Uint8Array | undefined

export class SnapTrim {
  readonly #core: SnapTrimHost
  #isRunning = false

  constructor(core: SnapTrimHost) {
    this.#core = core
  }
  tick(): void {
    const snapid = this.#isRunning ? undefined : this.#core.snaps.nextRemoved
    if (snapid === undefined) return
    this.#isRunning = true
    this.#trim(snapid, ORDER)
  }
  #trim(snapid: number, kinds: readonly Kept[]): void {
    const core = this.#core
    const [kind] = kinds
    if (kind === undefined) {
      core.change('snapshot gone', (txn) => {
        core.snaps.forget(txn, snapid)
        core.purge.snapshot(txn, snapid)
      })
      this.#isRunning = false
      this.tick()
      return
    }
    this.#list(markerPrefix(kind, snapid), (keys) => {
      let left = keys.length
      if (left === 0) this.#trim(snapid, kinds.slice(1))
      for (const key of keys) {
        this.#trimMarker(key, parseMarker(kind, snapid, key), () => {
          if (--left === 0) this.#trim(snapid, kinds)
        })
      }
    })
  }
  #list(prefix: string, done: (keys: string[]) => void): void {
    let keys: string[] | undefined
    this.#core.tasks.once(
      () => {
        const listed = keys
        if (listed) return () => done(listed)
        throw new LoadNeeded(
          TABLES.snapIndex,
          { after: prefix, max: TRIM_BATCH },
          ({ entries }) => {
            keys = entries.map(([key]) => key).filter((key) => key.startsWith(prefix))
          },
          'trim',
        )
      },
      (error) => {
        this.#core.log('warn', `cannot list the old versions of a removed snapshot, will retry: ${error.code} ${error.text}`)
        this.#isRunning = false
      },
    )
  }

  /** A version that cannot be read loses only its marker. It then stays where older snapshots find it. */
  #trimMarker(key: string, marker: Marker, done: () => void): void {
    const core = this.#core
    const read = keyReader(key)
    const finish = (change?: Change): void => {
      core.change('old version', (txn) => {
        txn.put(TABLES.snapIndex, key, undefined)
        change?.(txn)
      })
      done()
    }
    core.tasks.once(
      () => {
        const change = marker.kind === Kept.directory ? this.#passDirectory(marker) : this.#passVersion(marker, read)
        return () => finish(change)
      },
      ({ code, text }) => {
        // ESTALE means that the directory has been purged, together with its old versions.
        if (code !== 'ESTALE') core.log('warn', `cannot trim the old version ${JSON.stringify(key)}, which stays: ${code} ${text}`)
        finish()
      },
    )
  }
  /** Returns the object that holds the versions of a dentry or inode, and the key of the version that ends at a snapshot. */
  #placeOf({ kind, ino, key = '' }: Marker): { oid: string; keyAt(last: number): string } {
    if (kind === Kept.inode) return { oid: TABLES.snapIndex, keyAt: (last) => inodeVersionKey(ino, last) }
    const { cache, fragments, snaps } = this.#core
    const name = parseKey(key)?.name ?? ''
    const oid = fragOid(ino, leafOfName(snaps.directoryAt(ino), name))
    const dir = cache.peek(ino)
    if (dir) fragments.waitUnlessStable(dir)
    return { oid, keyAt: (last) => snapKey(name, last) }
  }
  #passVersion(marker: Marker, read: ReadKey): Change | undefined {
    const { oid, keyAt } = this.#placeOf(marker)
    const key = keyAt(marker.last)
    const value = read(oid, key)
    if (!value) return undefined
    const heir = this.#core.snaps.heir(unsealDentry(value, oid, key).first, marker.last)
    // The ranges that format 3 and earlier stored can overlap at a snapshot of another directory. The older version must then stay.
    const isNeeded = heir > 0 && !read(oid, keyAt(heir))
    return (txn) => {
      txn.put(oid, key, undefined)
      if (!isNeeded) return
      txn.put(oid, keyAt(heir), value)
      txn.put(TABLES.snapIndex, markerKey({ ...marker, last: heir, ...(marker.key !== undefined && { key: keyAt(heir) }) }), MARKER_VALUE)
    }
  }
  #passDirectory(marker: Marker): Change {
    const { purge, snaps } = this.#core
    const { ino, born, frags } = snaps.directoryAt(marker.ino)
    const heir = snaps.heir(born, marker.last)
    if (heir > 0) return (txn) => txn.put(TABLES.snapIndex, markerKey({ ...marker, last: heir }), MARKER_VALUE)
    const oids = [...new Set([ROOT_FRAG, ...frags])].map((code) => fragOid(ino, code))
    return (txn) => {
      txn.put(TABLES.snapIndex, removedDirectoryKey(ino), undefined)
      snaps.forgetDirectory(ino)
      purge.objects(txn, ino, oids)
    }
  }
}

/** Returns a function that reads keys for one task, and keeps the values across the task's runs. */
function keyReader(task: string): ReadKey {
  const values = new Map<string, Uint8Array | undefined>()
  return (oid, key) => {
    const id = `${oid} ${key}`
    if (values.has(id)) return values.get(id)
    throw new LoadNeeded(oid, { keys: [key] }, ({ entries: [entry] }) => void values.set(id, entry && ownCopy(entry[1])), task)
  }
}
