// Reads head objects, which hold an S3 object's metadata, its first bytes and the location of the remaining bytes.
import { pb } from '../../../../proto/mod.ts'
import { EMPTY_BYTES, isBytes, isError, SepiolaError } from '../../../base/mod.ts'
import type { Lease } from '../../../librados/contract/local.ts'
import { isCode, isMissingData, S3Error } from '../../common/errors.ts'
import type { MemoryAccount } from '../../common/memory-account.ts'
import type { IoCtx } from '../../common/rados.ts'
import type { StoreContext } from './context.ts'
import { type Bucket, decodeRecord, HEAD_XATTR, type Head, type Piece } from './layout.ts'
import type { Lock } from './locks.ts'
import { type Manifests, PART_BYTES } from './manifests.ts'
import { extentsOf, type Pacing, readExtents, readLeased, takePiece, UNLEASED_BYTES } from './stripes/extents.ts'

export interface OpenedObject {
  readonly key: string
  /** The name of the head's RADOS object. */
  readonly oid: string
  readonly head: Head
  readonly version: number
  /** The location of the data that is not stored in the head. */
  readonly pieces: readonly Piece[]
  /** The parts as they were uploaded. Empty unless the object came from a multipart upload. */
  readonly parts: readonly Piece[]
  /** Set if the manifest cannot be read. `pieces` and `parts` then throw that error, so the object can only be described or removed. */
  readonly isManifestLost?: true
  /** The requested bytes of the head's data, starting at `dataOffset`. */
  readonly data: Uint8Array
  readonly dataOffset: number
  /** @internal Set if the range asked for a lease and got it. `data` is then empty if the OSDs are local. */
  readonly lease?: Lease | undefined
  /** The version ID that clients see. Undefined in a bucket that has never had versioning enabled. */
  readonly versionId?: string | undefined
  readonly lock?: Lock | undefined
  readonly replication?: pb.RgwReplication.$Properties | null | undefined
}
export interface ReadRange {
  readonly offset: number
  readonly length: number | undefined
  /** Asks for a lease on this many bytes, if the head has enough of them to be worth it. It ends with the account. */
  readonly lease?: { readonly length: number; readonly owner: MemoryAccount } | undefined
  /** @internal Lets a cached manifest stand for the stored one. */
  readonly manifests?: Manifests | undefined
  /** @internal Is charged for the manifest before that is read. */
  readonly memory?: MemoryAccount | undefined
  /** @internal Leaves the manifest unread, so the result's `pieces` and `parts` must not be used. */
  readonly isHeadOnly?: true
}

/** Asks for no data, and charges the manifest to an account. */
export const chargedTo = (memory: MemoryAccount | undefined): ReadRange => ({ offset: 0, length: 0, memory })

const ATTEMPTS = 20

/** Returns the value of TAG_XATTR: 's' or 't' followed by the tag. It changes whenever the head refers to different stripes. */
export const tagValue = (head: pb.RgwHead.$Properties): string =>
  `${(head.parts ?? 0) > 0 || (head.size ?? 0) > (head.headSize ?? 0) ? 't' : 's'}${head.tail?.tag ?? head.tag ?? ''}`

export function piecesOf(head: Head, parts: readonly Piece[]): readonly Piece[] {
  if (head.tail) return [head.tail]
  if (head.parts > 0 || head.size <= head.headSize) return parts
  return [{ number: 1, size: head.size - head.headSize, tag: head.tag, stripeSize: head.stripeSize, share: head.share }]
}

const damageOnly = (error: unknown): Error | Promise<never> => (isCode(error, 'EIO') ? (error as Error) : Promise.reject(error))
function withoutManifest(opened: Omit<OpenedObject, 'pieces' | 'parts'>, damage: Error): OpenedObject {
  return {
    ...opened,
    isManifestLost: true,
    get pieces(): never {
      throw damage
    },
    get parts(): never {
      throw damage
    },
  }
}
/** Returns the pieces to remove with an object. Only the manifest names the parts of an upload, so they stay if it is lost. */
export const removablePieces = (opened: OpenedObject): readonly Piece[] =>
  opened.isManifestLost ? piecesOf(opened.head, []) : opened.pieces

function readHead(pool: IoCtx, oid: string, want: ReadRange | undefined, signal: AbortSignal | undefined) {
  if (!want || want.length === 0) return pool.operateRead(oid, (op) => op.stat().getXattr(HEAD_XATTR), { signal })
  const { offset, length, lease } = want
  // Reading a remote lease costs a round trip for each piece, so the data comes with it.
  const leaseOver = pool.leasing === 'remote' ? UNLEASED_BYTES : undefined
  return lease && length
    ? pool.operateRead(oid, (op) => op.stat().getXattr(HEAD_XATTR).leaseOrRead(offset, length, lease.length, leaseOver), { signal })
    : pool.operateRead(oid, (op) => op.stat().getXattr(HEAD_XATTR).read(offset, length), { signal })
}

/** Reads a head and, if `want` is given, a range of its data in the same operation. Returns undefined if the head does not exist. */
export async function openHead(
  { pools: { data: pool } }: StoreContext,
  oid: string,
  key: string,
  want?: ReadRange,
  signal?: AbortSignal,
): Promise<OpenedObject | undefined> {
  for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
    try {
      const [stat, bytes, found = EMPTY_BYTES] = await readHead(pool, oid, want, signal)
      const [data, lease] = isBytes(found) ? [found] : [found.takeData(), found]
      if (lease) want?.lease?.owner.own(lease)
      const head = decodeRecord(pb.RgwHead, bytes, 'an object head')
      const [version, dataOffset] = [stat.version, want?.offset ?? 0]
      if (head.parts === 0 || want?.isHeadOnly)
        return { key, oid, head, version, data, dataOffset, lease, pieces: piecesOf(head, []), parts: [] }
      const described = { key, oid, head, version, data: EMPTY_BYTES, dataOffset }
      let parts = want?.manifests?.get(described)
      if (!parts) {
        const size = head.manifestSize
        await want?.memory?.reserve(size + PART_BYTES * head.parts)
        const whole = want?.offset === 0 && data.byteLength >= size
        const manifest = whole
          ? data.subarray(0, size)
          : await pool.operateRead(oid, (op) => op.assertVersion(stat.version).read(0, size), { signal }).then(([read]) => read, damageOnly)
        if (isError(manifest)) return withoutManifest(described, manifest)
        parts = decodeRecord(pb.RgwManifest, manifest, 'a manifest').pieces ?? []
        want?.manifests?.add(described, parts)
      }
      return { key, oid, head, version, data: EMPTY_BYTES, dataOffset, pieces: piecesOf(head, parts), parts }
    } catch (error) {
      if (isCode(error, 'ENOENT', 'ENODATA')) return undefined
      if (!isCode(error, 'ERANGE', 'EOVERFLOW')) throw error
    }
  }
  throw new S3Error('SlowDown')
}

/** Bytes [from, to) of an opened object, in order, in chunks of up to a stripe. */
export async function* readObject(
  context: StoreContext,
  bucket: Bucket,
  opened: OpenedObject,
  from: number,
  to: number,
  signal?: AbortSignal,
  pacing?: Pacing,
): AsyncGenerator<Uint8Array> {
  const { head, data, dataOffset } = opened
  let { pieces } = opened
  let piecesFrom = head.headSize
  let at = from
  const inHead = Math.min(to, head.headSize)
  if (at < inHead) {
    const have = data.subarray(at - dataOffset, inHead - dataOffset)
    if (at >= dataOffset && have.byteLength > 0) {
      at += have.byteLength
      yield have // the consumer may release its memory
    }
    if (opened.lease && pacing) at = yield* readLeased(opened.lease, at, inHead, pacing)
    while (at < inHead) {
      const length = takePiece(pacing, inHead - at)
      let found: Uint8Array | { readonly tail: Piece }
      try {
        found = await rereadHead(context, opened, at, length, signal)
        if (!('tail' in found)) yield found
      } finally {
        pacing?.memory.release(length)
      }
      if ('tail' in found) {
        pieces = [found.tail]
        piecesFrom = 0
        break
      }
      at += length
    }
  }
  try {
    if (at < to) yield* readExtents(context, extentsOf(bucket.id, pieces, piecesFrom, at, to), signal, pacing)
  } catch (error) {
    if (isMissingData(error)) context.onMissingData?.(bucket.name, opened.key)
    throw error
  }
}

/**
 * Reads a range of a head's data, if the head still holds the same object. Its metadata may have changed. If a transition has moved the data
 * out of the head, returns the piece that now holds all of it. @throws S3Error SlowDown.
 */
async function rereadHead(
  { pools }: StoreContext,
  { oid, head }: OpenedObject,
  offset: number,
  length: number,
  signal: AbortSignal | undefined,
): Promise<Uint8Array | { readonly tail: Piece }> {
  const replaced = (): S3Error => new S3Error('SlowDown', 'The object was replaced or deleted while it was being read. Try again.')
  const [record, bytes] = await pools.data
    .operateRead(oid, (op) => op.getXattr(HEAD_XATTR).read(offset, length), { signal })
    .catch((error: unknown) => {
      throw isCode(error, 'ENOENT', 'ENODATA') ? replaced() : error
    })
  const now = decodeRecord(pb.RgwHead, record, 'an object head')
  if (now.tag === head.tag && now.tail) return { tail: now.tail }
  if (now.tag !== head.tag || now.headSize !== head.headSize) throw replaced()
  if (bytes.byteLength !== length)
    throw new SepiolaError(
      'EIO',
      `the object is damaged: RADOS object '${oid}' is shorter than its metadata specifies; upload the object again`,
    )
  return bytes
}
