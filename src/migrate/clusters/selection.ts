// The parts of a cluster that a migration moves (`--only`).
import { UsageError } from '../../base/mod.ts'

const WHOLE = ['pools', 'images', 'buckets', 'files', 'keys', 'config-keys'] as const
const SINGLE = ['pool', 'image', 'bucket'] as const

export class Selection {
  /** Undefined for everything. */
  readonly #words: ReadonlySet<string> | undefined

  /** @param text a list such as 'buckets,pool:logs'. @throws UsageError. */
  constructor(text?: string) {
    this.#words = text === undefined ? undefined : new Set(text.split(','))
    for (const word of this.#words ?? [])
      if (!WHOLE.some((part) => part === word) && !SINGLE.some((part) => word.startsWith(`${part}:`) && word !== `${part}:`))
        throw new UsageError(`invalid part '${word}' in --only: expected ${WHOLE.join(', ')}, pool:NAME, image:POOL/NAME or bucket:NAME`)
  }

  get isWhole(): boolean {
    return this.#words === undefined
  }
  get hasNames(): boolean {
    return SINGLE.some((part) => this.named(part).length > 0)
  }
  all(part: (typeof WHOLE)[number]): boolean {
    return this.#words?.has(part) ?? true
  }
  named(part: (typeof SINGLE)[number]): string[] {
    return [...(this.#words ?? [])].flatMap((word) => (word.startsWith(`${part}:`) ? word.slice(part.length + 1) : []))
  }
  hasPool(name: string): boolean {
    return this.all('pools') || this.named('pool').includes(name)
  }
  /** A pool that is named includes its images. */
  hasImagesOf(pool: string): boolean {
    return this.all('images') || this.named('pool').includes(pool)
  }
  hasBucket(name: string): boolean {
    return this.all('buckets') || this.named('bucket').includes(name)
  }
}
