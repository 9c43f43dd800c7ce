// The encodings of method inputs and outputs. Some classes use only Ceph's encoding. Others use it for Ceph clients and use protobuf for
// native clients.
import { type ErrorCode, globalIdOf } from '../../../base/mod.ts'
import { addr, BadEncoding, type Codec, decode, EntityKind, encode, entity, struct, type Value } from '../../../ceph/encoding/mod.ts'
import { parseInstance } from '../../../maps/mod.ts'
import { fail } from '../result.ts'
import { type ClassMethod, type ClassObject, decodeInput, type ObjectClass } from './types.ts'

/** Decodes a value, and fails the step with `code` if the bytes are invalid. */
export function decodeOr<T>(code: ErrorCode, codec: Codec<T, never>, bytes: Uint8Array): T {
  try {
    return decode(codec, bytes)
  } catch (error) {
    if (error instanceof BadEncoding) return fail(code)
    throw error
  }
}
export const cephInput = <T>(codec: Codec<T, never>, input: Uint8Array): T => decodeOr('EINVAL', codec, input)

/** No input, or no output. */
export const nothing: Codec<void> = { absent: undefined, read: () => undefined, write: () => undefined }

/** Defines a read-only method that uses Ceph's encoding. */
export const reads = <In, Out>(
  input: Codec<In, never>,
  output: Codec<unknown, Out>,
  run: (object: ClassObject, input: In) => Promise<NoInfer<Out>>,
): ClassMethod => ({ write: false, run: async (object, bytes) => encode(output, await run(object, cephInput(input, bytes))) })

/** Defines a writing method that uses Ceph's encoding. */
export const writes = <In>(input: Codec<In, never>, run: (object: ClassObject, input: In) => Promise<void>): ClassMethod => ({
  write: true,
  run: async (object, bytes) => run(object, cephInput(input, bytes)),
})

/** Decodes an input in the caller's encoding. */
export const eitherInput = <Own, Ceph>(
  { caller }: ClassObject,
  own: { decode(bytes: Uint8Array): Own },
  ceph: Codec<Ceph, never>,
  input: Uint8Array,
): Own | Ceph => (caller.speaksCeph ? cephInput(ceph, input) : decodeInput(own, input))

/** Encodes an output in the caller's encoding. */
export const eitherOutput = <T>(
  { caller }: ClassObject,
  own: { encode(value: NoInfer<T>): Uint8Array },
  ceph: Codec<unknown, NoInfer<T>>,
  value: T,
): Uint8Array => (caller.speaksCeph ? encode(ceph, value) : own.encode(value))

/** Rejects Ceph clients. Use this for a class that has the name of a Ceph class but a different encoding, and would misread their input. */
export function notForCeph(methods: ObjectClass): ObjectClass {
  const guarded = <M extends ClassMethod>(method: M): M => ({
    ...method,
    run: (object: ClassObject, input: Uint8Array) => (object.caller.speaksCeph ? fail('EOPNOTSUPP') : method.run(object, input)),
  })
  return Object.fromEntries(Object.entries(methods).map(([name, method]) => [name, guarded(method)]))
}

/** entity_inst_t. */
export const cephInstance = struct({ entity, addr })
/** Converts a native or Ceph client to an entity_inst_t. `address` is HOST:0/NONCE. */
export function cephInstanceOf(client: string, address: string, kind: number): Value<typeof cephInstance> {
  const instance = parseInstance(address) ?? addr.absent
  return { entity: { kind: EntityKind.client, number: globalIdOf(client, instance.nonce) }, addr: { ...instance, kind } }
}
