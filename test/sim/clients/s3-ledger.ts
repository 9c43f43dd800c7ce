// The ledger of a simulated S3 run. It records what the gateways have acknowledged, and so which results a read may return. Each write has
// a serial number, from which its ETag and its data are derived.

export interface Write {
  readonly serial: number
  /** Undefined for a DELETE. */
  readonly size: number | undefined
  /** In the ledger's logical time. A write that got no reply may still take effect at any later time. */
  readonly begun: number
  ended: number
}
export interface KnownVersion {
  readonly key: string
  readonly id: string
  readonly write: Write
  /** A legal hold was acknowledged. Holds are never lifted. */
  held: boolean
  /** `doubted` means that a client or a lifecycle rule may have removed the version. */
  state: 'there' | 'doubted' | 'gone'
}

/** Lifecycle rules expire the objects of the unversioned bucket that are smaller than this. */
export const EXPIRING_BYTES = 100

export const dataOf = ({ serial, size = 0 }: Write): Buffer => Buffer.alloc(size, `${serial};`)
export const etagOf = ({ serial }: Write): string => serial.toString(16).padStart(32, '0')

export class S3Ledger {
  readonly versions: KnownVersion[] = []
  readonly counts: Record<string, number> = {}
  /** The writes to the unversioned bucket, by key. */
  readonly #writes = new Map<string, Write[]>()
  /** The ETags of acknowledged events, in order, for each key and gateway. */
  readonly #announced = new Map<string, string[]>()
  /** The time at which each event first arrived. */
  readonly #arrived = new Map<string, number>()
  #ticks = 0

  tick(): number {
    return ++this.#ticks
  }
  count(what: string, by = 1): void {
    this.counts[what] = (this.counts[what] ?? 0) + by
  }

  /** Records the start of a write. @param key the key in the unversioned bucket, or undefined for a write that creates a version. */
  begin(size: number | undefined, key?: string): Write {
    const serial = this.tick()
    const write = { serial, size, begun: serial, ended: Number.POSITIVE_INFINITY }
    if (key !== undefined) this.#writes.set(key, [...(this.#writes.get(key) ?? []), write])
    return write
  }

  /** Records that a write has taken effect: it was acknowledged, or a read has returned it. */
  end(write: Write): void {
    write.ended = Math.min(write.ended, this.tick())
  }

  /** Checks that a read that began at `begun` returned a write that no other had superseded by then. @throws Error otherwise. */
  checkRead(key: string, begun: number, found: Buffer | undefined): void {
    this.#check(key, begun, found && ((write) => dataOf(write).equals(found)), `reads as ${found?.subarray(0, 12) ?? 'nothing'}`)
  }
  /** Like `checkRead`, for the ETag in a listing. */
  checkListed(key: string, begun: number, etag: string | undefined): void {
    const shown = etag === undefined ? 'is not listed' : `is listed as write ${Number.parseInt(etag, 16)}`
    this.#check(key, begun, etag === undefined ? undefined : (write) => etagOf(write) === etag, shown)
  }
  /** Checks whether a listing that began at `begun` may show, or omit, the folder of these keys. */
  checkFolder(keys: readonly string[], begun: number, isListed: boolean): void {
    if (!isListed) for (const key of keys) this.checkListed(key, begun, undefined)
    else if (!keys.some((key) => this.#possible(key, begun).possible.some(({ size }) => size !== undefined)))
      throw new Error(`the folder of ${keys[0]} is listed, but none of its keys can exist`)
  }
  #possible(key: string, begun: number): { floor: number; possible: Write[] } {
    const writes = this.#writes.get(key) ?? []
    const floor = Math.max(0, ...writes.filter(({ ended }) => ended < begun).map((write) => write.begun))
    return { floor, possible: writes.filter(({ ended }) => ended > floor) }
  }
  #check(key: string, begun: number, isFound: ((write: Write) => boolean) | undefined, shown: string): void {
    const { floor, possible } = this.#possible(key, begun)
    const found = isFound && possible.find((write) => write.size !== undefined && isFound(write))
    if (found) this.end(found)
    else if (isFound || (floor > 0 && !possible.some(({ size = 0 }) => size < EXPIRING_BYTES)))
      throw new Error(`${key} ${shown}, but the possible writes are ${JSON.stringify(possible)}`)
  }

  /** Checks the result of reading a version. @param before its state when the read began. @throws Error if the result is impossible. */
  checkVersion(version: KnownVersion, before: Pick<KnownVersion, 'state' | 'held'>, found: Buffer | undefined): void {
    const isRight = found ? before.state !== 'gone' && found.equals(dataOf(version.write)) : version.state !== 'there' && !before.held
    if (!isRight) throw new Error(`version ${JSON.stringify(version)} reads as ${found?.subarray(0, 12) ?? 'nothing'}`)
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
  /** @throws Error if the events of a key and gateway arrived out of order. */
  checkEventOrder(): void {
    for (const [stream, etags] of this.#announced) {
      const times = etags.map((etag) => this.#arrived.get(etag) ?? 0)
      if (times.some((time, n) => time < (times[n - 1] ?? 0))) throw new Error(`events of ${stream} arrived out of order: ${times}`)
    }
  }
}
