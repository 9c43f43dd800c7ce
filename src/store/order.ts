// The sort order of objects in a collection, and the limits on names and values. All ObjectStore implementations share them.
import { compareUtf8, isName, isNameLonger, SepiolaError } from '../base/mod.ts'
import type { ObjectKey, StoreOp, Transaction } from './types.ts'

export const MAX_NAME_BYTES = 2048
export const MAX_NAMESPACE_BYTES = 2048
export const MAX_COLLECTION_ID_BYTES = 256
export const MAX_ATTR_NAME_BYTES = 256
export const MAX_ATTR_VALUE_BYTES = 64 << 10
export const MAX_OMAP_KEY_BYTES = 2048
export const MAX_OMAP_VALUE_BYTES = 4 << 20
/** The largest offset that any op may reach. It is far above the default of osd_max_object_size_bytes. */
export const MAX_OBJECT_BYTES = 1 << 30

/**
 * Reverses the 32 bits of a hash. In this order, the objects of a PG, which share their low hash bits, stay contiguous when the PG splits.
 */
export function reverseBits(hash: number): number {
  let v = hash >>> 0
  v = ((v >>> 1) & 0x55555555) | ((v & 0x55555555) << 1)
  v = ((v >>> 2) & 0x33333333) | ((v & 0x33333333) << 2)
  v = ((v >>> 4) & 0x0f0f0f0f) | ((v & 0x0f0f0f0f) << 4)
  v = ((v >>> 8) & 0x00ff00ff) | ((v & 0x00ff00ff) << 8)
  return ((v >>> 16) | (v << 16)) >>> 0
}

/** Compares objects in listing order: bit-reversed hash, namespace and name (by bytes), then snap with the head (0) last. */
export function compareObjectKeys(a: ObjectKey, b: ObjectKey): number {
  if (a.hash !== b.hash) return reverseBits(a.hash) - reverseBits(b.hash)
  const text = compareUtf8(a.namespace, b.namespace) || compareUtf8(a.name, b.name)
  if (text !== 0) return text
  return (a.snap === 0 ? Number.POSITIVE_INFINITY : a.snap) === (b.snap === 0 ? Number.POSITIVE_INFINITY : b.snap)
    ? 0
    : a.snap === 0
      ? 1
      : b.snap === 0
        ? -1
        : a.snap - b.snap
}

export const describeObject = (cid: string, oid: ObjectKey): string =>
  `${cid}/${oid.namespace === '' ? '' : `${oid.namespace}/`}${oid.name}${oid.snap === 0 ? '' : `@${oid.snap}`}`

const invalid = (what: string): never => {
  throw new SepiolaError('EINVAL', what)
}
function checkText(text: string, maxBytes: number, what: string): void {
  if (typeof text !== 'string') invalid(`${what} is not a string`)
  if (isNameLonger(text, maxBytes)) {
    throw new SepiolaError('ENAMETOOLONG', `${what} is longer than ${maxBytes} bytes`)
  }
  if (!isName(text)) invalid(`${what} is not valid Unicode or escaped bytes`)
}
function checkObject(oid: ObjectKey): void {
  if (!Number.isInteger(oid.hash) || oid.hash < 0 || oid.hash > 0xffff_ffff)
    invalid(`invalid hash ${oid.hash} for object '${oid.name}': expected an unsigned 32-bit integer`)
  if (!Number.isSafeInteger(oid.snap) || oid.snap < 0)
    invalid(`invalid snapshot id ${oid.snap} for object '${oid.name}': expected a non-negative integer`)
  checkText(oid.namespace, MAX_NAMESPACE_BYTES, 'namespace')
  checkText(oid.name, MAX_NAME_BYTES, 'object name')
}
function checkRange(offset: number, length: number): void {
  if (!Number.isSafeInteger(offset) || !Number.isSafeInteger(length) || offset < 0 || length < 0)
    invalid(`invalid range (offset ${offset}, length ${length}): expected non-negative integers`)
  if (offset + length > MAX_OBJECT_BYTES)
    throw new SepiolaError('EFBIG', `an object size of ${offset + length} bytes exceeds the limit of ${MAX_OBJECT_BYTES} bytes`)
}

function checkAttr(value: Uint8Array, name: string): void {
  checkText(name, MAX_ATTR_NAME_BYTES, 'attribute name')
  if (value.byteLength > MAX_ATTR_VALUE_BYTES)
    throw new SepiolaError('E2BIG', `attribute ${name} is longer than ${MAX_ATTR_VALUE_BYTES} bytes`)
}

/** @param before the previous op, which usually has the same object and lets the check be skipped. */
function checkOp(op: StoreOp, before: StoreOp | undefined): void {
  if (!before || op.cid !== before.cid) checkText(op.cid, MAX_COLLECTION_ID_BYTES, 'collection id')
  if (op.op === 'createCollection' || op.op === 'removeCollection') return
  if (op.op === 'splitCollection' || op.op === 'mergeCollection') {
    checkText(op.to, MAX_COLLECTION_ID_BYTES, 'collection id')
    const { bits, seed } = op
    if (!Number.isInteger(bits) || bits < 0 || bits > 32 || !Number.isInteger(seed) || seed < 0 || seed >= 2 ** bits) {
      invalid(`cannot split or merge a collection: PG seed ${seed} does not fit into ${bits} bits`)
    }
    return
  }
  if (!before || !('oid' in before) || op.oid !== before.oid) checkObject(op.oid)
  switch (op.op) {
    case 'write': {
      let length = 0
      for (const chunk of op.data) length += chunk.byteLength
      checkRange(op.offset, length)
      return
    }
    case 'zero':
      checkRange(op.offset, op.length)
      return
    case 'truncate':
      checkRange(op.size, 0)
      return
    case 'setAttrs':
      op.attrs.forEach(checkAttr)
      return
    case 'omapSet':
      for (const pair of op.pairs) {
        checkText(pair[0], MAX_OMAP_KEY_BYTES, 'omap key')
        if (pair[1].byteLength > MAX_OMAP_VALUE_BYTES)
          throw new SepiolaError('E2BIG', `an omap value is longer than ${MAX_OMAP_VALUE_BYTES} bytes`)
      }
      return
    case 'omapAppend':
      checkText(op.key, MAX_OMAP_KEY_BYTES, 'omap key')
      if (op.value.byteLength > MAX_OMAP_VALUE_BYTES)
        throw new SepiolaError('E2BIG', `an omap value is longer than ${MAX_OMAP_VALUE_BYTES} bytes`)
      return
    case 'omapSetHeader':
      if (op.header.byteLength > MAX_OMAP_VALUE_BYTES)
        throw new SepiolaError('E2BIG', `the omap header is longer than ${MAX_OMAP_VALUE_BYTES} bytes`)
      return
    case 'cloneRange':
      checkObject(op.to)
      checkRange(op.offset, op.length)
      checkRange(op.toOffset, op.length)
      return
    case 'clone':
    case 'rename':
      checkObject(op.to)
      return
    default:
      return
  }
}

/** Validates everything that does not depend on the store's content. @throws SepiolaError EINVAL, ENAMETOOLONG, EFBIG, E2BIG. */
export function checkTransaction(transaction: Transaction): void {
  for (let i = 0; i < transaction.length; i++) checkOp(transaction[i] as StoreOp, i > 0 ? transaction[i - 1] : undefined)
}

/** Converts an OmapRange to a lower bound, which may be exclusive, and an upper bound. An undefined `lt` means no upper bound. */
export function omapBounds(range: { after?: string; gte?: string; lt?: string; prefix?: string }): {
  from: string
  exclusive: boolean
  lt: string | undefined
} {
  let from = range.gte ?? ''
  let exclusive = false
  if (range.after !== undefined && compareUtf8(range.after, from) >= 0) {
    from = range.after
    exclusive = true
  }
  if (range.prefix !== undefined && compareUtf8(range.prefix, from) > 0) {
    from = range.prefix
    exclusive = false
  }
  return { from, exclusive, lt: range.lt }
}
