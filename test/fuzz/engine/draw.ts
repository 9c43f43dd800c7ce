// Random choices for generators that are written as plain functions. The seed and the number of an input determine all of them.
import { hash } from 'node:crypto'
import * as fc from 'fast-check'

/** Hands out fast-check's seeded generator. */
class Source extends fc.Arbitrary<fc.Random> {
  generate(random: fc.Random): fc.Value<fc.Random> {
    return new fc.Value(random, undefined)
  }
  canShrinkWithoutContext(_value: unknown): _value is fc.Random {
    return false
  }
  shrink(): never {
    throw new Error('fuzz inputs are not shrunk')
  }
}

/** Makes fast-check prefer small and extreme values in one draw of this many. */
const BIAS = 3

export class Draw {
  readonly #random: fc.Random

  private constructor(random: fc.Random) {
    this.#random = random
  }

  static async of(seed: number, index = 0): Promise<Draw> {
    // Generators with similar seeds start with similar numbers.
    const mixed = hash('sha1', `${seed}/${index}`, 'buffer').readInt32LE()
    const [random] = await fc.sample(new Source(), { seed: mixed, numRuns: 1 })
    return new Draw(random!)
  }

  from<T>(arbitrary: fc.Arbitrary<T>): T {
    return arbitrary.generate(this.#random, BIAS).value
  }
  below(limit: number): number {
    return limit <= 1 ? 0 : this.#random.nextInt(0, limit - 1)
  }
  chance(probability: number): boolean {
    return this.below(10_000) < probability * 10_000
  }
  pick<const T>(items: readonly T[]): T {
    return items[this.below(items.length)] as T
  }
  /** Calls one of the functions. */
  oneOf<T>(...choices: (() => T)[]): T {
    return this.pick(choices)()
  }
  list<T>(min: number, max: number, item: () => T): T[] {
    return Array.from({ length: min + this.below(max - min + 1) }, item)
  }
  bytes(max: number): Buffer {
    return Buffer.from(this.list(0, max, () => this.below(256)))
  }
  /** Fractions at which to cut an input into pieces; often none. */
  cuts(): number[] {
    return this.list(0, this.pick([0, 1, 6]), () => this.below(1000) / 1000)
  }
  /** Applies a mutation once as a rule, and up to four times. */
  repeatedly<T>(value: T, mutate: (value: T) => T): T {
    let result = value
    for (let n = this.pick([1, 1, 1, 1, 2, 2, 4]); n > 0; n--) result = mutate(result)
    return result
  }
}
