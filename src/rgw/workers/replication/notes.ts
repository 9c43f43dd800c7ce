// Replication's notes in a key's history (proto/rgw.proto has the layout). They need format 4.
//
// A removal note is written in the operation that removes a marker, and keeps the marker's record until one destination has removed it too.
// A transit note names a version that a plain S3 server may have created without a response. After a note has been written, only the
// gateway that holds the lease on the destination's queue changes it.

import { pb } from '../../../../proto/mod.ts'
import { unless } from '../../../base/mod.ts'
import { isCode } from '../../common/errors.ts'
import type { WriteOp } from '../../common/rados.ts'
import type { StoreContext } from '../../storage/buckets/context.ts'
import { decodeVersion, type Version } from '../../storage/buckets/history.ts'
import { decodeRecord, encodeRecord, historyName } from '../../storage/buckets/layout.ts'
import { sealedSums, writeSealed } from '../../storage/buckets/sums.ts'

const FORMAT = 4

export const keepsNotes = ({ pools }: StoreContext): boolean => pools.format.current >= FORMAT

const removalName = (arn: string, id: string): string => `q~${arn} ${id}`
export const removalNote = (arn: string, marker: Version): [string, Uint8Array] => [
  removalName(arn, marker.id),
  encodeRecord(pb.RgwVersion, marker),
]

/** The notes of one key for one destination. */
export class KeyNotes {
  readonly transitName: string
  readonly #context: StoreContext
  readonly #oid: string
  readonly #arn: string

  constructor(context: StoreContext, bucketId: string, key: string, arn: string) {
    this.transitName = `q!${arn}`
    this.#context = context
    this.#oid = historyName(bucketId, key)
    this.#arn = arn
  }

  /** Returns the ID of the marker that a removal note for this destination is about, or undefined for any other note. */
  removedIdIn(name: string): string | undefined {
    const start = removalName(this.#arn, '')
    return name.startsWith(start) ? name.slice(start.length) : undefined
  }
  async removed(id: string): Promise<Version | undefined> {
    const bytes = await this.#read(removalName(this.#arn, id))
    return bytes && decodeVersion(bytes)
  }
  async hasRemovals(): Promise<boolean> {
    const page = await this.#context.pools.index.omapGet(this.#oid, { prefix: removalName(this.#arn, ''), max: 1 }).catch(withoutHistory)
    return Boolean(page?.entries.length)
  }
  setRemoved(marker: Version): Promise<void> {
    return this.#write((op) => op.omapSet([removalNote(this.#arn, marker)]))
  }
  dropRemoved(id: string): Promise<void> {
    return this.#write((op) => op.omapRmKeys([removalName(this.#arn, id)]))
  }

  async transit(): Promise<pb.RgwVersionInTransit | undefined> {
    const bytes = await this.#read(this.transitName)
    return bytes && decodeRecord(pb.RgwVersionInTransit, bytes, 'a version in transit')
  }
  setTransit(transit: pb.RgwVersionInTransit.$Properties): Promise<void> {
    return this.#write((op) => op.omapSet([[this.transitName, encodeRecord(pb.RgwVersionInTransit, transit)]]))
  }
  dropTransit(): Promise<void> {
    return this.#write((op) => op.omapRmKeys([this.transitName]))
  }

  async #read(name: string): Promise<Uint8Array | undefined> {
    return (await this.#context.pools.index.omapGetByKeys(this.#oid, [name]).catch(withoutHistory))?.get(name)
  }
  /** Keeps the history's sums valid, unless a version changes concurrently. */
  async #write(build: (op: WriteOp) => unknown): Promise<void> {
    const [context, oid] = [this.#context, this.#oid]
    const read = await context.pools.index.operateRead(oid, (op) => op.stat().getXattrs()).catch(withoutHistory)
    if (!read) return
    const sealing = writeSealed(context, oid, sealedSums(...read), (op) => void build(op.assertExists().assertVersion(read[0].version)))
    if (await unless(sealing, 'ENOENT', 'ERANGE', 'EOVERFLOW')) return
    await writeSealed(context, oid, undefined, (op) => void build(op.assertExists())).catch(withoutHistory)
  }
}

/** A history without versions is removed together with its notes. */
function withoutHistory(error: unknown): undefined {
  if (!isCode(error, 'ENOENT')) throw error
}
