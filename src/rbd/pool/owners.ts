// The reverse of locate.ts: resolves the name of a RADOS object to its image, its snapshot and its bytes in the image.
import { objectBytes, objectToFile } from '../../librados/mod.ts'
import type { IoCtx } from '../../librados/types.ts'
import { lookUpName } from '../records/directory.ts'
import { type Header, layoutOf, readHeader } from '../records/header.ts'
import { lookUpTrashed } from '../records/trash.ts'

/** The parts of the name of an image's RADOS object. */
export interface ImageObjectName {
  readonly id: string
  /** The pool of the image's header, if the data is in another pool. */
  readonly poolId: number | undefined
  readonly kind: 'data' | 'header' | 'object map'
  readonly objectNo: number
}
export interface NamedImage {
  readonly name: string
  readonly isInTrash: boolean
  /** Undefined if the header cannot be read. */
  readonly header: Header | undefined
}

/** Returns undefined if the name is not that of an image's object. */
export function parseImageObject(oid: string): ImageObjectName | undefined {
  const [prefix, ...words] = oid.split('.')
  const [id] = words
  if (id === undefined) return undefined
  if (prefix === 'rbd_header' || prefix === 'rbd_object_map')
    return { id, poolId: undefined, kind: prefix === 'rbd_header' ? 'header' : 'object map', objectNo: 0 }
  const objectNo = Number(`0x${words.at(-1)}`)
  if (prefix !== 'rbd_data' || words.length < 2 || words.length > 3 || !Number.isSafeInteger(objectNo)) return undefined
  return { id: words.at(-2) as string, poolId: words.length === 3 ? Number(id) : undefined, kind: 'data', objectNo }
}

/** @param withHeader false if the header is known to be unreadable. @throws RadosError ENOENT if no image has this id. */
export async function imageById(io: IoCtx, id: string, withHeader: boolean, signal: AbortSignal): Promise<NamedImage> {
  const listed = await lookUpName(io, id, signal)
  const name = listed ?? (await lookUpTrashed(io, id)).name
  return { name, isInTrash: listed === undefined, header: withHeader ? await readHeader(io, id, signal) : undefined }
}

/**
 * Maps a range of a data object to the image. A clone (`snap` above 0) belongs to the newest snapshot that reads from it. A length of 0 stands
 * for the whole object.
 */
export function inImage(
  header: Header,
  { objectNo, snap, offset, length }: { objectNo: number; snap: number; offset: number; length: number },
): { snapshot: string | undefined; ranges: { offset: number; length: number }[] } {
  const snapshot = header.snaps.find(({ id }) => id <= snap)
  const layout = layoutOf(header)
  const bytes = length || objectBytes(layout, objectNo, snapshot?.size ?? header.size)
  const ranges = objectToFile(layout, objectNo, offset, bytes).map(({ at: _, ...range }) => range)
  return { snapshot: snapshot?.name ?? (snap === 0 ? undefined : `(removed snapshot ${snap})`), ranges }
}
