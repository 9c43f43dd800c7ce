// A queue that merges waiting writes if they are adjacent. ext4 and XFS run the direct writes that extend a file one at a time, so only
// larger writes can keep the disk busy.
import { type Chunks, chunksLength } from '../../../base/mod.ts'

const RUNNING_MAX = 2

interface Waiting extends PromiseWithResolvers<void> {
  readonly offset: number
  end: number
  chunks: Chunks
}

export class WriteQueue {
  readonly #write: (offset: number, chunks: Chunks) => Promise<void>
  readonly #mergedBytesMax: number
  readonly #waiting: Waiting[] = []
  #running = 0

  constructor(write: (offset: number, chunks: Chunks) => Promise<void>, mergedBytesMax: number) {
    this.#write = write
    this.#mergedBytesMax = mergedBytesMax
  }

  /** Merged writes succeed or fail together. */
  add(offset: number, chunks: Chunks): Promise<void> {
    const end = offset + chunksLength(chunks)
    const last = this.#waiting.at(-1)
    if (last?.end === offset && end - last.offset <= this.#mergedBytesMax) {
      last.end = end
      last.chunks = [...last.chunks, ...chunks]
      return last.promise
    }
    const write = { offset, end, chunks, ...Promise.withResolvers<void>() }
    this.#waiting.push(write)
    if (this.#running < RUNNING_MAX) void this.#run()
    return write.promise
  }

  async #run(): Promise<void> {
    this.#running++
    for (let next = this.#waiting.shift(); next; next = this.#waiting.shift())
      await this.#write(next.offset, next.chunks).then(next.resolve, next.reject)
    this.#running--
  }
}
