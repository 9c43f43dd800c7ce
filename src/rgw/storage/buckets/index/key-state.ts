// Derives the index entry of a key from its history or its head, which are authoritative.
import { pb } from '../../../../../proto/mod.ts'
import { isCode } from '../../../common/errors.ts'
import type { StoreContext } from '../context.ts'
import { countHistory, HISTORY_BASE, historyEntry, readHistory } from '../history.ts'
import { type Bucket, decodeRecord, entryOf, HEAD_XATTR, type Head, headName } from '../layout.ts'

export interface KeyState {
  /** Orders the states of one key. */
  readonly version: number
  /** Undefined for an empty history. */
  readonly entry: pb.RgwDirEntry.$Properties | undefined
  /** The head, unless the key has a history. */
  readonly head?: Head
}

/** Returns undefined if the key has neither a history nor a head. */
export async function readState(
  context: StoreContext,
  bucketId: string,
  key: string,
  mayHaveHistory: boolean,
): Promise<KeyState | undefined> {
  const history = mayHaveHistory ? await readHistory(context, bucketId, key) : undefined
  if (history) return { version: HISTORY_BASE + (history.version ?? 0), entry: historyEntry(history) }
  try {
    const [stat, bytes] = await context.pools.data.operateRead(headName(bucketId, key), (op) => op.stat().getXattr(HEAD_XATTR))
    const head = decodeRecord(pb.RgwHead, bytes, 'an object head')
    return { version: stat.version, entry: entryOf(head), head }
  } catch (error) {
    if (isCode(error, 'ENOENT', 'ENODATA')) return undefined
    throw error
  }
}

/** Adds the sums of a key's versions to an entry that lacks them. */
export const measured = async (
  context: StoreContext,
  bucketId: string,
  key: string,
  entry: KeyState['entry'],
): Promise<KeyState['entry']> => (entry?.more && !entry.history ? { ...entry, history: await countHistory(context, bucketId, key) } : entry)

export const readEntry = (context: StoreContext, { id, versioning }: Bucket, key: string): Promise<KeyState | undefined> =>
  readState(context, id, key, versioning !== '')
