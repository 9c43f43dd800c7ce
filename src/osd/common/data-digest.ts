// The digest of an object's data after a write, if it can be computed without reading. The object info stores it, and deep scrubs verify
// it.
import { chunksLength } from '../../base/mod.ts'
import type { Change } from '../../store/mod.ts'
import { Digest, digestOf, type ObjectInfo } from '../core/mod.ts'

/** Returns the digest of the head's data after the changes, or undefined if it is unknown. */
export function digestAfter(changes: readonly Change[], size: number, before: ObjectInfo | undefined): number | undefined {
  const ofData = changes.filter(({ op }) => op === 'write' || op === 'zero' || op === 'truncate' || op === 'remove' || op === 'clone')
  if (ofData.length === 0) return before?.size === size ? before.dataDigest : undefined
  const last = ofData.at(-1)
  // The digest is known only if the last data change overwrites the whole object.
  if (last?.op !== 'write' || last.offset !== 0 || last.oid) return undefined
  if (chunksLength(last.data) !== size) return undefined
  const [only] = last.data
  if (only && last.data.length === 1) return digestOf(only)
  const digest = new Digest()
  for (const chunk of last.data) digest.update(chunk)
  return digest.value
}
