// A load of numbered appends, several in flight for each object. Afterwards each object must hold exactly the acknowledged numbers, in order.
import { setTimeout as pause } from 'node:timers/promises'
import { expect } from 'vitest'
import { type IoCtx, RadosError } from '../../../src/librados/mod.ts'

const OBJECTS = 4
const IN_FLIGHT = 3
const PAUSE_MS = 100

export class Appender {
  readonly #io: IoCtx
  /** For each object, the numbers in the order of their acknowledgements. */
  readonly #acknowledged: number[][] = Array.from({ length: OBJECTS }, () => [])
  readonly #running: Promise<unknown>
  #next = 0
  #isStopping = false
  /** The number of appends that were rejected because the pool had reached its quota. */
  rejected = 0

  constructor(io: IoCtx) {
    this.#io = io
    this.#running = Promise.all(this.#acknowledged.map((_, object) => this.#run(object)))
    // `progress` and `stop` report the failure.
    this.#running.catch(() => {})
  }

  async #run(object: number): Promise<void> {
    while (!this.#isStopping) {
      await Promise.all(Array.from({ length: IN_FLIGHT }, () => this.#append(object, this.#next++)))
      await pause(PAUSE_MS)
    }
  }
  async #append(object: number, number: number): Promise<void> {
    try {
      await this.#io.append(`object ${object}`, new Uint8Array(Uint32Array.of(number).buffer))
      this.#acknowledged[object]?.push(number)
    } catch (error) {
      if (!(error instanceof RadosError && error.code === 'EDQUOT')) throw error
      this.rejected++
    }
  }

  get count(): number {
    return this.#acknowledged.flat().length
  }
  /** Waits until each object has acknowledged an append that was sent after this call. */
  async progress(): Promise<void> {
    const first = this.#next
    while (!this.#acknowledged.every((numbers) => (numbers.at(-1) ?? -1) >= first)) await Promise.race([this.#running, pause(50)])
  }
  async stop(): Promise<void> {
    this.#isStopping = true
    await this.#running
  }
  async verify(): Promise<void> {
    for (const [object, numbers] of this.#acknowledged.entries()) {
      const stored = [...new Uint32Array(new Uint8Array(await this.#io.read(`object ${object}`)).buffer)]
      expect(stored, `${this.#io.poolName}/object ${object}`).toEqual(numbers.toSorted((a, b) => a - b))
    }
  }
}
