// The ledger of a simulated run of S3: what gateways have acknowledged, and what may therefore be found. Each write has a number, which is its ETag and its data.

export interface Write {
  readonly serial: number
  /** Undefined: a DELETE. */
  readonly size: number | undefined
  /** By the ledger's own count; a write that was never answered may still happen at any time. */
  readonly begun: number
  ended: number
}
export interface KnownVersion {
  readonly key: string
  readonly id: string
  readonly write: Write
  /** A legal hold was acknowledged; none is ever lifted. */
  held: boolean
  /** `doubted`: a client or a rule may have removed it. */
  state: 'there' | 'doubted' | 'gone'
}

/** Rules expire objects of the bucket without versions that are smaller. */
export const EXPIRING_BYTES = 100

export const dataOf = ({ serial, size = 0 }: Write): Buffer => Buffer.alloc(size, `${serial};`)
export const etagOf = ({ serial }: Write): string => serial.toString(16).padStart(32, '0')

export class S3Ledger {
  readonly versions: KnownVersion[] = []
  readonly counts: Record<string, number> = {}
  /** By key, of the bucket without versions. */
  readonly #writes = new Map<string, Write[]>()
  /** ETags of acknowledged events, for each key and gateway in their order. */
  readonly #announced = new Map<string, string[]>()
  /** When each first arrived. */
  readonly #arrived = new Map<string, number>()
  #ticks = 0

  tick(): number {
    return ++this.#ticks
  }
  count(what: string, by = 1): void {
    this.counts[what] = (this.counts[what] ?? 0) + by
  }

  /** @param key of the bucket without versions; undefined: it makes a version. */
  begin(size: number | undefined, key?: string): Write {
    const serial = this.tick()
    const write = { serial, size, begun: serial, ended: Number.POSITIVE_INFINITY }
    if (key !== undefined) this.#writes.set(key, [...(this.#writes.get(key) ?? []), write])
    return write
  }

  /** @throws Error unless a read that began at `begun` may find this: a write that no acknowledged one came wholly after. */
  checkRead(key: string, begun: number, found: Buffer | undefined): void {
    const writes = this.#writes.get(key) ?? []
    const floor = Math.max(0, ...writes.filter(({ ended }) => ended < begun).map((write) => write.begun))
    const possible = writes.filter(({ ended }) => ended > floor)
    const isRight = found
      ? possible.some((write) => write.size !== undefined && dataOf(write).equals(found))
      : floor === 0 || possible.some(({ size = 0 }) => size < EXPIRING_BYTES)
    if (!isRight) throw new Error(`${key} has ${found?.subarray(0, 12) ?? 'nothing'}, and may have ${JSON.stringify(possible)}`)
  }

  /** @param before its state when the read began. @throws Error. */
  checkVersion(version: KnownVersion, before: Pick<KnownVersion, 'state' | 'held'>, found: Buffer | undefined): void {
    const isRight = found ? before.state !== 'gone' && found.equals(dataOf(version.write)) : version.state !== 'there' && !before.held
    if (!isRight) throw new Error(`${JSON.stringify(version)} has ${found?.subarray(0, 12) ?? 'nothing'}`)
  }

  announced(stream: string, etag: string): void {
    this.#announced.set(stream, [...(this.#announced.get(stream) ?? []), etag])
  }
  arrived(etag: string): void {
    if (!this.#arrived.has(etag)) this.#arrived.set(etag, this.tick())
  }
  get hasAllEvents(): boolean {
    return [...this.#announced.values()].flat().every((etag) => this.#arrived.has(etag))
  }
  /** @throws Error. */
  checkEventOrder(): void {
    for (const [stream, etags] of this.#announced) {
      const times = etags.map((etag) => this.#arrived.get(etag) ?? 0)
      if (times.some((time, n) => time < (times[n - 1] ?? 0))) throw new Error(`events of ${stream} arrived out of order: ${times}`)
    }
  }
}
