// Omap values in Ceph's encoding, for object classes. A Field is one key, and a Table is all keys with a prefix. Any client can write to
// these keys, so an invalid value fails the step with EIO but is not treated as a damaged replica.
import { type Codec, encode, str, struct, u64, type Value } from '../../../ceph/encoding/mod.ts'
import { fail } from '../result.ts'
import { decodeOr } from './encodings.ts'
import type { ClassObject } from './types.ts'

const PAGE_MAX = 1000
/** The maximum memory for one listing. */
const LIST_BYTES_MAX = 64 << 20

/** Formats a number as fixed-width hex, so that keys sort numerically. */
export const hex16 = (n: number): string => BigInt.asUintN(64, BigInt(n)).toString(16).padStart(16, '0')

export class Field<T, In = T> {
  readonly #key: string
  readonly #codec: Codec<T, In>

  constructor(key: string, codec: Codec<T, In>) {
    this.#key = key
    this.#codec = codec
  }

  async has(object: ClassObject): Promise<boolean> {
    return (await object.omapValue(this.#key)) !== undefined
  }
  async find(object: ClassObject): Promise<T | undefined> {
    const bytes = await object.omapValue(this.#key)
    return bytes && decodeOr('EIO', this.#codec, bytes)
  }
  /** Fails with ENOENT if the key or the object does not exist. */
  async get(object: ClassObject): Promise<T> {
    return (await this.find(object)) ?? fail('ENOENT')
  }
  /** Returns the codec's default if the key or the object does not exist. */
  async orDefault(object: ClassObject): Promise<T> {
    return (await this.find(object)) ?? this.#codec.absent
  }
  set(object: ClassObject, value: In): Promise<void> {
    return object.omapSet([[this.#key, encode(this.#codec, value)]])
  }
  /** Fails with ENOENT only if the object does not exist. */
  remove(object: ClassObject): Promise<void> {
    return object.omapRm([this.#key])
  }
  /** Does nothing if the object does not exist. */
  async discard(object: ClassObject): Promise<void> {
    if (object.exists) await this.remove(object)
  }
}

/** The input of most listing methods. */
export const listRange = struct({ after: str, max: u64 })
export type ListRange = Value<typeof listRange>
const ALL: ListRange = { after: '', max: Number.POSITIVE_INFINITY }

export class Table<T, In = T> {
  readonly #prefix: string
  readonly #listsUnnamed: boolean
  readonly #codec: Codec<T, In>

  /** `listsUnnamed` includes the entry with the empty name, which most Ceph listings skip. */
  constructor(prefix: string, codec: Codec<T, In>, { listsUnnamed = false } = {}) {
    this.#listsUnnamed = listsUnnamed
    this.#prefix = prefix
    this.#codec = codec
  }

  at(name: string): Field<T, In> {
    return new Field(this.#prefix + name, this.#codec)
  }
  /**
   * Lists entries in name order. Returns fewer than `max` only at the end, because that is how clients detect the end. Fails with ENOENT if
   * the object does not exist.
   */
  async list(object: ClassObject, { after, max }: ListRange = ALL): Promise<[string, T][]> {
    const prefix = this.#prefix
    const found: [string, T][] = []
    let cursor = after === '' && (this.#listsUnnamed || !object.caller.speaksCeph) ? '' : prefix + after
    let bytes = 0
    while (found.length < max) {
      const { pairs, more } = await object.omapPage({ after: cursor, prefix, max: Math.min(PAGE_MAX, max - found.length) })
      for (const [key, value] of pairs) {
        found.push([key.slice(prefix.length), decodeOr('EIO', this.#codec, value)])
        bytes += key.length + value.length
        cursor = key
      }
      if (bytes > LIST_BYTES_MAX) fail('E2BIG')
      if (!more) break
    }
    return found
  }
  async names(object: ClassObject, range?: ListRange): Promise<string[]> {
    return (await this.list(object, range)).map(([name]) => name)
  }
  async values(object: ClassObject, range?: ListRange): Promise<T[]> {
    return (await this.list(object, range)).map(([, value]) => value)
  }
}
