// Compound operations in Ceph's encoding, built by the same calls as those of Sepiola's own librados.
import { In, insist, NOTHING, type Out, out } from './wire/encoding.ts'
import type { Reply, Step } from './wire/osd-messages.ts'

const extent = (offset: number, length: number): Out => out().u64(offset).u64(length)
const lengths = (name: string, value: string): Out => out().u32(Buffer.byteLength(name)).u32(Buffer.byteLength(value))
/** Ceph compares with the given value on the left, and Sepiola with the stored value on the left. */
const COMPARISONS = { eq: 1, lt: 3 } as const

export function call(cls: string, method: string, input: Uint8Array): Step {
  const args = out().u8(cls.length).u8(method.length).u8(0).u32(input.length).done
  return { code: 0x1401, args, input: Buffer.concat([Buffer.from(cls + method), input]) }
}

export class CephWriteOp {
  readonly steps: Step[] = []

  create({ exclusive = false }: { exclusive?: boolean } = {}): this {
    this.steps.push({ code: 0x220d, flags: Number(exclusive) })
    return this
  }
  exec(cls: string, method: string, input: Uint8Array): this {
    this.steps.push(call(cls, method, input))
    return this
  }
  write = (data: Uint8Array, offset: number): this => this.#add(0x2201, extent(offset, data.length), data)
  writeFull = (data: Uint8Array): this => this.#add(0x2202, extent(0, data.length), data)
  writeSame = (data: Uint8Array, offset: number, length: number): this => this.#add(0x2226, extent(offset, length).u64(data.length), data)
  append = (data: Uint8Array): this => this.#add(0x2206, extent(0, data.length), data)
  truncate = (size: number): this => this.#add(0x2203, extent(size, 0))
  zero = (offset: number, length: number): this => this.#add(0x2204, extent(offset, length))
  remove = (): this => this.#add(0x2205)
  rollback = (snap: number): this => this.#add(0x220e, out().u64(snap))
  setXattr = (name: string, value: string): this => this.#add(0x2301, lengths(name, value), Buffer.from(name + value))
  rmXattr = (name: string): this => this.#add(0x2304, lengths(name, ''), Buffer.from(name))

  omapSet = (entries: [string, string][]): this =>
    this.#omap(
      0x2215,
      out().list(entries, (to, [key, value]) => to.bytes(key).bytes(value)),
    )
  omapRmKeys = (keys: string[]): this =>
    this.#omap(
      0x2218,
      out().list(keys, (to, key) => to.bytes(key)),
    )
  omapRmRange = (from: string, to: string): this => this.#omap(0x222c, out().bytes(from).bytes(to))
  omapSetHeader = (header: Uint8Array): this => this.#omap(0x2216, out().raw(header))
  omapClear = (): this => this.#add(0x2217)

  assertExists = (): this => this.#add(0x1202)
  assertVersion = (version: number): this => this.#add(0x1208, out().u64(0).u64(version))
  cmpExt = (data: Uint8Array, offset: number): this => this.#add(0x1220, extent(offset, data.length), data)
  cmpXattr = (name: string, how: 'eq' | 'lt', value: string): this =>
    this.#add(0x1303, lengths(name, value).u8(COMPARISONS[how]).u8(1), Buffer.from(name + value))
  omapCmp = (key: string, how: 'eq', value: string): this => this.#omap(0x1219, out().u32(1).bytes(key).bytes(value).u32(COMPARISONS[how]))

  #add(code: number, args = out(), input: Uint8Array = NOTHING): this {
    this.steps.push({ code, args: args.done, input })
    return this
  }
  #omap(code: number, { done: input }: Out): this {
    return this.#add(code, extent(0, input.length), input)
  }
}

type Pair = readonly [string, Uint8Array]
interface SparseResult {
  readonly extents: readonly { readonly offset: number; readonly length: number }[]
  readonly data: Uint8Array
}
/** `Results` is the tuple of the results of the steps added so far. */
export interface Reads<Results extends unknown[]> {
  stat(): Reads<[...Results, { readonly size: number; readonly version: number }]>
  read(): Reads<[...Results, Uint8Array]>
  sparseRead(): Reads<[...Results, SparseResult]>
  getXattrs(): Reads<[...Results, Iterable<Pair>]>
  omapGet(options: { max: number }): Reads<[...Results, { readonly entries: readonly Pair[] }]>
  omapGetHeader(): Reads<[...Results, Uint8Array]>
}

const pairs = (from: In): Pair[] => from.list(() => [from.text(), from.bytes()])
const whole = (from: In): Uint8Array => from.raw(from.left)

export class CephReadOp<Results extends unknown[]> implements Reads<Results> {
  readonly steps: (Step & { read(from: In, reply: Reply): unknown })[] = []

  stat = () => this.#add(0x1202, (from, { version }) => ({ size: new In(from.raw(16)).s64(), version }))
  read = () => this.#add(0x1201, whole)
  sparseRead = () =>
    this.#add<SparseResult>(
      0x1205,
      (from) => ({ extents: from.list(() => ({ offset: from.s64(), length: from.s64() })), data: from.bytes() }),
      {
        args: extent(0, 4 << 20).done,
      },
    )
  getXattrs = () => this.#add<Iterable<Pair>>(0x1302, pairs)
  omapGet = ({ max }: { max: number }) =>
    this.#add(0x1212, (from) => ({ entries: pairs(from), more: from.u8() > 0 }), { input: out().bytes('').u64(max).bytes('').done })
  omapGetHeader = () => this.#add(0x1213, whole)

  results(reply: Reply): unknown[] {
    return this.steps.map(({ code, read }, i) => {
      const from = new In(reply.outputs[i] ?? NOTHING)
      const result = read(from, reply)
      insist(from.left === 0, `operation 0x${code.toString(16)} returned trailing bytes`)
      return result
    })
  }
  #add<T>(code: number, read: (from: In, reply: Reply) => T, more: Partial<Step> = {}): Reads<[...Results, T]> {
    this.steps.push({ code, read, ...more })
    return this as unknown as Reads<[...Results, T]>
  }
}
