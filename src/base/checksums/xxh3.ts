// Streaming XXH3 with 64 or 128 bits, computed by `assembly/xxh3.ts`. All hashes share one instance, and each copies its accumulators in
// and out.
import { xxh3Wasm } from '../generated/wasm.ts'
import { instantiate } from '../wasm.ts'

const BLOCK = 1024
/** The number of bytes before the last block that the last stripe may overlap. */
const BEFORE = 64
const SHORT_MAX = 240

// Offsets in the module's memory, after its constants. Input is copied there in pieces.
const ACC = 4096
const INPUT = 8192
const INPUT_BYTES = 256 << 10

interface Exports {
  readonly memory: { readonly buffer: ArrayBuffer }
  readonly begin: (acc: number) => void
  readonly blocks: (acc: number, from: number, count: number) => void
  readonly end: (acc: number, from: number, length: number, total: bigint) => void
  readonly short64: (from: number, length: number) => bigint
  readonly short128: (from: number, length: number, to: number) => void
}
let loaded: { readonly run: Exports; readonly memory: Uint8Array } | undefined
function load(): NonNullable<typeof loaded> {
  const run = instantiate<Exports>(xxh3Wasm)
  loaded = { run, memory: new Uint8Array(run.memory.buffer) }
  return loaded
}

export class Xxh3 {
  readonly #wasm = loaded ?? load()
  readonly #bits: 64 | 128
  readonly #acc = new Uint8Array(64)
  /** The preceding BEFORE bytes, followed by the unhashed input: none at first, later 1 to 1024 bytes. */
  readonly #kept = new Uint8Array(BEFORE + BLOCK)
  #waiting = 0
  #total = 0

  constructor(bits: 64 | 128) {
    this.#bits = bits
    const { run, memory } = this.#wasm
    run.begin(ACC)
    this.#acc.set(memory.subarray(ACC, ACC + 64))
  }

  update(chunk: Uint8Array): void {
    this.#total += chunk.byteLength
    for (let at = 0; at < chunk.byteLength; ) {
      const some = chunk.subarray(at, at + INPUT_BYTES - this.#waiting)
      if (this.#waiting + some.byteLength > BLOCK) this.#waiting = this.#hash(some)
      else {
        this.#kept.set(some, BEFORE + this.#waiting)
        this.#waiting += some.byteLength
      }
      at += some.byteLength
    }
  }

  /** @returns the number of bytes that remain unhashed. */
  #hash(some: Uint8Array): number {
    const { run, memory } = this.#wasm
    memory.set(this.#acc, ACC)
    memory.set(this.#kept.subarray(0, BEFORE + this.#waiting), INPUT)
    memory.set(some, INPUT + BEFORE + this.#waiting)
    const have = this.#waiting + some.byteLength
    const blocks = Math.floor((have - 1) / BLOCK)
    run.blocks(ACC, INPUT + BEFORE, blocks)
    this.#acc.set(memory.subarray(ACC, ACC + 64))
    this.#kept.set(memory.subarray(INPUT + blocks * BLOCK, INPUT + BEFORE + have))
    return have - blocks * BLOCK
  }

  /** Returns the hash in canonical form, most significant byte first. */
  digest(): Buffer {
    const { run, memory } = this.#wasm
    memory.set(this.#acc, ACC)
    memory.set(this.#kept.subarray(0, BEFORE + this.#waiting), INPUT)
    const words = new DataView(memory.buffer, ACC, 16)
    if (this.#total > SHORT_MAX) run.end(ACC, INPUT + BEFORE, this.#waiting, BigInt(this.#total))
    else if (this.#bits === 128) run.short128(INPUT + BEFORE, this.#waiting, ACC)
    else words.setBigUint64(0, run.short64(INPUT + BEFORE, this.#waiting), true)
    const sum = Buffer.alloc(this.#bits / 8)
    sum.writeBigUInt64BE(words.getBigUint64(0, true), sum.byteLength - 8)
    if (this.#bits === 128) sum.writeBigUInt64BE(words.getBigUint64(8, true))
    return sum
  }
}
