// The parts of garbage collection that deal with heads: finding the head that refers to logged pieces, and removing heads of deleted
// versions.
import type { pb } from '../../../../proto/mod.ts'
import { isCode } from '../../common/errors.ts'
import { objectExists } from '../../common/rados.ts'
import type { StoreContext } from './context.ts'
import { type OpenedObject, openHead, tagValue } from './heads.ts'
import { headOf, namedIn, readHistory } from './history.ts'
import { headName, historyName, TAG_XATTR, versionHeadName } from './layout.ts'

/** Returns the head that may refer to an entry's pieces. If the key has a history, the head is looked up there by tag or upload ID. */
export async function referringHead(context: StoreContext, entry: pb.RgwGcEntry): Promise<OpenedObject | undefined> {
  const { bucketId, key, headTag, uploadId } = entry
  const tokens = [headTag, uploadId].filter((token) => token !== '')
  for (let headless: string | undefined; ; ) {
    const named = await namedIn(context, bucketId, key, tokens)
    if (!named) return openHead(context, headName(bucketId, key), key)
    const id = named.get(headTag) ?? named.get(uploadId)
    if (id === undefined || id === headless) return undefined
    const version = (await readHistory(context, bucketId, key, { id }, 1))?.named
    const opened = version && (await openHead(context, headOf(bucketId, key, version), key))
    if (opened) return opened
    // The version was removed concurrently. The next read of the history shows that, unless the head is lost.
    headless = id
  }
}

/** Removes the head of a version that is not in its key's history. Also removes the history if it is empty. */
export async function removeVersionHead(context: StoreContext, { bucketId, key, headTag }: pb.RgwGcEntry): Promise<void> {
  const { data, index } = context.pools
  await quietly(data.remove(versionHeadName(bucketId, key, headTag)))
  const oid = headName(bucketId, key)
  const first = await openHead(context, oid, key)
  if (first?.head.tag === headTag) {
    await quietly(data.operate(oid, (op) => op.assertExists().cmpXattr(TAG_XATTR, 'eq', tagValue(first.head)).remove()))
  }
  const history = await readHistory(context, bucketId, key, {}, 1)
  // While the pre-versioning object exists, removing the history would make that object visible again.
  if (!history?.version || history.newest.length > 0 || (await objectExists(data, oid))) return
  const { version } = history
  await quietly(index.operate(historyName(bucketId, key), (op) => op.assertExists().assertVersion(version).remove()))
}

/** Ignores the errors that a concurrent removal or change causes. */
async function quietly(removal: Promise<unknown>): Promise<void> {
  try {
    await removal
  } catch (error) {
    if (!isCode(error, 'ENOENT', 'ECANCELED', 'ERANGE', 'EOVERFLOW')) throw error
  }
}
