// Captures one bucket at a cut. The cut is a state that a crash of all gateways could have left, so the gateway's own listing finds the
// keys. The bucket's index is not stored, because a restore derives it from the heads and the histories.
//
// The record keys are: (empty) the bucket; KEY, "" its history; KEY, VERSION its head; KEY, VERSION, PIECE, STRIPE a stripe.
import { pb } from '../../../proto/mod.ts'
import { EMPTY_BYTES, SepiolaError } from '../../base/mod.ts'
import type { Store } from '../../rgw/store.ts'
import {
  type Bucket,
  decodeRecord,
  HEAD_XATTR,
  headName,
  headOf,
  historyName,
  listAllKeys,
  listUploads,
  olderVersions,
  openHead,
  type Piece,
  stripeName,
  stripesOf,
  TAG_XATTR,
} from '../../rgw/stored.ts'
import { inOrder } from '../pools/ahead.ts'
import { ObjectCopier } from '../pools/objects.ts'
import { joinKey, RECORD_VERSION } from '../pools/records.ts'
import type { BackupRecord, CaptureContext, SectionWriter } from '../section.ts'
import type { Cut } from './cut.ts'

/** The version part of the record key for a key that has no history. */
export const ONLY_VERSION = 'only'
export const BUCKET_KEY = joinKey('')
const PAGE = 1000
const KEYS_AT_A_TIME = 32
const STRIPES_AT_A_TIME = 8
/** What an index entry or a version counts as, in the bytes that were read, in addition to its key. */
const ENTRY_BYTES = 80

/** Each stage of the pipeline passes on the finished records, and replaces the rest by the next stage's work. */
type Work<T> = { readonly done: BackupRecord } | T
interface HeadWork {
  readonly key: string
  readonly version: string
  readonly oid: string
}
interface StripeWork {
  readonly key: string
  readonly recordKey: Uint8Array
  readonly oid: string
  readonly pool: string
}

const ordinal = (n: number): string => n.toString(16).padStart(8, '0')
async function* flat<T>(lists: AsyncIterable<AsyncIterable<T> | Iterable<T>>): AsyncGenerator<T> {
  for await (const list of lists) yield* list
}

export class BucketCapture {
  readonly #context: CaptureContext
  readonly #cut: Cut
  /** Reads at the cut. */
  readonly #store: Store
  readonly #bucket: Bucket
  readonly #writer: SectionWriter
  readonly #copier = new ObjectCopier()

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
    await this.#writer.add({ key: BUCKET_KEY, value, chunks: [await this.#context.put(record)] })
    const heads = flat(inOrder(this.#keys(), KEYS_AT_A_TIME, (key) => this.#history(key)))
    const stripes = flat(inOrder(heads, KEYS_AT_A_TIME, async (work) => ('done' in work ? [work] : this.#head(work))))
    for await (const done of inOrder(stripes, STRIPES_AT_A_TIME, async (work) => ('done' in work ? work.done : this.#stripe(work))))
      if (done) await this.#writer.add(done)
    const { uploads } = await listUploads(this.#store.context, this.#bucket, { prefix: '', delimiter: '', after: '', max: 1 })
    if (uploads.length > 0) this.#context.note(`the incomplete multipart uploads of bucket '${this.#bucket.name}' are not in the backup`)
  }

  async *#keys(): AsyncGenerator<string> {
    const { context, index } = this.#store
    for (let after = ''; ; ) {
      this.#context.signal.throwIfAborted()
      const { entries, truncated, last } = await listAllKeys(context, index, this.#bucket, { prefix: '', delimiter: '', after, max: PAGE })
      for (const { key } of entries) {
        this.#context.countRead(key.length + ENTRY_BYTES)
        yield key
      }
      if (!truncated) return
      after = last
    }
  }

  #capture(io: Store['context']['pools']['data'], oid: string, key: Uint8Array, pool = '') {
    const { id } = this.#bucket
    return this.#copier.capture(this.#context, this.#writer, {
      io,
      oid,
      key,
      fields: { name: oid.startsWith(id) ? oid.slice(id.length) : '', pool },
    })
  }

  async #history(key: string): Promise<AsyncIterable<Work<HeadWork>> | Iterable<Work<HeadWork>>> {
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
        for (const version of page.versions) if (!version.marker) yield { key, version: version.id, oid: headOf(id, key, version) }
        if (!page.more) return
      }
    })()
  }

  async #head({ key, version, oid }: HeadWork): Promise<Iterable<Work<StripeWork>>> {
    const { context } = this.#store
    const head = await this.#capture(context.pools.data, oid, joinKey(key, version))
    if (!head) {
      await this.#missing(key, oid)
      return []
    }
    const xattr = (name: string) => head.object.attributes?.xattrs?.find((entry) => entry.key === name)?.value
    const inline = xattr(HEAD_XATTR)
    const opened = inline && xattr(TAG_XATTR)?.[0] === 's'.charCodeAt(0) ? undefined : await openHead(context, oid, key)
    const pieces: readonly Piece[] = opened?.pieces ?? []
    const crypt = (inline ? decodeRecord(pb.RgwHead, inline, 'an object head') : opened?.head)?.crypt
    if (crypt?.vault)
      this.#context.note(`objects of bucket '${this.#bucket.name}' need Vault's key '${crypt.master}', which is not in the backup`)
    const { id } = this.#bucket
    return (function* () {
      yield { done: head.record }
      for (const [n, { size, stripeSize, tag, pool }] of pieces.entries()) {
        for (let stripe = 0; stripe < stripesOf(size ?? 0, stripeSize ?? 0); stripe++)
          yield {
            key,
            recordKey: joinKey(key, version, ordinal(n), ordinal(stripe)),
            oid: stripeName(id, tag ?? '', stripe),
            pool: pool ?? '',
          }
      }
    })()
  }

  async #stripe({ key, recordKey, oid, pool }: StripeWork): Promise<BackupRecord | undefined> {
    const io = await this.#store.context.pools.ofStripes(pool)
    const stripe = await this.#capture(io, oid, recordKey, pool)
    if (stripe) return stripe.record
    // A stripe never changes, so it can be read from a pool that is not part of the cut until the collector removes it.
    if (io.snap === 0)
      throw new SepiolaError(
        'ESTALE',
        `object '${key}' of bucket '${this.#bucket.name}' was removed during the backup, and its pool '${pool}' cannot have a snapshot; run the backup again`,
      )
    await this.#missing(key, oid)
    return undefined
  }

  async #missing(key: string, oid: string): Promise<void> {
    await this.#cut.checkIntact()
    this.#context.note(`object '${key}' of bucket '${this.#bucket.name}' is damaged in the cluster: RADOS object '${oid}' does not exist`)
  }
}
