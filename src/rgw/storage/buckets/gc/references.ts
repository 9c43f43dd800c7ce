// The references to stripes that copies share. The stripes of a piece are removed exactly when the last piece that uses them is collected.
//
// The first copy creates a record, which lists the tags of all pieces that use the stripes, including the piece for which they were written.
// Stripes without a record have only that piece. Collecting a piece removes its tag from the record, and removes the stripes if no tag
// is left. Each piece thus keeps its own grace period and its own readers' holds, and every step can be repeated after a crash.
//
// The invariant is that each live piece is in the record, if there is one. A copy adds its tag first, and then checks that its source is
// still live (../objects/shared-pieces.ts). The collector checks that a piece is dead first, and then reads the record. So either the
// collector sees the new tag, or the copy sees that its source is gone and does not use the stripes.
import { pb } from '../../../../../proto/mod.ts'
import { unless } from '../../../../base/mod.ts'
import { isCode } from '../../../common/errors.ts'
import { REFERENCES } from '../../../common/lost-records.ts'
import { allEntries, EVEN_IF_FULL, type IoCtx } from '../../../common/rados.ts'
import type { StoreContext } from '../context.ts'
import { decodeRecord, encodeRecord, isCopied, type Piece, referencesName, stripePrefix } from '../layout.ts'

/** The object or upload that pieces belong to. */
export interface GcOwner {
  readonly bucketId: string
  readonly key: string
  /** A piece is in use while the head with this tag refers to it. */
  readonly headTag?: string | undefined
  /** A piece is in use while this upload, or the object that it created, refers to it. */
  readonly uploadId?: string | undefined
}
export interface OwnedPiece {
  readonly owner: GcOwner
  readonly piece: Piece
}

/** Takes the place of a tag in a record that has lost entries. It is never removed, because nothing says which pieces are missing. */
const UNKNOWN = 'unknown'

const recordOf = (bucketId: string, piece: Piece): string => referencesName(stripePrefix(bucketId, piece))
const entryOf = ({ owner, piece }: OwnedPiece): [string, Uint8Array] => [piece.tag ?? '', encodeRecord(pb.RgwReference, owner)]

async function stateOf(pool: IoCtx, record: string): Promise<'absent' | 'empty' | 'in use' | 'unreadable'> {
  try {
    return (await pool.omapGet(record, { max: 1 })).entries.length === 0 ? 'empty' : 'in use'
  } catch (error) {
    if (!isCode(error, 'ENOENT', 'EIO')) throw error
    return isCode(error, 'ENOENT') ? 'absent' : 'unreadable'
  }
}

/** @returns false if the stripes have been collected. */
export async function addReference({ pools }: StoreContext, source: OwnedPiece, copy: OwnedPiece): Promise<boolean> {
  const { bucketId } = source.owner
  const added = pools.index.operate(recordOf(bucketId, source.piece), (op) =>
    isCopied(bucketId, source.piece) ? op.assertExists().omapSet([entryOf(copy)]) : op.create().omapSet([entryOf(source), entryOf(copy)]),
  )
  return (await unless(added, 'ENOENT')) !== undefined
}

/**
 * Drops the reference of a dead piece, and calls `removeStripes` if it was the last. @returns the result of that call.
 * @throws UnrepairedLoss if a reference may have been lost.
 */
export async function dropReference<T>(
  { pools }: StoreContext,
  bucketId: string,
  piece: Piece,
  removeStripes: () => Promise<T>,
): Promise<T | undefined> {
  const record = recordOf(bucketId, piece)
  const read = () => pools.lostRecords.complete(REFERENCES, () => stateOf(pools.index, record))
  const state = await read()
  // An unreadable record keeps its stripes, and must not hold up other garbage.
  if (state === 'unreadable') return undefined
  // A copy without a record has never had its reference, or its stripes are gone.
  if (state === 'absent') return isCopied(bucketId, piece) ? undefined : removeStripes()
  await unless(
    pools.index.operate(record, (op) => op.assertExists().omapRmKeys([piece.tag ?? '']), EVEN_IF_FULL),
    'ENOENT',
  )
  if ((await read()) !== 'empty') return undefined
  const removed = await removeStripes()
  await unless(pools.index.remove(record, EVEN_IF_FULL), 'ENOENT')
  return removed
}

/** Returns the owners of the pieces that use shared stripes or await collection, by their tags. @param prefix that of the stripes' names. */
export async function readReferences({ pools }: StoreContext, prefix: string): Promise<Map<string, GcOwner>> {
  const known = (await allEntries(pools.index, referencesName(prefix))).filter(([tag]) => tag !== UNKNOWN)
  return new Map(known.map(([tag, value]) => [tag, decodeRecord(pb.RgwReference, value, 'a reference to shared data')]))
}

/** Whether the record of a piece's stripes lacks that piece, or cannot be read. */
export async function lacksReference({ pools }: StoreContext, bucketId: string, piece: Piece): Promise<boolean> {
  try {
    return (await pools.index.omapGetByKeys(recordOf(bucketId, piece), [piece.tag ?? ''])).size === 0
  } catch (error) {
    if (!isCode(error, 'ENOENT', 'EIO')) throw error
    return isCode(error, 'EIO') || isCopied(bucketId, piece)
  }
}

/** Adds the lost reference of a live piece. Its stripes are never removed afterwards, because other references may be lost too. */
export async function restoreReference({ pools }: StoreContext, live: OwnedPiece): Promise<void> {
  const record = recordOf(live.owner.bucketId, live.piece)
  if ((await stateOf(pools.index, record)) === 'unreadable') await pools.index.remove(record, EVEN_IF_FULL)
  await pools.index.operate(record, (op) => op.create().omapSet([entryOf(live), [UNKNOWN, '']]), EVEN_IF_FULL)
}
