// Change: what a write does to an object. The primary computes the changes once, applies them to its own store, and sends them unchanged to
// the replicas. A block store logs them in the same form. Payloads stay chunk lists, so no data is copied between the client's frame, the
// store and the replicas' frames.
import { pb } from '../../proto/mod.ts'
import { type Chunks, chunksLength, SepiolaError } from '../base/mod.ts'
import type { ObjectKey, StagedData, StoreOp } from './types.ts'

/** `oid` is set only if the change applies to another object than the write's own. */
export type Change = Step & { readonly oid?: ObjectKey }
type Step =
  | { readonly op: 'clone'; readonly to: ObjectKey }
  | { readonly op: 'touch' | 'remove' | 'omapClear' | 'clearAttrs' }
  | { readonly op: 'write'; readonly offset: number; readonly data: Chunks; readonly staged?: StagedData | undefined }
  | { readonly op: 'zero'; readonly offset: number; readonly length: number }
  | { readonly op: 'truncate'; readonly size: number }
  | { readonly op: 'setAttrs'; readonly attrs: ReadonlyMap<string, Uint8Array> }
  | { readonly op: 'rmAttrs'; readonly names: readonly string[] }
  | { readonly op: 'omapSet'; readonly pairs: readonly (readonly [string, Uint8Array])[] }
  | { readonly op: 'omapAppend'; readonly key: string; readonly value: Uint8Array }
  | { readonly op: 'omapRm'; readonly keys: readonly string[] }
  | { readonly op: 'omapRmRange'; readonly gte: string; readonly lt: string }
  | { readonly op: 'omapSetHeader'; readonly header: Uint8Array }

const CODES = {
  touch: 1,
  write: 2,
  zero: 3,
  truncate: 4,
  remove: 5,
  setAttrs: 6,
  rmAttrs: 7,
  omapSet: 8,
  omapRm: 9,
  omapRmRange: 10,
  omapClear: 11,
  omapSetHeader: 12,
  clearAttrs: 13,
  clone: 14,
  omapAppend: 15,
} as const

export const toStoreOps = (cid: string, oid: ObjectKey, changes: readonly Change[]): StoreOp[] =>
  changes.map((change) => toStoreOp(cid, change.oid ?? oid, change))

function toStoreOp(cid: string, oid: ObjectKey, change: Change): StoreOp {
  // Nearly all changes are of these two kinds. Building them explicitly is faster than a spread and gives each kind a single shape.
  if (change.op === 'write') return { op: 'write', cid, oid, offset: change.offset, data: change.data, staged: change.staged }
  if (change.op === 'setAttrs') return { op: 'setAttrs', cid, oid, attrs: change.attrs }
  return { ...change, cid, oid } as StoreOp
}

export function pairsToPb(pairs: Iterable<readonly [string, Uint8Array]>): pb.KeyValue.$Properties[] {
  const list: pb.KeyValue.$Properties[] = []
  for (const [key, value] of pairs) list.push({ key, value })
  return list
}

const EMPTY = new Uint8Array(0)
export const pairsFromPb = (pairs: readonly pb.KeyValue.$Properties[] | null | undefined): [string, Uint8Array][] =>
  (pairs ?? []).map(({ key, value }) => [key ?? '', value ?? EMPTY])

function attrsFromPb(pairs: readonly pb.KeyValue.$Properties[]): Map<string, Uint8Array> {
  const attrs = new Map<string, Uint8Array>()
  for (const { key, value } of pairs) attrs.set(key ?? '', value ?? EMPTY)
  return attrs
}

/** @throws SepiolaError EINVAL. */
export function keyFromPb(oid: pb.ObjectId.$Properties | null | undefined): ObjectKey {
  if (!oid) throw new SepiolaError('EINVAL', 'invalid replicated write: a change does not name its object')
  return { hash: oid.hash ?? 0, namespace: oid.namespace ?? '', name: oid.name ?? '', snap: oid.snap ?? 0 }
}

/** Encodes a change without its object and without write data. */
export function stepToPb(c: Step): pb.StoreChange {
  const out = new pb.StoreChange()
  out.op = CODES[c.op]
  switch (c.op) {
    case 'clone':
      out.to = c.to
      break
    case 'write':
      out.offset = c.offset
      out.dataLen = chunksLength(c.data)
      break
    case 'zero':
      out.offset = c.offset
      out.length = c.length
      break
    case 'truncate':
      out.offset = c.size
      break
    case 'setAttrs':
      out.pairs = pairsToPb(c.attrs)
      break
    case 'rmAttrs':
      out.keys = [...c.names]
      break
    case 'omapSet':
      out.pairs = pairsToPb(c.pairs)
      break
    case 'omapAppend':
      out.gte = c.key
      out.value = c.value
      break
    case 'omapRm':
      out.keys = [...c.keys]
      break
    case 'omapRmRange':
      out.gte = c.gte
      out.lt = c.lt
      break
    case 'omapSetHeader':
      out.value = c.header
      break
  }
  return out
}

export function changesToPb(changes: readonly Change[]): { changes: pb.StoreChange.$Properties[]; data: Uint8Array[] } {
  const data: Uint8Array[] = []
  const encoded = changes.map((change) => {
    const one = stepToPb(change)
    if (change.op === 'write') for (const chunk of change.data) data.push(chunk)
    if (change.oid) one.oid = change.oid
    return one
  })
  return { changes: encoded, data }
}

/** @param data the payload, if the change is a write. @throws SepiolaError EINVAL. */
export function stepFromPb(c: pb.StoreChange.$Properties, data: Chunks): Step {
  switch (c.op) {
    case CODES.clone:
      return { op: 'clone', to: keyFromPb(c.to) }
    case CODES.touch:
      return { op: 'touch' }
    case CODES.write:
      return { op: 'write', offset: c.offset ?? 0, data }
    case CODES.zero:
      return { op: 'zero', offset: c.offset ?? 0, length: c.length ?? 0 }
    case CODES.truncate:
      return { op: 'truncate', size: c.offset ?? 0 }
    case CODES.remove:
      return { op: 'remove' }
    case CODES.setAttrs:
      return { op: 'setAttrs', attrs: attrsFromPb(c.pairs ?? []) }
    case CODES.rmAttrs:
      return { op: 'rmAttrs', names: c.keys ?? [] }
    case CODES.omapSet:
      return { op: 'omapSet', pairs: pairsFromPb(c.pairs) }
    case CODES.omapAppend:
      return { op: 'omapAppend', key: c.gte ?? '', value: c.value ?? EMPTY }
    case CODES.omapRm:
      return { op: 'omapRm', keys: c.keys ?? [] }
    case CODES.omapRmRange:
      return { op: 'omapRmRange', gte: c.gte ?? '', lt: c.lt ?? '' }
    case CODES.omapClear:
      return { op: 'omapClear' }
    case CODES.omapSetHeader:
      return { op: 'omapSetHeader', header: c.value ?? EMPTY }
    case CODES.clearAttrs:
      return { op: 'clearAttrs' }
    default:
      throw new SepiolaError('EINVAL', `invalid replicated write: a change has the unknown operation ${c.op}`)
  }
}

const NO_DATA: Chunks = []
/** @throws SepiolaError EINVAL. */
export function changesFromPb(list: readonly pb.StoreChange.$Properties[], data: Uint8Array): Change[] {
  let at = 0
  return list.map((c) => {
    const length = c.op === CODES.write ? (c.dataLen ?? 0) : 0
    if (at + length > data.length)
      throw new SepiolaError('EINVAL', 'invalid replicated write: it carries less data than its changes require')
    const step = stepFromPb(c, length === 0 ? NO_DATA : [length === data.length ? data : data.subarray(at, at + length)])
    at += length
    return c.oid ? { ...step, oid: keyFromPb(c.oid) } : step
  })
}
