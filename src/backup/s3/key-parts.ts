// Follows the RADOS objects of one key while a bucket is restored, and removes the versions that damage has left incomplete.
import { pb } from '../../../proto/mod.ts'
import { absent, type IoCtx } from '../../librados/mod.ts'
import type { Store } from '../../rgw/service/store.ts'
import { type Bucket, clientVersionId, historyName, readWholeHistory, replaceHistory } from '../../rgw/stored-format.ts'
import { joinKey } from '../pools/records.ts'
import type { BackupRecord, RestoreContext, SectionReader } from '../section.ts'
import { bucketOf, isHole, itemName, ONLY_VERSION } from './bucket-section.ts'

const IN_GAP = 'some of its records are damaged in the backup'

export interface KeyTarget {
  readonly store: Store
  readonly bucket: Bucket
  placeOf(record: BackupRecord): Promise<{ io: IoCtx; oid: string }>
}

/** An older version must not take the place of a lost version unnoticed, so the newest becomes a delete marker. */
const asMarker = ({ v, compat, id, isNull, foreignId, entry }: pb.RgwVersion): pb.RgwVersion =>
  pb.RgwVersion.decode(
    pb.RgwVersion.encode({ v, compat, id, isNull, foreignId, marker: true, entry: { mtimeMs: entry?.mtimeMs, owner: entry?.owner } }),
  )

export class KeyParts {
  readonly key: string
  #hasHistory = false
  readonly #heads = new Set<string>()
  /** The reasons by the version part of the record keys, which is empty for the history. */
  readonly #lost = new Map<string, string>()

  constructor(key: string) {
    this.key = key
  }

  get isIntact(): boolean {
    return this.#lost.size === 0
  }

  /** Call it in the order of the records. @param failure the reason why the record's object could not be written. */
  add(version: string, isStripe: boolean, failure: string | undefined): void {
    const hasParent = isStripe ? this.#heads.has(version) : this.#hasHistory || version === '' || version === ONLY_VERSION
    const reason = failure ?? (hasParent ? undefined : (this.#lost.get('') ?? IN_GAP))
    if (reason !== undefined) this.#lost.set(version, this.#lost.get(version) ?? reason)
    else if (version === '') this.#hasHistory = true
    else if (!isStripe) this.#heads.add(version)
  }
  /** Records that the records from one of this version on cannot be read. */
  cutAt(version: string): void {
    if (!this.#lost.has(version)) this.#lost.set(version, IN_GAP)
  }

  /** Removes the incomplete versions, and reports them as lost. */
  async removeIncomplete(context: RestoreContext, section: SectionReader, { store, bucket, placeOf }: KeyTarget): Promise<void> {
    const { key } = this
    const { versions } = this.#hasHistory ? await readWholeHistory(store.context, bucket.id, key) : { versions: [] }
    const sorted = versions.toSorted((a, b) => (a.id < b.id ? -1 : 1))
    const kept = new Set(sorted.filter(({ id, marker }) => marker || (this.#heads.has(id) && !this.#lost.has(id))))
    const report = (id: string | undefined, reason = IN_GAP): void => context.lost({ name: itemName(bucketOf(section), key, id), reason })
    for (const version of sorted) if (!kept.has(version)) report(clientVersionId(version), this.#lost.get(version.id))
    if (!this.#hasHistory)
      report(bucket.versioning !== '' && this.#lost.has(ONLY_VERSION) ? 'null' : undefined, [...this.#lost.values()][0])

    for (const version of this.#lost.keys()) {
      for await (const record of section.records(joinKey(key, version), () => {})) {
        const place = isHole(record) ? undefined : await placeOf(record)
        if (place) await absent(place.io.remove(place.oid))
      }
    }
    await absent(store.context.pools.index.remove(historyName(bucket.id, key)))
    const [newest] = sorted
    if (!newest || ![...kept].some(({ marker }) => !marker)) return
    const absentHistory = { version: undefined, versions: [], ids: new Map(), names: new Set<string>() }
    await replaceHistory(store.context, bucket.id, key, absentHistory, kept.has(newest) ? [...kept] : [asMarker(newest), ...kept])
    if (!kept.has(newest)) context.note(`a delete marker stands in for the newest version of ${itemName(bucket.name, key)}`)
  }
}
