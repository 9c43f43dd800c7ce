// Digest of an object's data after a write, as far as the write knows it without reading. The object's record keeps it, and later deep scrubs
// are held against it.
import { chunksLength } from '../../base/mod.ts'
import type { Change } from '../../store/mod.ts'
import { Digest, digestOf, type ObjectInfo } from '../core/mod.ts'

/** Of the head's data once the changes are made; undefined: not known. */
export function digestAfter(changes: readonly Change[], size: number, before: ObjectInfo | undefined): number | undefined {
  const ofData = changes.filter(({ op }) => op === 'write' || op === 'zero' || op === 'truncate' || op === 'remove' || op === 'clone')
  if (ofData.length === 0) return before?.size === size ? before.dataDigest : undefined
  const last = ofData.at(-1)
  // Behind a write of everything nothing of what was there shows, whatever came before.
  if (last?.op !== 'write' || last.offset !== 0 || last.oid) return undefined
  if (chunksLength(last.data) !== size) return undefined
  const [only] = last.data
  if (only && last.data.length === 1) return digestOf(only)
  const digest = new Digest()
  for (const chunk of last.data) digest.update(chunk)
  return digest.value
}
