// A client of the manager that behaves like a storage driver: it repeats a command until it gets a definite answer.
import { type ErrorCode, errorCodeOf, fromUtf8 } from '../../../../src/base/mod.ts'
import type { SimRandom, SimWorld } from '../../../../src/env/sim/mod.ts'
import type { Rados } from '../../../../src/librados/mod.ts'

const TEMPORARY: readonly ErrorCode[] = ['EAGAIN', 'ETIMEDOUT', 'ESHUTDOWN', 'ECONNRESET']

export class Driver {
  readonly rados: Rados
  readonly random: SimRandom
  readonly counts: Record<string, number>
  readonly #world: SimWorld
  readonly #onAccepted: () => void

  /** @param onAccepted called when the manager has acknowledged a command. */
  constructor(world: SimWorld, rados: Rados, random: SimRandom, counts: Record<string, number>, onAccepted: () => void) {
    this.#world = world
    this.rados = rados
    this.random = random
    this.counts = counts
    this.#onAccepted = onAccepted
  }

  /** @param expected the errors that also count as an answer. */
  async run(prefix: string, args: object, ...expected: ErrorCode[]): Promise<string> {
    for (;;) {
      const { rc, outs, out } = await this.rados.monCommand({ prefix, ...args }, undefined, { timeoutMs: 0 })
      if (rc === 0 || expected.includes(errorCodeOf(rc))) {
        this.counts[prefix] = (this.counts[prefix] ?? 0) + 1
        this.#onAccepted()
        return fromUtf8(out)
      }
      if (!TEMPORARY.includes(errorCodeOf(rc))) throw new Error(`${prefix} ${JSON.stringify(args)} failed with ${errorCodeOf(rc)}: ${outs}`)
      await this.pause()
    }
  }

  pause(): Promise<void> {
    return this.#world.sleep(this.random.float() * 400)
  }
  async until(isDone: () => Promise<boolean>): Promise<void> {
    while (!(await isDone())) await this.pause()
  }
}
