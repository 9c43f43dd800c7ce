// The layout of an object's bytes on its shards, and the shard changes for a write. Pure.
//
// An object is divided into stripes of k stripe units. Unit i of a stripe is stored on data shard i, and m coding units are computed from
// the k data units. Each shard stores its unit at offset (stripe number) * (stripe unit). The last stripe is padded with zeros, and the
// object info has the true size. A stripe of zeros encodes to zeros, so unwritten ranges need no encoding.
import { chunksLength } from '../../base/mod.ts'
import type { Change } from '../../store/mod.ts'
import type { ObjectKey } from '../core/mod.ts'
import type { ErasureCode } from './codec/reed-solomon.ts'

export class Layout {
  readonly k: number
  readonly unit: number
  readonly width: number
  constructor(k: number, stripeWidth: number) {
    this.k = k
    this.width = stripeWidth
    this.unit = stripeWidth / k
  }
  /** Returns the size of one shard of an object of `size` bytes. */
  shardSize(size: number): number {
    return Math.ceil(size / this.width) * this.unit
  }
  /** Splits whole stripes into k data chunks. */
  split(stripes: Uint8Array): Uint8Array[] {
    const { k, unit, width } = this
    const count = stripes.length / width
    return Array.from({ length: k }, (_, shard) => {
      const chunk = new Uint8Array(count * unit)
      for (let s = 0; s < count; s++) {
        const at = s * width + shard * unit
        chunk.set(stripes.subarray(at, at + unit), s * unit)
      }
      return chunk
    })
  }
  /** Copies data chunks, which start with the stripe at `start`, into `out`, which starts at byte `offset` of the object. */
  join(chunks: ReadonlyMap<number, Uint8Array>, start: number, out: Uint8Array, offset: number): void {
    const { k, unit, width } = this
    for (const [shard, chunk] of chunks) {
      if (shard >= k) continue
      for (let s = 0; s * unit < chunk.length; s++) {
        const at = start + s * width + shard * unit - offset
        const from = Math.max(0, -at)
        const to = Math.min(unit, out.length - at)
        if (from < to) out.set(chunk.subarray(s * unit + from, s * unit + to), at + from)
      }
    }
  }
}

const DATA_STEPS: ReadonlySet<Change['op']> = new Set(['write', 'zero', 'truncate'])
/** Whether a change affects the object's own data, which differs on every shard. */
export const isOwnData = (change: Change): boolean => change.oid === undefined && DATA_STEPS.has(change.op)

interface Edit {
  readonly offset: number
  readonly length: number
  /** Undefined means zeros. */
  readonly data: readonly Uint8Array[] | undefined
}
/** Stripes [first, end). */
interface Run {
  readonly first: number
  readonly end: number
}

/** An object's data before a write, and the edits that the write's steps make to it in order. */
export class StripeEdits {
  readonly #layout: Layout
  /** The object that supplies the bytes that no edit covers. */
  base: { readonly oid: ObjectKey; readonly size: number } | undefined
  #visible: number
  #size: number
  #edits: Edit[] = []

  constructor(layout: Layout, base: { readonly oid: ObjectKey; readonly size: number } | undefined) {
    this.#layout = layout
    this.base = base
    this.#visible = this.#size = base?.size ?? 0
  }

  /** Replaces the content with that of another object. */
  replace(oid: ObjectKey, size: number): void {
    this.base = { oid, size }
    this.#visible = this.#size = size
    this.#edits = []
  }
  apply(change: Change): void {
    switch (change.op) {
      case 'write':
        this.#edit({ offset: change.offset, length: chunksLength(change.data), data: change.data })
        break
      case 'zero':
        this.#edit({ offset: change.offset, length: change.length, data: undefined })
        break
      case 'truncate':
        this.#truncate(change.size)
        break
      case 'remove':
        this.base = undefined
        this.#visible = this.#size = 0
        this.#edits = []
        break
    }
  }
  #edit(edit: Edit): void {
    if (edit.length > 0) this.#edits.push(edit)
    this.#size = Math.max(this.#size, edit.offset + edit.length)
  }
  #truncate(size: number): void {
    if (size < this.#size) {
      this.#visible = Math.min(this.#visible, size)
      this.#edits = this.#edits.flatMap((edit) => {
        const length = Math.min(edit.length, size - edit.offset)
        return length > 0 ? [{ ...edit, length }] : []
      })
    }
    this.#size = size
  }

  /**
   * Returns the stripes to re-encode (`runs`) and the stripes that are zeroed entirely (`zeros`). A stripe is re-encoded if it is written,
   * partly zeroed or cut by a truncation.
   */
  #runs(): { runs: Run[]; zeros: Run[] } {
    const { width } = this.#layout
    const dirty: Run[] = []
    const zeros: Run[] = []
    for (const { offset, length, data } of this.#edits) {
      const [first, end] = [Math.floor(offset / width), Math.ceil((offset + length) / width)]
      if (data) {
        dirty.push({ first, end })
        continue
      }
      const [wholeFirst, wholeEnd] = [Math.ceil(offset / width), Math.floor((offset + length) / width)]
      if (wholeFirst >= wholeEnd) dirty.push({ first, end })
      else {
        zeros.push({ first: wholeFirst, end: wholeEnd })
        if (first < wholeFirst) dirty.push({ first, end: wholeFirst })
        if (wholeEnd < end) dirty.push({ first: wholeEnd, end })
      }
    }
    if (this.#visible < (this.base?.size ?? 0) && this.#visible % width !== 0) {
      const first = Math.floor(this.#visible / width)
      dirty.push({ first, end: first + 1 })
    }
    dirty.sort((a, b) => a.first - b.first)
    const runs: Run[] = []
    for (const run of dirty) {
      const last = runs.at(-1)
      if (last && run.first <= last.end) runs[runs.length - 1] = { first: last.first, end: Math.max(last.end, run.end) }
      else runs.push(run)
    }
    return { runs, zeros }
  }

  /** Returns each shard's changes. `read` is called only for ranges within the base object. */
  async finish(code: ErasureCode, read: (oid: ObjectKey, offset: number, length: number) => Promise<Uint8Array>): Promise<Change[][]> {
    const { width, unit } = this.#layout
    const { runs, zeros } = this.#runs()
    const shards: Change[][] = Array.from({ length: code.k + code.m }, () => [])
    const all = (change: Change): void => {
      for (const changes of shards) changes.push(change)
    }
    let end = this.#layout.shardSize(this.base?.size ?? 0)
    const kept = Math.ceil(this.#visible / width) * unit
    if (kept < end) {
      all({ op: 'truncate', size: kept })
      end = kept
    }
    for (const { first, end: last } of zeros) {
      all({ op: 'zero', offset: first * unit, length: (last - first) * unit })
      end = Math.max(end, last * unit)
    }
    for (const run of runs) {
      const data = this.#layout.split(await this.#content(run, read))
      for (const [shard, chunk] of [...data, ...code.encode(data)].entries()) {
        shards[shard]?.push({ op: 'write', offset: run.first * unit, data: [chunk] })
      }
      end = Math.max(end, run.end * unit)
    }
    const size = this.#layout.shardSize(this.#size)
    if (size !== end) all({ op: 'truncate', size })
    return shards
  }

  async #content(run: Run, read: (oid: ObjectKey, offset: number, length: number) => Promise<Uint8Array>): Promise<Uint8Array> {
    const { width } = this.#layout
    const [start, end] = [run.first * width, run.end * width]
    const out = new Uint8Array(end - start)
    const covered = this.#edits.some(({ offset, length }) => offset <= start && offset + length >= Math.min(end, this.#size))
    const until = Math.min(end, this.#visible)
    if (!covered && this.base && start < until) out.set(await read(this.base.oid, start, until - start))
    for (const { offset, length, data } of this.#edits) {
      const [from, to] = [Math.max(offset, start), Math.min(offset + length, end)]
      if (from >= to) continue
      if (!data) {
        out.fill(0, from - start, to - start)
        continue
      }
      let at = offset
      for (const chunk of data) {
        const [a, b] = [Math.max(at, from), Math.min(at + chunk.length, to)]
        if (a < b) out.set(chunk.subarray(a - at, b - at), a - start)
        at += chunk.length
      }
    }
    return out
  }
}
