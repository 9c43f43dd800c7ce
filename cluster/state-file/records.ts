// Converts the stores of monitors and OSDs to snapshot records and back. Records do not depend on the kind of store, so a block store can
// be restored into memory.
import { pb } from '../../proto/mod.ts'
import { fromUtf8, logFailure, processLog, SepiolaError, utf8 } from '../../src/base/mod.ts'
import type { Kv } from '../../src/env/mod.ts'
import type { ObjectKey, ObjectStore, StoreOp } from '../../src/store/types.ts'

export type StateRecord = pb.StateRecord
export type Records = AsyncIterable<StateRecord>
export type Pairs = readonly (readonly [key: Uint8Array, value: Uint8Array])[]

/** Fills one daemon's store. */
export interface Filler {
  add(record: StateRecord): Promise<void>
  close(): Promise<void>
}

/** The size at which a record or a transaction is completed. */
const BATCH_BYTES = 1 << 20
const PAGE = 500
/** All metadata keys that an OSD sets. An ObjectStore cannot list them. */
const META_KEYS = ['whoami', 'ceph_fsid', 'osd_fsid', 'lost_records', 'repaired_loss', 'store_serial', 'space_shortage']

export const record = (fields: pb.StateRecord.$Properties): StateRecord => new pb.StateRecord(fields) as StateRecord

function* batches<K>(pairs: Iterable<readonly [K, Uint8Array]>): Generator<{ key: K; value: Uint8Array }[]> {
  let batch: { key: K; value: Uint8Array }[] = []
  let bytes = 0
  for (const [key, value] of pairs) {
    batch.push({ key, value })
    bytes += value.length + 64
    if (bytes < BATCH_BYTES) continue
    yield batch
    batch = []
    bytes = 0
  }
  if (batch.length > 0) yield batch
}

export async function pairsOf(kv: Kv): Promise<Pairs> {
  const pairs: [Uint8Array, Uint8Array][] = []
  for await (const pair of kv.iterate({})) pairs.push(pair)
  return pairs
}

export function* monitorRecords(daemon: string, pairs: Pairs): Generator<StateRecord> {
  yield record({ daemon })
  for (const batch of batches(pairs)) yield record({ pairs: batch })
}

export const pairsIn = ({ pairs }: StateRecord): Pairs =>
  pairs.map(({ key, value }) => [Uint8Array.from(key ?? []), Uint8Array.from(value ?? [])])

/** @throws the store's errors. */
export async function* osdRecords(daemon: string, store: ObjectStore): Records {
  const meta: pb.KeyValue.$Properties[] = []
  for (const key of META_KEYS) {
    const value = await store.getMeta(key)
    if (value !== undefined) meta.push({ key, value: utf8(value) })
  }
  yield record({ daemon, meta })
  for (const cid of await store.listCollections()) {
    yield record({ collection: cid })
    for (let after: ObjectKey | undefined, end = false; !end; ) {
      const page = await store.listObjects(cid, after ? { after, max: PAGE } : { max: PAGE })
      for (const oid of page.objects) yield* objectRecords(store, cid, oid)
      after = page.objects.at(-1)
      end = page.end
    }
  }
}

async function* objectRecords(store: ObjectStore, cid: string, oid: ObjectKey): Records {
  const size = (await store.stat(cid, oid))?.size ?? 0
  const attrs = [...(await store.getAttrs(cid, oid))].map(([key, value]) => ({ key, value }))
  yield record({ object: oid, size, attrs, omapHeader: await store.omapHeader(cid, oid) })
  for (let after: string | undefined, more = true; more; ) {
    const page = await store.omapRange(cid, oid, after === undefined ? { max: PAGE } : { after, max: PAGE })
    for (const omap of batches(page.pairs)) yield record({ omap })
    after = page.pairs.at(-1)?.[0]
    more = page.more
  }
  for (const extent of await store.extents(cid, oid, 0, size)) {
    const end = extent.offset + extent.length
    for (let offset = extent.offset; offset < end; offset += BATCH_BYTES) {
      yield record({ offset, data: await store.read(cid, oid, offset, Math.min(BATCH_BYTES, end - offset)) })
    }
  }
}

/** Copies bytes, because a memory store keeps what it is given and a record is a view of a larger buffer. */
const copy = (bytes: Uint8Array | null | undefined): Uint8Array => new Uint8Array(bytes ?? [])
const entriesOf = (pairs: readonly pb.KeyValue.$Properties[]): [string, Uint8Array][] =>
  pairs.map(({ key, value }) => [key ?? '', copy(value)])

/** Fills a store that has no collections, and closes it. */
export class OsdFiller implements Filler {
  readonly #store: ObjectStore
  #cid: string | undefined
  #oid: ObjectKey | undefined
  #ops: StoreOp[] = []
  #bytes = 0

  constructor(store: ObjectStore) {
    this.#store = store
  }

  async add({ meta, collection, object, size, attrs, omapHeader, omap, offset, data }: StateRecord): Promise<void> {
    for (const [key, value] of entriesOf(meta)) await this.#store.setMeta(key, fromUtf8(value))
    if (collection !== '') {
      this.#cid = collection
      this.#oid = undefined
      this.#ops.push({ op: 'createCollection', cid: collection })
    }
    if (object) {
      const { hash, namespace, name, snap } = object
      this.#oid = { hash: (hash ?? 0) >>> 0, namespace: namespace ?? '', name: name ?? '', snap: Number(snap ?? 0) }
      this.#ops.push({ op: 'truncate', ...this.#at(), size })
    }
    if (attrs.length > 0) this.#ops.push({ op: 'setAttrs', ...this.#at(), attrs: new Map(entriesOf(attrs)) })
    if (omapHeader) this.#ops.push({ op: 'omapSetHeader', ...this.#at(), header: copy(omapHeader) })
    if (omap.length > 0) this.#ops.push({ op: 'omapSet', ...this.#at(), pairs: entriesOf(omap) })
    if (data.length > 0) this.#ops.push({ op: 'write', ...this.#at(), offset, data: [copy(data)] })
    this.#bytes += [...attrs, ...omap].reduce((sum, { value }) => sum + (value?.length ?? 0) + 64, data.length)
    if (this.#bytes >= BATCH_BYTES || this.#ops.length >= PAGE) await this.#commit()
  }
  #at(): { cid: string; oid: ObjectKey } {
    if (this.#cid === undefined || !this.#oid)
      throw new SepiolaError(
        'EIO',
        'the snapshot is damaged: it contains data that belongs to no object; use another copy, or take a new snapshot',
      )
    return { cid: this.#cid, oid: this.#oid }
  }
  async #commit(): Promise<void> {
    const ops = this.#ops
    this.#ops = []
    this.#bytes = 0
    if (ops.length > 0) await this.#store.queueTransaction(ops)
  }
  async close(): Promise<void> {
    await this.#commit().finally(() => this.#store.close())
  }
}

/** Passes each daemon's records to its own filler. */
export async function fill(records: Records, fillerOf: (daemon: string) => Promise<Filler>): Promise<void> {
  let filler: Filler | undefined
  const close = async (): Promise<void> => {
    const last = filler
    filler = undefined
    await last?.close()
  }
  try {
    for await (const one of records) {
      if (one.daemon !== '') {
        await close()
        filler = await fillerOf(one.daemon)
      }
      await filler?.add(one)
    }
  } catch (error) {
    await close().catch(logFailure(processLog, 'cannot close a store after a failed restore')) // the first error is the cause
    throw error
  }
  await close()
}
