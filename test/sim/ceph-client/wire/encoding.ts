// Ceph's encoding, as this client reads and writes it. The daemons have a separate implementation, so that a mistake in either is detected.
import { crc32c } from '../../../../src/base/mod.ts'

export const NOTHING = Buffer.alloc(0)
/** Snapshot 2^64 - 2, read as a signed number like all 64-bit values here. */
export const HEAD = -2

export interface Address {
  /** 2: messenger v2; 3: any. */
  readonly kind: number
  readonly host: string
  readonly port: number
  readonly nonce: number
}
export const addressText = ({ host, port, nonce }: Address): string => `${host}:${port}/${nonce}`

/** Ceph's crc32c is not inverted, before or after. */
export const checksum = (start: number, bytes: Uint8Array): number => ~crc32c(bytes, ~start >>> 0) >>> 0

/** Asserts a rule of the protocol. @throws Error where Ceph's client would abort or misbehave. */
export function insist(holds: unknown, otherwise: string): asserts holds {
  if (!holds) throw new Error(`violation of Ceph's protocol: ${otherwise}`)
}

export class Out {
  #bytes = Buffer.allocUnsafe(128).fill(0)
  #length = 0

  get done(): Buffer {
    return this.#bytes.subarray(0, this.#length)
  }
  zeros(count: number): this {
    this.#length += count
    if (this.#length > this.#bytes.length) this.#bytes = Buffer.concat([this.#bytes], 2 * this.#length)
    return this
  }
  raw(bytes: Uint8Array): this {
    this.zeros(bytes.length).#bytes.set(bytes, this.#length - bytes.length)
    return this
  }
  u8(value: number): this {
    this.zeros(1).#bytes[this.#length - 1] = value
    return this
  }
  u16(value: number): this {
    return this.u8(value).u8(value >> 8)
  }
  u32(value: number): this {
    return this.u16(value).u16(value >> 16)
  }
  u64(value: number | bigint): this {
    this.zeros(8).#bytes.writeBigUInt64LE(BigInt.asUintN(64, BigInt(value)), this.#length - 8)
    return this
  }
  bytes(value: Uint8Array | string): this {
    const bytes = typeof value === 'string' ? Buffer.from(value) : value
    return this.u32(bytes.length).raw(bytes)
  }
  list<T>(items: readonly T[], each: (out: this, item: T) => unknown): this {
    this.u32(items.length)
    for (const item of items) each(this, item)
    return this
  }
  section(version: number, compat: number, fields: Out): this {
    return this.u8(version).u8(compat).bytes(fields.done)
  }
  time(ms: number): this {
    return this.u32(Math.floor(ms / 1000)).u32(Math.floor((ms % 1000) * 1e6))
  }
  address({ kind, host, port, nonce }: Address): this {
    const socket = Uint8Array.of(2, 0, port >> 8, port, ...host.split('.').map(Number))
    return this.u8(1).section(1, 1, out().u32(kind).u32(nonce).u32(16).raw(socket).zeros(8))
  }
}
export const out = (): Out => new Out()

export class In {
  readonly #bytes: Buffer
  #at = 0

  constructor(bytes: Buffer) {
    this.#bytes = bytes
  }
  get left(): number {
    return this.#bytes.length - this.#at
  }
  skip(count: number): this {
    insist(count <= this.left, 'a field extends past the end of the buffer')
    this.#at += count
    return this
  }
  raw(count: number): Buffer {
    return this.skip(count).#bytes.subarray(this.#at - count, this.#at)
  }
  u8(): number {
    return this.skip(1).#bytes.readUInt8(this.#at - 1)
  }
  u16(): number {
    return this.skip(2).#bytes.readUInt16LE(this.#at - 2)
  }
  u32(): number {
    return this.s32() >>> 0
  }
  s32(): number {
    return this.skip(4).#bytes.readInt32LE(this.#at - 4)
  }
  s64(): number {
    return Number(BigInt.asIntN(64, this.big()))
  }
  big(): bigint {
    return this.skip(8).#bytes.readBigUInt64LE(this.#at - 8)
  }
  bytes(): Buffer {
    return this.raw(this.u32())
  }
  nested(): In {
    return new In(this.bytes())
  }
  text(): string {
    return this.bytes().toString()
  }
  list<T>(each: (from: this) => T): T[] {
    const items: T[] = []
    for (let count = this.u32(); count > 0; count--) items.push(each(this))
    return items
  }
  map<K, V>(each: (from: this) => [K, V]): Map<K, V> {
    return new Map(this.list(each))
  }
  /** Returns the fields of a section, which is read as the given version. */
  section(version: number): In {
    const [written, compat] = [this.u8(), this.u8()]
    insist(compat <= version && version <= written, `a section ${written}/${compat} cannot be read as version ${version}`)
    return this.nested()
  }
  address(): Address {
    insist(this.u8() === 1, 'an address has the legacy encoding')
    const fields = this.section(1)
    const [kind, nonce, socket] = [fields.u32(), fields.u32(), fields.bytes()]
    return { kind, nonce, host: socket.subarray(4, 8).join('.'), port: socket.length > 0 ? socket.readUInt16BE(2) : 0 }
  }
  addresses(): Address[] {
    insist(this.u8() === 2, 'an address vector has the legacy encoding')
    return this.list(() => this.address())
  }
}
