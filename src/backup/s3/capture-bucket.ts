// Captures one bucket at a cut. The cut is a state that a crash of all gateways could have left, so the gateway's own listing finds the
// keys. The bucket's index is not stored, because a restore derives it from the heads and the histories.
//
// An unreadable RADOS object costs only its version. The version is then taken from the earlier backup if that has it whole.

import { pb } from '../../../proto/mod.ts'
import { compareUtf8, EMPTY_BYTES, equalBytes, mapAheadAndDrain, SepiolaError } from '../../base/mod.ts'
import { unlessAbsent } from '../../librados/pool/holes.ts'
import type { Store } from '../../rgw/service/store.ts'
import {
  type Bucket,
  clientVersionId,
  decodeRecord,
  HEAD_XATTR,
  headName,
  headOf,
  historyName,
  listAllKeys,
  listUploads,
  olderVersions,
  openHead,
  TAG_XATTR,
  tagOf,
  tagValue,
  UnrepairedLoss,
} from '../../rgw/stored-format.ts'
import { isUnreadable, unlessDamaged } from '../errors.ts'
import { notInBackup } from '../inventory/survey.ts'
import { captureAttributes } from '../pools/attributes.ts'
import { ObjectCopier } from '../pools/objects.ts'
import { decodeValue, joinKey, RECORD_VERSION, splitKey } from '../pools/records.ts'
import type { BackupRecord, CaptureContext, SectionWriter, Unreadable } from '../section.ts'
import { BUCKET_KEY, holeAt, itemName, ONLY_VERSION, stripeKey } from './bucket-section.ts'
import type { Cut } from './cut.ts'
import { SavedVersion, type Stripe, stripesIn } from './saved-version.ts'

const PAGE = 1000
const KEYS_AT_A_TIME = 32
const STRIPES_AT_A_TIME = 8
/** What an index entry or a version counts as, in the bytes that were read, in addition to its key. */
const ENTRY_BYTES = 80

/** Each stage of the pipeline passes on the finished records, and replaces the rest by the next stage's work. */
type Work<T> = Done | T
interface Done {
  readonly done: BackupRecord
  /** The version that the record belongs to, if it has stripes. */
  readonly of?: Striped
}
interface HeadWork {
  readonly key: string
  /** The version part of the record keys. */
  readonly version: string
  readonly oid: string
  /** Undefined for a key without a history. */
  readonly listed?: pb.RgwVersion
}
interface Striped extends HeadWork {
  /** The records so far, if they replace another object. They are added when all stripes have been read. */
  readonly held: BackupRecord[] | undefined
  /** The reason why the backup has no copy of some stripe. */
  failure?: string
}
interface StripeWork {
  readonly of: Striped
  readonly stripe: Stripe
}

async function* flat<T>(lists: AsyncIterable<AsyncIterable<T> | Iterable<T>>): AsyncGenerator<T> {
  for await (const list of lists) yield* list
}
function reasonOf(error: unknown): string {
  if (!isUnreadable(error)) throw error
  return error.message
}

/** Adds the earlier backup's records for the keys that the cluster cannot list. @param after undefined for the whole bucket. */
export async function keepEarlierKeys(
  context: CaptureContext,
  writer: SectionWriter,
  bucket: string,
  after: string | undefined,
  error: Error,
) {
  let copy: Unreadable['copy'] = 'none'
  for await (const record of writer.previousRecords(EMPTY_BYTES)) {
    if (after !== undefined && compareUtf8(splitKey(record.key)[0] ?? '', after) <= 0) continue
    await writer.add(record)
    copy = 'earlier'
  }
  context.unreadable({
    name: itemName(bucket),
    reason: `${after ? `the keys after '${after}' cannot be listed: ` : ''}${error.message}`,
    copy,
  })
}

export class BucketCapture {
  readonly #context: CaptureContext
  readonly #cut: Cut
  /** Reads at the cut. */
  readonly #store: Store
  readonly #bucket: Bucket
  readonly #writer: SectionWriter
  readonly #copier = new ObjectCopier()
  /** Set if the listing has failed. */
  #unlisted: { readonly after: string; readonly error: Error } | undefined

  constructor(context: CaptureContext, cut: Cut, store: Store, bucket: Bucket, writer: SectionWriter) {
    this.#context = context
    this.#cut = cut
    this.#store = store
    this.#bucket = bucket
    this.#writer = writer
  }

  /** @param record the bucket's stored record. */
  async run(record: Uint8Array): Promise<void> {
    const value = pb.BackupBucket.encode({ v: RECORD_VERSION, format: this.#context.rados.osdMap.format })
    await this.#writer.add({ key: BUCKET_KEY, value, chunks: [await this.#context.put(record, { isVital: true })] })
    const heads = flat(mapAheadAndDrain(this.#keys(), KEYS_AT_A_TIME, (key) => this.#history(key)))
    const stripes = flat(mapAheadAndDrain(heads, KEYS_AT_A_TIME, async (work) => ('done' in work ? [work] : this.#head(work))))
    let open: Striped | undefined
    for await (const { done, of } of mapAheadAndDrain(stripes, STRIPES_AT_A_TIME, async (work) =>
      'done' in work ? work : this.#stripe(work),
    )) {
      if (open && of !== open) await this.#close(open)
      open = of
      if (of?.held) of.held.push(done)
      else await this.#writer.add(done)
    }
    if (open) await this.#close(open)
    if (this.#unlisted) return keepEarlierKeys(this.#context, this.#writer, this.#bucket.name, this.#unlisted.after, this.#unlisted.error)
    const { uploads } = await listUploads(this.#store.context, this.#bucket, { prefix: '', delimiter: '', after: '', max: 1 })
    if (uploads.length > 0) this.#context.note(notInBackup('uploads', `bucket ${this.#bucket.name}`))
  }

  async *#keys(): AsyncGenerator<string> {
    const { context, index } = this.#store
    for (let after = ''; ; ) {
      this.#context.signal.throwIfAborted()
      const page = await listAllKeys(context, index, this.#bucket, { prefix: '', delimiter: '', after, max: PAGE }).catch(
        (error: unknown) => {
          if (!(isUnreadable(error) || error instanceof UnrepairedLoss)) throw error
          this.#unlisted = { after, error }
        },
      )
      if (!page) return
      const { entries, truncated, last } = page
      for (const { key } of entries) {
        this.#context.countRead(key.length + ENTRY_BYTES)
        yield key
      }
      if (!truncated) return
      after = last
    }
  }

  #capture(io: Store['context']['pools']['data'], oid: string, key: Uint8Array, stripe?: { name: string; pool: string }) {
    const { id } = this.#bucket
    const fields = stripe ?? { name: oid.startsWith(id) ? oid.slice(id.length) : '', pool: '' }
    return this.#copier.capture(this.#context, this.#writer, { io, oid, key, fields })
  }

  async #history(key: string): Promise<AsyncIterable<Work<HeadWork>> | Iterable<Work<HeadWork>>> {
    try {
      return await this.#versionsOf(key)
    } catch (error) {
      const reason = reasonOf(error)
      const earlier = await Array.fromAsync(this.#writer.previousRecords(joinKey(key)), (done) => ({ done }))
      this.#context.unreadable({ name: itemName(this.#bucket.name, key), reason, copy: earlier.length > 0 ? 'earlier' : 'none' })
      return earlier
    }
  }

  async #versionsOf(key: string): Promise<AsyncIterable<Work<HeadWork>> | Iterable<Work<HeadWork>>> {
    const { id, versioning } = this.#bucket
    const { context } = this.#store
    const history = versioning === '' ? undefined : await this.#capture(context.pools.index, historyName(id, key), joinKey(key, ''))
    if (!history) return [{ key, version: ONLY_VERSION, oid: headName(id, key) }]
    const read = async (after: string, max: number) => {
      const page = await olderVersions(context, id, key, after, max)
      this.#context.countRead(page.versions.length * ENTRY_BYTES)
      return page
    }
    // The record of a short history lists its versions.
    const inline = history.object.attributes?.omap?.filter((entry) => entry.key?.startsWith('v'))
    const known = inline?.map(({ value }) => decodeRecord(pb.RgwVersion, value ?? EMPTY_BYTES, 'a version'))
    const first = known ? { versions: known, more: false } : await read('', KEYS_AT_A_TIME)
    return (async function* () {
      yield { done: history.record }
      for (let page = first; ; page = await read(page.versions.at(-1)?.id ?? '', PAGE)) {
        for (const listed of page.versions) if (!listed.marker) yield { key, version: listed.id, oid: headOf(id, key, listed), listed }
        if (!page.more) return
      }
    })()
  }

  async #head(work: HeadWork): Promise<Iterable<Work<StripeWork>>> {
    const result = await this.#readHead(work).catch(reasonOf)
    return typeof result === 'string' ? (await this.#insteadOfHead(work, result)).map((done) => ({ done })) : result
  }

  /** @returns the reason if the head is missing. */
  async #readHead(work: HeadWork): Promise<Iterable<Work<StripeWork>> | string> {
    const { key, version, oid } = work
    const { context } = this.#store
    const head = await this.#capture(context.pools.data, oid, joinKey(key, version))
    if (!head) return this.#missing(oid)
    const xattr = (name: string) => head.object.attributes?.xattrs?.find((entry) => entry.key === name)?.value
    const inline = xattr(HEAD_XATTR)
    const opened = inline && xattr(TAG_XATTR)?.[0] === 's'.charCodeAt(0) ? undefined : await openHead(context, oid, key)
    const crypt = (inline ? decodeRecord(pb.RgwHead, inline, 'an object head') : opened?.head)?.crypt
    if (crypt?.vault) this.#context.note(notInBackup('vaultKeys', `'${crypt.master}' for bucket ${this.#bucket.name}`))
    if (!opened) return [{ done: head.record }]
    const stripes = stripesIn(opened.head, opened.pieces)
    const previous = work.listed ? undefined : await this.#writer.previous(head.record.key)
    const of = { ...work, held: previous && !equalBytes(previous.value, head.record.value) ? [] : undefined }
    return (function* () {
      yield { done: head.record, of }
      for (const stripe of stripes) yield { of, stripe }
    })()
  }

  async #stripe({ of, stripe: { piece, number, name, oidIn, pool } }: StripeWork): Promise<Done> {
    const io = await this.#store.context.pools.ofStripes(pool)
    const [oid, key] = [oidIn(this.#bucket), stripeKey(of.key, of.version, piece, number)]
    const stripe = await this.#capture(io, oid, key, { name, pool }).catch(reasonOf)
    if (typeof stripe === 'object') return { done: stripe.record, of }
    // A stripe never changes, so it can be read from a pool that is not part of the cut until the collector removes it.
    if (!stripe && io.snap === 0)
      throw new SepiolaError(
        'ESTALE',
        `object '${of.key}' of bucket '${this.#bucket.name}' was removed during the backup, and its pool '${pool}' cannot have a snapshot; run the backup again`,
      )
    const reason = stripe ?? (await this.#missing(oid))
    for (const version of [of.version, ONLY_VERSION]) {
      const earlier = await this.#writer.previous(stripeKey(of.key, version, piece, number))
      if (!earlier || decodeValue(pb.BackupRadosObject, earlier.value).name !== name) continue
      this.#report(of, reason, 'current')
      return { done: { ...earlier, key }, of }
    }
    of.failure ??= reason
    return { done: holeAt(key), of }
  }

  async #missing(oid: string): Promise<string> {
    await this.#cut.checkIntact()
    return `RADOS object '${oid}' does not exist`
  }

  /** Adds the held records of a version, or the object that it has replaced if a stripe is unreadable. */
  async #close(version: Striped): Promise<void> {
    const { held, failure } = version
    const earlier = held && failure !== undefined ? await this.#earlier(version) : undefined
    for (const record of earlier?.records ?? held ?? []) await this.#writer.add(record)
    if (failure !== undefined) this.#report(version, failure, earlier ? 'earlier' : 'none')
  }

  /** Returns the whole version from the earlier backup. The first version of a key may have had no history then. */
  async #earlier({ key, version, listed }: HeadWork): Promise<{ saved: SavedVersion; records: BackupRecord[] } | undefined> {
    for (const before of new Set([version, ONLY_VERSION])) {
      const saved = await unlessDamaged(SavedVersion.find({ reader: this.#context, find: this.#writer.previous, key, version: before }))
      const records = saved && (!listed || saved.head.tag === tagOf(listed)) && (await unlessDamaged(saved.records(version)))
      if (records) return { saved, records }
    }
    return undefined
  }

  /** Returns the records for a version whose head cannot be read. If only its data is damaged, its attributes stay current. */
  async #insteadOfHead(work: HeadWork, reason: string): Promise<BackupRecord[]> {
    const { saved, records: [first, ...stripes] = [] } = (await this.#earlier(work)) ?? {}
    const xattrs = saved && (await this.#xattrsOf(work.oid))
    const bytes = xattrs?.get(HEAD_XATTR)
    const live = bytes && decodeRecord(pb.RgwHead, bytes, 'an object head')
    const isCurrent = saved && live && live.tag === saved.head.tag && tagValue(live) === tagValue(saved.head)
    this.#report(work, reason, isCurrent ? 'current' : first ? 'earlier' : 'none')
    if (!first) return [holeAt(joinKey(work.key, work.version))]
    if (!isCurrent || !xattrs) return [first, ...stripes]
    const object = decodeValue(pb.BackupRadosObject, first.value)
    const { attributes, pages } = await captureAttributes(this.#context, { xattrs })
    const value = pb.BackupRadosObject.encode({ ...object, attributes, pages: pages.length })
    return [{ key: first.key, value, chunks: [...pages, ...first.chunks.slice(object.pages)] }, ...stripes]
  }
  async #xattrsOf(oid: string): Promise<ReadonlyMap<string, Uint8Array> | undefined> {
    const { data } = this.#store.context.pools
    try {
      this.#context.refuseUnfound(data, oid)
      return (await unlessAbsent(data.operateRead(oid, (op) => op.getXattrs())))?.[0]
    } catch (error) {
      return void reasonOf(error)
    }
  }

  #report({ key, listed }: HeadWork, reason: string, copy: Unreadable['copy']): void {
    const id = listed ? clientVersionId(listed) : this.#bucket.versioning === '' ? undefined : 'null'
    this.#context.unreadable({ name: itemName(this.#bucket.name, key, id), reason, copy })
  }
}
