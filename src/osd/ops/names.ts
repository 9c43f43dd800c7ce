// Validation of object names, attribute names and omap keys from clients.
import { isName, isNameLonger, SepiolaError } from '../../base/mod.ts'
import { MAX_ATTR_NAME_BYTES, MAX_NAME_BYTES, MAX_OMAP_KEY_BYTES } from '../../store/mod.ts'
import { fail } from './result.ts'

/** Validates an object name from a client. @throws SepiolaError EINVAL, ENAMETOOLONG. */
export function checkObjectName(name: string, namespace: string): void {
  if (name === '') throw new SepiolaError('EINVAL', 'the object name is empty')
  if (!isName(name) || !isName(namespace))
    throw new SepiolaError('EINVAL', 'the object name or namespace is neither valid Unicode nor escaped bytes')
  if (isNameLonger(name, MAX_NAME_BYTES) || isNameLonger(namespace, MAX_NAME_BYTES)) {
    throw new SepiolaError('ENAMETOOLONG', `the object name or namespace is longer than ${MAX_NAME_BYTES} bytes`)
  }
}

export function checkXattr(name: string): string {
  if (name === '' || !isName(name)) fail('EINVAL')
  if (isNameLonger(name, MAX_ATTR_NAME_BYTES)) fail('ENAMETOOLONG')
  return name
}
/** Lookups are validated too, because a malformed string would match the key that has the same bytes. */
export function checkAreNames(keys: readonly string[]): void {
  if (!keys.every(isName)) fail('EINVAL')
}
export function checkOmapKey(key: string): string {
  if (!isName(key)) fail('EINVAL')
  if (isNameLonger(key, MAX_OMAP_KEY_BYTES)) fail('ENAMETOOLONG')
  return key
}

/** Ceph's osd_max_attr_name_len. */
export const CEPH_ATTR_NAME_BYTES_MAX = 100
