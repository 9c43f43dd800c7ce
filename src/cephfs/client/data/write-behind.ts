// Large writes that go on behind their call (Ceph's buffered writes, as far as they go at once): the next one begins while they are under way. The caps under which
// they are done are kept until they have ended, so nobody else can tell the difference; sync, close and reads of the same bytes wait for them.
import { Buffer } from 'node:buffer'
import type { Inode } from '../inode.ts'

/** Smaller writes are waited for, because a copy costs more than is gained; larger ones too, for they are several objects that are written at a time anyway. */
const WRITE_BYTES_MIN = 64 << 10
const WRITE_BYTES_MAX = 4 << 20
/** Bytes of a mount that are under way behind their calls, and so are held in memory twice. */
const BEHIND_BYTES_MAX = 64 << 20
const SPARE_MAX = BEHIND_BYTES_MAX / WRITE_BYTES_MAX

interface Write {
  readonly from: number
  readonly to: number
  readonly ended: Promise<void>
}

const isBufferable = (bytes: number): boolean => bytes >= WRITE_BYTES_MIN && bytes <= WRITE_BYTES_MAX

export class WriteBehind {
  readonly #writes = new Map<Inode, Set<Write>>()
  readonly #errors = new Map<Inode, unknown>()
  #bytes = 0
  #capacityWaiters: (() => void)[] = []
  /** Copies that are done with while others are under way. New memory costs more than what is copied into it. */
  #spare: Uint8Array[] = []

  /** Whether a write of so many bytes need not be waited for. */
  accepts(bytes: number): boolean {
    return isBufferable(bytes) && this.#bytes + bytes <= BEHIND_BYTES_MAX
  }
  /** Resolves when a write of so many bytes is taken, or is one to wait for. */
  async room(bytes: number): Promise<void> {
    while (isBufferable(bytes) && this.#bytes + bytes > BEHIND_BYTES_MAX)
      await new Promise<void>((resolve) => this.#capacityWaiters.push(resolve))
  }
  /** `write` gets a copy of the data, and fails with the error that the next sync, write or close of the file is to give. */
  add(inode: Inode, from: number, data: Uint8Array, write: (copy: Uint8Array) => Promise<void>): void {
    const bytes = data.byteLength
    const to = from + bytes
    const memory = this.#spare.findLast(({ byteLength }) => byteLength === bytes) ?? Buffer.allocUnsafeSlow(bytes)
    this.#spare = this.#spare.filter((spare) => spare !== memory)
    memory.set(data)
    this.#bytes += bytes
    const ended = write(memory)
      .catch((error: unknown) => {
        if (!this.#errors.has(inode)) this.#errors.set(inode, error)
      })
      .then(() => {
        this.#bytes -= bytes
        this.#spare = this.#bytes === 0 ? [] : [...this.#spare.slice(1 - SPARE_MAX), memory]
        const writes = this.#writes.get(inode)
        writes?.delete(entry)
        if (writes?.size === 0) this.#writes.delete(inode)
        for (const resolve of this.#capacityWaiters.splice(0)) resolve()
      })
    const entry = { from, to, ended }
    const writes = this.#writes.get(inode)
    if (writes) writes.add(entry)
    else this.#writes.set(inode, new Set([entry]))
  }

  /** Resolves when nothing of these bytes is under way any more. */
  async waitForOverlapping(inode: Inode, from: number, to: number): Promise<void> {
    const writes = this.#writes.get(inode)
    if (!writes) return
    await Promise.all([...writes].flatMap((write) => (write.from < to && from < write.to ? [write.ended] : [])))
  }
  /** Resolves when all that has been written to a file is in RADOS. @throws what a write behind its call has failed with, once. */
  async settled(inode: Inode): Promise<void> {
    const writes = this.#writes.get(inode)
    if (writes) await Promise.all([...writes].map(({ ended }) => ended))
    this.throwPendingError(inode)
  }
  throwPendingError(inode: Inode): void {
    if (this.#errors.size === 0 || !this.#errors.has(inode)) return
    const error = this.#errors.get(inode)
    this.#errors.delete(inode)
    throw error
  }
  /** Whether anything is under way. */
  get isBusy(): boolean {
    return this.#writes.size > 0
  }
  async allSettled(): Promise<void> {
    await Promise.all([...this.#writes.values()].flatMap((writes) => [...writes].map(({ ended }) => ended)))
  }
}
