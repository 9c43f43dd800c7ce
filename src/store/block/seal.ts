// Checksums for KV store values. Each value ends with a checksum of its key and content, because LevelDB does not verify its own checksums
// on every read.
import { allocateBytes, xxh32 } from '../../base/mod.ts'
import { Damage } from '../damage.ts'
import { type BinaryKey, keyBytes } from './keys.ts'

export type SealedValue = Uint8Array

/** Appends the checksum to a value. @param key the key as stored in the KV store. */
export function seal(key: Uint8Array, value: Uint8Array): SealedValue {
  const sealed = allocateBytes(value.length + 4)
  sealed.set(value)
  const sum = xxh32(value, xxh32(key))
  for (let i = 0; i < 4; i++) sealed[value.length + i] = sum >>> (8 * i)
  return sealed
}

/** Verifies and strips the checksum. @throws Damage if the value is not what was written under this key. */
export function unseal(key: BinaryKey, sealed: Uint8Array, bytes = keyBytes(key)): Uint8Array {
  const length = sealed.length - 4
  const value = sealed.subarray(0, Math.max(0, length))
  if (length < 0 || Buffer.from(sealed.buffer, sealed.byteOffset + length, 4).readUInt32LE(0) !== xxh32(value, xxh32(bytes))) {
    throw new Damage(`checksum mismatch in the metadata record ${printable(key)}`)
  }
  return value
}

/** Formats a key for messages, escaping all bytes other than printable ASCII. */
export function printable(key: BinaryKey): string {
  return key.replace(/[^\x20-\x7e]/g, (c) => `\\x${c.charCodeAt(0).toString(16).padStart(2, '0')}`)
}
