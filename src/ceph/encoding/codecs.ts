// Codecs for the primitive types of Ceph's encoding, and combinators for them. One table both reads and writes a structure.
import { EMPTY_BYTES } from '../../base/mod.ts'
import { Reader } from './reader.ts'
import { Writer } from './writer.ts'

/** Reads a `T` and writes an `In`, which is a `T` whose fields may be omitted. */
export interface Codec<T, In = T> {
  /** The default for a field that is omitted or that an older version lacks. The value is shared, so never modify it. */
  readonly absent: T
  /** The section version that introduced the field. */
  readonly since?: number
  read(reader: Reader): T
  write(writer: Writer, value: In): unknown
}
type AnyCodec = Codec<unknown, unknown>
export type Value<C extends AnyCodec> = C['absent']
export type Input<C extends AnyCodec> = Parameters<C['write']>[1]

export function encode<In>(codec: Codec<unknown, In>, value: NoInfer<In>): Uint8Array {
  const writer = new Writer()
  codec.write(writer, value)
  return writer.finish()
}
/** Decodes a value and ignores trailing bytes, as Ceph does. @throws BadEncoding. */
export const decode = <T>(codec: Codec<T, never>, input: Uint8Array): T => codec.read(new Reader(input))

export const u8: Codec<number> = { absent: 0, read: (r) => r.u8(), write: (w, value) => w.u8(value) }
export const u16: Codec<number> = { absent: 0, read: (r) => r.u16(), write: (w, value) => w.u16(value) }
export const u32: Codec<number> = { absent: 0, read: (r) => r.u32(), write: (w, value) => w.u32(value) }
export const s32: Codec<number> = { ...u32, read: (r) => r.s32() }
export const u64: Codec<number> = { absent: 0, read: (r) => r.u64(), write: (w, value) => w.u64(value) }
export const s64: Codec<number> = { ...u64, read: (r) => r.s64() }
export const bits64: Codec<bigint> = { absent: 0n, read: (r) => r.bits64(), write: (w, value) => w.bits64(value) }
export const bool: Codec<boolean> = { absent: false, read: (r) => r.bool(), write: (w, value) => w.bool(value) }
export const str: Codec<string> = { absent: '', read: (r) => r.str(), write: (w, value) => w.str(value) }
export const bytes: Codec<Uint8Array> = { absent: EMPTY_BYTES, read: (r) => r.bytes(), write: (w, value) => w.bytes(value) }

/** A fixed number of bytes without a length prefix. */
export const raw = (length: number): Codec<Uint8Array> => ({
  absent: new Uint8Array(length),
  read: (r) => r.raw(length),
  write: (w, value) => w.raw(value),
})
/** All bytes up to the end of the section, or of the input. */
export const rest: Codec<Uint8Array> = { absent: EMPTY_BYTES, read: (r) => r.raw(r.left), write: (w, value) => w.raw(value) }
/** An optional last field outside any section. Older writers omit it. */
export const trailing = <T, In>(codec: Codec<T, In>): Codec<T, In> => ({
  ...codec,
  read: (r) => (r.left > 0 ? codec.read(r) : codec.absent),
})
/** A codec that exposes the same bytes as another type. */
export const converted = <T, In, U>(codec: Codec<T, In>, from: (value: T) => U, to: (value: U) => NoInfer<In>): Codec<U> => ({
  absent: from(codec.absent),
  read: (r) => from(codec.read(r)),
  write: (w, value) => codec.write(w, to(value)),
})
export const withDefault = <T, In>(codec: Codec<T, In>, absent: NoInfer<T>): Codec<T, In> => ({ ...codec, absent })
export const since = <T, In>(version: number, codec: Codec<T, In>): Codec<T, In> => ({ ...codec, since: version })

export const optional = <T, In>(codec: Codec<T, In>): Codec<T | undefined, In | undefined> => ({
  absent: undefined,
  read: (r) => (r.bool() ? codec.read(r) : undefined),
  write: (w, value) => (value === undefined ? w.u8(0) : codec.write(w.u8(1), value)),
})
export const list = <T, In>(item: Codec<T, In>): Codec<readonly T[], readonly In[]> => ({
  absent: [],
  read: (r) => r.list(item.read),
  write: (w, values) => w.list(values, (value) => item.write(w, value)),
})
export const pair = <A, InA, B, InB>(first: Codec<A, InA>, second: Codec<B, InB>): Codec<readonly [A, B], readonly [InA, InB]> => ({
  absent: [first.absent, second.absent],
  read: (r) => [first.read(r), second.read(r)],
  write(w, [a, b]) {
    first.write(w, a)
    second.write(w, b)
  },
})
/** A map, represented as a list of pairs in the given order because keys may be structures. */
export const map = <K, InK, V, InV>(
  key: Codec<K, InK>,
  value: Codec<V, InV>,
): Codec<readonly (readonly [K, V])[], readonly (readonly [InK, InV])[]> => list(pair(key, value))

type Fields = Readonly<Record<string, AnyCodec>>
export type Structure<F extends Fields> = Codec<{ [K in keyof F]: Value<F[K]> }, { readonly [K in keyof F]?: Input<F[K]> | undefined }>

function readFields<T>(reader: Reader, fields: readonly [string, AnyCodec][], version: number): T {
  const value: Record<string, unknown> = {}
  for (const [name, codec] of fields) value[name] = (codec.since ?? 0) > version ? codec.absent : codec.read(reader)
  return value as T
}

/** A sequence of fields without a header. */
export function struct<F extends Fields>(table: F): Structure<F> {
  const fields = Object.entries(table)
  return {
    absent: Object.fromEntries(fields.map(([name, { absent }]) => [name, absent])) as Structure<F>['absent'],
    read: (r) => readFields(r, fields, Number.POSITIVE_INFINITY),
    write(w, value) {
      for (const [name, codec] of fields) codec.write(w, value[name] ?? codec.absent)
    },
  }
}
/** Fields preceded by a version and a length. The codec reads older and newer versions. It writes the fields that `version` has. */
export function section<F extends Fields>(version: number, oldest: number, table: F): Structure<F> {
  const fields = Object.entries(table)
  const { write } = struct(Object.fromEntries(fields.filter(([, codec]) => (codec.since ?? 0) <= version)))
  return {
    absent: struct(table).absent,
    read: (r) => r.section(version, (found) => readFields(r, fields, found)),
    write: (w, value) => w.section(version, oldest, () => write(w, value)),
  }
}
