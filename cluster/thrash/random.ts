// A seeded random generator. The same seed gives the same faults and operations, in the same order per worker.
export class SeededRandom {
  #state: number
  constructor(seed: number, name: string) {
    let hash = seed >>> 0
    for (const c of name) hash = (Math.imul(hash ^ (c.codePointAt(0) as number), 0x01000193) + 0x9e3779b9) >>> 0
    this.#state = hash
  }
  /** Uniform in [0, 1). (After Mulberry32.) */
  float(): number {
    this.#state = (this.#state + 0x6d2b79f5) >>> 0
    let t = this.#state
    t = Math.imul(t ^ (t >>> 15), t | 1)
    t ^= t + Math.imul(t ^ (t >>> 7), t | 61)
    return ((t ^ (t >>> 14)) >>> 0) / 2 ** 32
  }
  below(n: number): number {
    return Math.floor(this.float() * n)
  }
  between(min: number, max: number): number {
    return min + this.float() * (max - min)
  }
  pick<T>(list: readonly T[]): T {
    return list[this.below(list.length)] as T
  }
}
