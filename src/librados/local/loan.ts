// Blocks that an OSD has lent to this client: where they are in its block file, and the checksums that their bytes must match.
import { OpCode, pb } from '../../../proto/mod.ts'
import { copyBytes, EMPTY_BYTES, hashPieces, PIECE_BYTES, releaseBuffer, wholeBlocks } from '../../base/mod.ts'
import type { Lease } from '../contract/local.ts'
import type { WireOp } from '../ports/requests.ts'
import type { BlockFiles } from './block-files.ts'

/** Sends a step to the primary OSD of the leased object. */
export type SubmitRead = (step: WireOp) => Promise<{ readonly result: number; readonly data: readonly Uint8Array[] }>

interface Borrower {
  readonly files: BlockFiles
  has(osd: number): boolean
  holds(loan: Loan): boolean
  returnLoan(loan: Loan): void
}

export class Loan implements Lease {
  readonly id: number
  readonly osd: number
  readonly isLocal: boolean
  readonly end: number
  readonly #borrower: Borrower
  /** The position in the object of the first block. */
  readonly #first: number
  /** The number of bytes of the range that come before its first whole block. */
  readonly #lead: number
  /** Pairs of a block number and a count. */
  readonly #runs: readonly number[]
  readonly #sums: Uint32Array
  readonly #submit: SubmitRead | undefined
  #data: Uint8Array

  /** @param record a BlockLoan. @param offset the position in the object of the first byte. */
  constructor(borrower: Borrower, record: Uint8Array, offset: number, data: Uint8Array = EMPTY_BYTES, submit?: SubmitRead) {
    const { id, osd, length, runs, sums } = pb.BlockLoan.decode(record)
    this.id = id
    this.osd = osd
    this.isLocal = borrower.has(osd)
    this.end = offset + length
    this.#borrower = borrower
    this.#first = Math.floor(offset / PIECE_BYTES)
    this.#lead = wholeBlocks(offset) - offset
    this.#runs = runs
    this.#sums = new Uint32Array(new Uint8Array(sums).buffer, 0, sums.length >> 2)
    this.#data = data
    this.#submit = submit
  }

  takeData(): Uint8Array {
    const data = this.#data
    this.#data = EMPTY_BYTES
    if (this.isLocal || this.#isIntact(data)) return data
    releaseBuffer(data)
    return EMPTY_BYTES
  }

  /** Compares the whole blocks of the data with the store's checksums. */
  #isIntact(data: Uint8Array): boolean {
    const blocks = data.subarray(this.#lead)
    const found = hashPieces(blocks.subarray(0, blocks.length - (blocks.length % PIECE_BYTES)))
    const from = this.#lead > 0 ? 1 : 0
    return found.every((sum, i) => sum === this.#sums[from + i])
  }

  async read(offset: number, into: Uint8Array): Promise<Uint8Array | undefined> {
    const skip = offset % PIECE_BYTES
    const from = (offset - skip) / PIECE_BYTES - this.#first
    const count = Math.min(into.length / PIECE_BYTES, this.#sums.length - from)
    if (from < 0 || count <= 0 || !this.#borrower.holds(this)) return undefined
    const blocks = into.subarray(0, count * PIECE_BYTES)
    const isFilled = await (this.isLocal ? this.#readFile(from, blocks) : this.#askOsd(from, blocks))
    if (!isFilled) return undefined
    const found = hashPieces(blocks)
    for (let i = 0; i < count; i++) if (found[i] !== this.#sums[from + i]) return undefined
    return blocks.subarray(skip, skip + this.end - offset)
  }

  /** @param from an index into the blocks of the loan. */
  async #readFile(from: number, into: Uint8Array): Promise<boolean> {
    let filled = 0
    for (let i = 0, skipped = from; i < this.#runs.length && filled < into.length; i += 2) {
      const [start, count] = [this.#runs[i] as number, this.#runs[i + 1] as number]
      if (skipped < count) {
        const part = into.subarray(filled, filled + (count - skipped) * PIECE_BYTES)
        if (!(await this.#borrower.files.read(this.osd, (start + skipped) * PIECE_BYTES, part))) return false
        filled += part.length
      }
      skipped = Math.max(0, skipped - count)
    }
    return filled === into.length
  }

  async #askOsd(from: number, into: Uint8Array): Promise<boolean> {
    const reply = await this.#submit?.({ code: OpCode.read, loans: [this.id], offset: from * PIECE_BYTES, length: into.length })
    const bytes = reply?.result === 0 ? reply.data[0] : undefined
    if (bytes?.length !== into.length) return false
    copyBytes(bytes, into)
    releaseBuffer(bytes)
    return true
  }

  release(): void {
    this.#borrower.returnLoan(this)
  }
}
