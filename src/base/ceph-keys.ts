// Keys in Ceph's form: a u16 type, a timestamp of 8 bytes, a u16 length, and the secret. Ceph's clients accept no other form.

/** The key types by Ceph's names. Clients before Ceph 19.2.6 and 20.2.4 know only `aes`. */
export const CEPH_KEY_TYPES = { aes: { id: 1, bytes: 16 }, aes256k: { id: 2, bytes: 32 } } as const
export type CephKeyType = keyof typeof CEPH_KEY_TYPES
const NAMES = Object.keys(CEPH_KEY_TYPES) as CephKeyType[]
const HEAD_BYTES = 12

/** Returns a key in Ceph's form whose secret is the start of `material`. Its timestamp is 0. */
export function cephKey(type: CephKeyType, material: Uint8Array): Uint8Array {
  const { id, bytes } = CEPH_KEY_TYPES[type]
  return Uint8Array.of(id, 0, 0, 0, 0, 0, 0, 0, 0, 0, bytes, 0, ...material.subarray(0, bytes))
}

/** Returns undefined if the key is not in Ceph's form. */
export const cephKeyType = (key: Uint8Array): CephKeyType | undefined =>
  NAMES.find((name) => {
    const { id, bytes } = CEPH_KEY_TYPES[name]
    return key.length === HEAD_BYTES + bytes && key[0] === id && key[1] === 0 && key[10] === bytes && key[11] === 0
  })

/** Returns the secret of a key in Ceph's form. */
export const cephKeySecret = (key: Uint8Array): Uint8Array => key.subarray(HEAD_BYTES)
