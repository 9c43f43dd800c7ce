// Finds the objects and uploads that share stripes, and checks their references (storage/buckets/gc/references.ts).
import { unless } from '../../../base/mod.ts'
import { referringHead } from '../../storage/buckets/gc/collector.ts'
import { type GcOwner, lacksReference, readReferences, restoreReference } from '../../storage/buckets/gc/references.ts'
import type { OpenedObject } from '../../storage/buckets/heads.ts'
import { type Piece, referencesName, stripePrefix } from '../../storage/buckets/layout.ts'
import { versionOfLoss } from '../../storage/buckets/losses.ts'
import { MAX_PARTS, pieceOf } from '../../storage/buckets/objects/multipart.ts'
import type { Store } from '../store.ts'
import type { Findings } from './findings.ts'

/** A live piece, in an object or in an unfinished upload. */
export type Sharer = { readonly bucketId: string; readonly key: string; readonly piece: Piece } & (
  | { readonly opened: OpenedObject; readonly versionId: string }
  | { readonly uploadId: string }
)

/** Lists the pieces that share the stripes with this prefix. An owner whose own records are unreadable is left out. */
export async function sharersOf(store: Store, prefix: string): Promise<Sharer[]> {
  const sharers: Sharer[] = []
  for (const [tag, owner] of await readReferences(store.context, prefix)) {
    const sharer = await unless(sharerOf(store, owner, tag), 'EIO')
    if (sharer) sharers.push(sharer)
  }
  return sharers
}

async function sharerOf({ context, multipart }: Store, owner: GcOwner, tag: string): Promise<Sharer | undefined> {
  const { bucketId, key, uploadId } = owner
  const hasTag = (piece: Piece): boolean => piece.tag === tag
  // The upload is read first, because its record is removed only after its head has been written.
  const listed = uploadId ? await unless(multipart.listParts({ id: bucketId }, key, uploadId, 0, MAX_PARTS), 'NoSuchUpload') : undefined
  const opened = await referringHead(context, owner)
  const piece = opened?.pieces.find(hasTag)
  const versionId = opened && piece && (await versionOfLoss(context, { bucketId, key, tag: opened.head.tag }))
  if (opened && piece && versionId) return { bucketId, key, piece, opened, versionId }
  const part = listed?.parts.map(pieceOf).find(hasTag)
  return part && uploadId ? { bucketId, key, piece: part, uploadId } : undefined
}

/** Reports the live pieces that their records lack, or restores their references. */
export async function checkReferences(
  store: Store,
  owner: GcOwner,
  pieces: readonly Piece[],
  { fix, findings, instance }: { readonly fix: boolean; readonly findings: Findings; readonly instance: string },
): Promise<void> {
  const { context } = store
  let isRestored = false
  for (const piece of pieces) {
    if (!(await lacksReference(context, owner.bucketId, piece))) continue
    // A client may have deleted the owner meanwhile.
    if (!(await sharerOf(store, owner, piece.tag ?? ''))) break
    if (fix) {
      await restoreReference(context, { owner, piece })
      isRestored = true
    } else {
      const record = referencesName(stripePrefix(owner.bucketId, piece))
      const reason = 'the reference to data that copies share is lost; restore it with --fix before you delete any of them'
      findings.addDamage([{ name: owner.key, instance, upload_id: owner.uploadId ?? '', rados_object: record, reason }])
    }
  }
  if (isRestored) findings.reshared.push({ name: owner.key, instance })
}
