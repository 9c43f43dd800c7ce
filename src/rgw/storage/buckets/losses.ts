// Loss records. An OSD cannot know that a stripe, a head or a master key is missing, so a failed read or the repair of a bucket writes an
// empty object for each listed version that cannot be read for such a reason. The OSDs list these objects as unreadable, which raises the
// health error.
import { LOSS_NAMESPACE } from '../../../base/mod.ts'
import { isCode } from '../../common/errors.ts'
import { EVEN_IF_FULL, type IoCtx } from '../../common/rados.ts'
import type { StoreContext } from './context.ts'
import { openHead } from './heads.ts'
import { clientVersionId, namedIn, readHistory } from './history.ts'
import { headName } from './layout.ts'

export interface Loss {
  readonly bucketId: string
  /** What is missing: a head or a stripe, or the master key. */
  readonly kind: 'data' | 'key'
  /** The tag of the version's head. */
  readonly tag: string
  readonly key: string
}

export const lossRecords = ({ pools }: StoreContext): IoCtx => pools.data.withNamespace(LOSS_NAMESPACE)
export const lossName = ({ bucketId, kind, tag, key }: Loss): string => `${bucketId}__lost_${kind}_${tag}_${key}`
/** Returns undefined for any other object. */
export function lossOf({ namespace, oid }: { readonly namespace: string; readonly oid: string }): Loss | undefined {
  const [bucketId = '', , word, kind, tag = '', ...key] = oid.split('_')
  const isLoss = namespace === LOSS_NAMESPACE && word === 'lost' && (kind === 'data' || kind === 'key')
  return isLoss ? { bucketId, kind, tag, key: key.join('_') } : undefined
}

/** Returns the ID of the version that a record is about, or undefined if that version has been overwritten or deleted. */
export async function versionOfLoss(context: StoreContext, { bucketId, key, tag }: Omit<Loss, 'kind'>): Promise<string | undefined> {
  const named = await namedIn(context, bucketId, key, [tag])
  if (!named) return (await openHead(context, headName(bucketId, key), key))?.head.tag === tag ? 'null' : undefined
  const id = named.get(tag)
  const version = id === undefined ? undefined : (await readHistory(context, bucketId, key, { id }, 1))?.named
  return version && clientVersionId(version)
}

export async function removeLoss(context: StoreContext, loss: Loss): Promise<void> {
  await lossRecords(context)
    .remove(lossName(loss), EVEN_IF_FULL)
    .catch((error: unknown) => isCode(error, 'ENOENT') || Promise.reject(error))
}
