// The two opaque fields that libcephfs shows as the xattrs `ceph.fscrypt.auth` and `ceph.fscrypt.file`. A file stores them among its settings.
// A directory cannot have them, so no client can give it an encryption policy.
import { ownCopy } from '../../../base/mod.ts'
import type { InodeData, Pair } from '../format/records.ts'
import type { FscryptFields } from '../runtime/ceph-messages.ts'

export const FSCRYPT_KEYS = { auth: 'ceph.fscrypt.auth', file: 'ceph.fscrypt.file' } as const
/** The maximum size of each field, which is Linux's limit for the value of an xattr. */
const FIELD_BYTES_MAX = 64 << 10

export const isFscryptTooLarge = ({ auth, file }: FscryptFields): boolean =>
  Math.max(auth?.length ?? 0, file?.length ?? 0) > FIELD_BYTES_MAX

/** An empty value removes a field. */
export function storeFscrypt(data: InodeData, { auth, file }: FscryptFields): void {
  if (auth) data.settings = withValue(data.settings, FSCRYPT_KEYS.auth, auth)
  if (file) data.settings = withValue(data.settings, FSCRYPT_KEYS.file, file)
}

export function withValue(settings: readonly Pair[], key: string, value: Uint8Array): Pair[] {
  const others = settings.filter((setting) => setting.key !== key)
  // Copy the value, because it is a view of a receive buffer.
  return value.length === 0 ? others : [...others, { key, value: ownCopy(value) }]
}
