// A workload in which several clients write to the same few objects. Each write is one compound operation on the content, an attribute and
// an omap key. Each read fetches all three, which must agree, and every object's history must be linearizable. Each round uses new objects,
// so that histories stay short enough to check.
import { setTimeout as sleep } from 'node:timers/promises'
import type { IoCtx } from '../../src/librados/mod.ts'
import { RadosError } from '../../src/librados/mod.ts'
import { checkObjectHistory, describeHistory, type ObjectInput, type ObjectOutput, type Operation } from './linearizability.ts'
import { SeededRandom } from './random.ts'
import type { RunStats } from './run-stats.ts'

type History = Operation<ObjectInput, ObjectOutput>[]

const ROUND_MS = 20_000
const OBJECTS = 6
const TIMEOUT_MS = 90_000
const STEPS_MAX = 5_000_000
const text = (bytes: Uint8Array): string => new TextDecoder().decode(bytes)

export class SharedObjects {
  readonly #stats: RunStats
  readonly #seed: number
  readonly #histories = new Map<string, History>()
  /** The number of operations in flight, by round. */
  readonly #busy = new Map<number, number>()
  #checked = 0
  stopped = false

  constructor(stats: RunStats, seed: number) {
    this.#stats = stats
    this.#seed = seed
  }

  get checkedObjects(): number {
    return this.#checked
  }

  async client(name: string, io: IoCtx): Promise<void> {
    const random = new SeededRandom(this.#seed, name)
    for (let n = 0; !this.stopped; n++) {
      const round = Math.floor((this.#stats.seconds * 1000) / ROUND_MS)
      const oid = `round-${round}-object-${random.below(OBJECTS)}`
      const value = `${name}.${n};`
      const roll = random.float()
      const input: ObjectInput =
        roll < 0.3 ? { kind: 'write', value } : roll < 0.45 ? { kind: 'append', value } : roll < 0.5 ? { kind: 'remove' } : { kind: 'read' }
      this.#busy.set(round, (this.#busy.get(round) ?? 0) + 1)
      const call = performance.now()
      let output: ObjectOutput | undefined
      try {
        output = await this.#stats.timed('rados', `${input.kind} ${oid}`, () => this.#once(io, oid, input, value))
      } catch (error) {
        if (!(error instanceof RadosError)) throw error
        this.#stats.unknown.rados++
      }
      // A read without a result adds no constraint.
      if (output !== undefined || input.kind !== 'read') {
        const history = this.#histories.get(oid) ?? []
        this.#histories.set(oid, history)
        history.push({ client: name, input, output, call, return: performance.now() })
      }
      this.#busy.set(round, (this.#busy.get(round) as number) - 1)
      this.#check(round)
      await sleep(random.between(5, 120))
    }
  }

  async #once(io: IoCtx, oid: string, input: ObjectInput, tag: string): Promise<ObjectOutput> {
    const options = { timeoutMs: TIMEOUT_MS }
    const bytes = new TextEncoder().encode(tag)
    try {
      switch (input.kind) {
        case 'write':
          await io.operate(
            oid,
            (op) =>
              op
                .writeFull(bytes)
                .setXattr('tag', bytes)
                .omapSet([['tag', bytes]]),
            options,
          )
          return true
        case 'append':
          await io.operate(
            oid,
            (op) =>
              op
                .append(bytes)
                .setXattr('tag', bytes)
                .omapSet([['tag', bytes]]),
            options,
          )
          return true
        case 'remove':
          await io.remove(oid, options)
          return true
        case 'read': {
          const [content, xattr, omap] = await io.operateRead(oid, (op) => op.read().getXattr('tag').omapGetByKeys(['tag']), options)
          const whole = text(content)
          const last = `${whole.split(';').at(-2)};`
          const [inXattr, inOmap] = [text(xattr), text(omap.get('tag') ?? new Uint8Array(0))]
          if (last !== inXattr || last !== inOmap)
            this.#stats.violation(
              `torn read of ${oid}: the content ends with ${last}, but the attribute is ${inXattr} and the omap value is ${inOmap}`,
            )
          return whole
        }
      }
    } catch (error) {
      if ((error as RadosError).code !== 'ENOENT') throw error
      return input.kind === 'read' ? null : false
    }
  }

  /** Checks the earlier rounds that have no operation in flight. */
  #check(present: number): void {
    for (const [round, busy] of this.#busy) {
      if (round >= present || busy > 0) continue
      this.#busy.delete(round)
      for (const [oid, history] of this.#histories) {
        if (!oid.startsWith(`round-${round}-`)) continue
        this.#histories.delete(oid)
        this.#decide(oid, history)
      }
    }
  }
  #decide(oid: string, history: History): void {
    this.#checked++
    try {
      const verdict = checkObjectHistory(history, STEPS_MAX)
      if (verdict.ok) return
      this.#stats.violation(`${oid} is not linearizable; stuck at ${JSON.stringify(verdict.stuckAt)}\n${describeHistory(history)}`)
    } catch (error) {
      this.#stats.violation(`${oid}: ${(error as Error).message}`)
    }
  }
  finish(): void {
    this.#check(Number.POSITIVE_INFINITY)
  }
}
