// Layout of objects on shards, against a model of plain bytes.
import { describe, expect, test } from 'vitest'
import { SimRandom } from '../../../../src/env/sim/mod.ts'
import { ErasureCode } from '../../../../src/osd/ec/codec/reed-solomon.ts'
import { Layout, StripeEdits } from '../../../../src/osd/ec/stripes.ts'
import type { Change } from '../../../../src/store/mod.ts'

const oid = { hash: 1, namespace: '', name: 'o', snap: 0 }

/** A shard's file, as a store would keep it. */
function applied(file: Uint8Array, changes: readonly Change[]): Uint8Array {
  let now = file
  const sized = (size: number): Uint8Array => {
    const next = new Uint8Array(size)
    next.set(now.subarray(0, size))
    return next
  }
  for (const change of changes) {
    if (change.op === 'truncate') now = sized(change.size)
    else if (change.op === 'zero') {
      now = sized(Math.max(now.length, change.offset + change.length))
      now.fill(0, change.offset, change.offset + change.length)
    } else if (change.op === 'write') {
      for (const chunk of change.data) {
        now = sized(Math.max(now.length, change.offset + chunk.length))
        now.set(chunk, change.offset)
      }
    } else throw new Error(`${change.op} is not of a shard's data`)
  }
  return now
}

class Model {
  readonly layout: Layout
  readonly code: ErasureCode
  shards: Uint8Array[]
  whole = new Uint8Array(0)
  reads = 0
  constructor(k: number, m: number, unit: number) {
    this.layout = new Layout(k, k * unit)
    this.code = new ErasureCode(k, m)
    this.shards = Array.from({ length: k + m }, () => new Uint8Array(0))
  }
  #sized(size: number): Uint8Array<ArrayBuffer> {
    const next = new Uint8Array(size)
    next.set(this.whole.subarray(0, size))
    return next
  }
  async run(changes: readonly Change[]): Promise<void> {
    const before = this.whole
    const edits = new StripeEdits(this.layout, { oid, size: before.length })
    for (const change of changes) edits.apply(change)
    const made = await edits.finish(this.code, async (_oid, offset, length) => {
      this.reads += length
      expect(offset + length).toBeLessThanOrEqual(before.length)
      return before.slice(offset, offset + length)
    })
    // A removal is every shard's alike, and comes before what is made of the data.
    const removed = changes.some(({ op }) => op === 'remove')
    this.shards = this.shards.map((file, i) => applied(removed ? new Uint8Array(0) : file, made[i] as Change[]))
    for (const change of changes) {
      if (change.op === 'truncate') this.whole = this.#sized(change.size)
      if (change.op === 'remove') this.whole = new Uint8Array(0)
      if (change.op === 'zero') {
        this.whole = this.#sized(Math.max(this.whole.length, change.offset + change.length))
        this.whole.fill(0, change.offset, change.offset + change.length)
      }
      if (change.op === 'write') {
        let at = change.offset
        for (const chunk of change.data) {
          this.whole = this.#sized(Math.max(this.whole.length, at + chunk.length))
          this.whole.set(chunk, at)
          at += chunk.length
        }
      }
    }
  }
  check(what: string): void {
    const { k } = this.code
    const size = this.layout.shardSize(this.whole.length)
    for (const [i, file] of this.shards.entries()) expect(file.length, `${what}: shard ${i}`).toBe(size)
    const out = new Uint8Array(Math.ceil(this.whole.length / this.layout.width) * this.layout.width)
    this.layout.join(new Map(this.shards.slice(0, k).map((file, i) => [i, file])), 0, out, 0)
    expect(Buffer.compare(out.subarray(0, this.whole.length), this.whole), `${what}: data`).toBe(0)
    expect(
      out.subarray(this.whole.length).every((byte) => byte === 0),
      `${what}: the end of the last stripe`,
    ).toBe(true)
    for (const [i, chunk] of this.code.encode(this.shards.slice(0, k)).entries()) {
      expect(Buffer.compare(chunk, this.shards[k + i] as Uint8Array), `${what}: coding chunk ${i}`).toBe(0)
    }
  }
}
const filled = (length: number, byte: number): Uint8Array => new Uint8Array(length).fill(byte)

describe('stripes', () => {
  test('random writes, zeros, cuts and removals: shards always hold the object and its coding', async () => {
    const random = new SimRandom(7, 'stripes')
    for (let round = 0; round < 60; round++) {
      const model = new Model(2 + random.below(3), 1 + random.below(2), random.pick([64, 128]))
      for (let i = 0; i < 12; i++) {
        const changes = Array.from({ length: 1 + random.below(4) }, (): Change => {
          const [offset, length] = [random.below(1500), 1 + random.below(700)]
          switch (random.below(8)) {
            case 0:
              return { op: 'truncate', size: random.below(2000) }
            case 1:
              return { op: 'zero', offset, length }
            case 2:
              return { op: 'remove' }
            case 3:
              return { op: 'write', offset, data: [filled(length, 1 + random.below(255)), filled(3, 7)] }
            default:
              return { op: 'write', offset, data: [filled(length, 1 + random.below(255))] }
          }
        })
        await model.run(changes)
        model.check(`round ${round}, write ${i}: ${changes.map(({ op }) => op)}`)
      }
    }
  })
  test('whole stripes are written without reading, parts of them after reading no more than their stripes', async () => {
    const model = new Model(4, 2, 64)
    await model.run([{ op: 'write', offset: 0, data: [filled(1024, 1)] }])
    await model.run([{ op: 'write', offset: 256, data: [filled(512, 2)] }])
    expect(model.reads).toBe(0)
    await model.run([{ op: 'write', offset: 300, data: [filled(10, 3)] }])
    expect(model.reads).toBe(256)
    // The end of an object is the end of its last stripe.
    await model.run([{ op: 'write', offset: 1024, data: [filled(100, 4)] }])
    await model.run([{ op: 'write', offset: 1024, data: [filled(100, 5)] }])
    expect(model.reads).toBe(256)
    model.check('at the end')
  })
  test('a hole costs nothing', async () => {
    const edits = new StripeEdits(new Layout(2, 8192), undefined)
    edits.apply({ op: 'truncate', size: 2 ** 36 })
    expect(await edits.finish(new ErasureCode(2, 1), () => Promise.reject(new Error('nothing to read')))).toEqual(
      Array.from({ length: 3 }, () => [{ op: 'truncate', size: 2 ** 35 }]),
    )
  })
})
