// Checksums for KV store values. Each value ends with a checksum of its key and content, because LevelDB does not verify its own checksums
// on every read.
import { allocateBytes, xxh32, xxh32OfLatin1 } from '../../base/mod.ts'
import { Damage } from '../damage.ts'
import { type BinaryKey, fromKeyBytes } from './keys.ts'

export type SealedValue = Uint8Array
export const SEAL_BYTES = 4

export const checksumOf = (key: Uint8Array, value: Uint8Array): number => xxh32(value, xxh32(key))

/** Appends the checksum to a value. @param key the key as stored in the KV store. */
export function seal(key: Uint8Array, value: Uint8Array): SealedValue {
  const sealed = allocateBytes(value.length + SEAL_BYTES)
  sealed.set(value)
  const sum = checksumOf(key, value)
  for (let i = 0; i < SEAL_BYTES; i++) sealed[value.length + i] = sum >>> (8 * i)
  return sealed
}

/** Returns the checksum that a value ends with, without verifying it. */
export function checksumIn(sealed: SealedValue): number {
  let sum = 0
  for (let i = 0; i < SEAL_BYTES; i++) sum |= (sealed[sealed.length - SEAL_BYTES + i] ?? 0) << (8 * i)
  return sum >>> 0
}

/** Whether the value is what was written under the key that consists of these two parts. */
export function isSealed(prefix: BinaryKey, rest: BinaryKey, sealed: SealedValue): boolean {
  const length = sealed.length - SEAL_BYTES
  return length >= 0 && checksumIn(sealed) === xxh32(sealed, xxh32OfLatin1(prefix, rest), length)
}

/** Like `unseal`, for a key in bytes. @returns undefined if the value is damaged. */
export const openSealed = (key: Uint8Array, sealed: SealedValue): Uint8Array | undefined =>
  isSealed(fromKeyBytes(key), '', sealed) ? sealed.subarray(0, sealed.length - SEAL_BYTES) : undefined

/** Verifies and strips the checksum. @throws Damage if the value is not what was written under this key. */
export function unseal(key: BinaryKey, sealed: SealedValue): Uint8Array {
  if (!isSealed(key, '', sealed)) throw new Damage(`checksum mismatch in the metadata record ${printable(key)}`)
  return sealed.subarray(0, sealed.length - SEAL_BYTES)
}

/** Formats a key for messages, escaping all bytes other than printable ASCII. */
export function printable(key: BinaryKey): string {
  return key.replace(/[^\x20-\x7e]/g, (c) => `\\x${c.charCodeAt(0).toString(16).padStart(2, '0')}`)
}
