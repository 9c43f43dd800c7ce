// ImageState: reads a snapshot or the head of an image, object by object. It neither watches nor locks the image.
import { absent, type IoCtx, objectBytes, objectCount } from '../../../librados/mod.ts'
import {
  FLAG_OBJECT_MAP_INVALID,
  featureNames,
  type Header,
  loadStates,
  makeView,
  ObjectState,
  objectMapObject,
  openDataPool,
  type SnapRecord,
  type View,
} from '../../../rbd/stored.ts'
import { stampOf } from '../objects/content.ts'

/** The stamp of an absent object is this text, followed by the number of bytes that it inherits. */
const ABSENT = 'absent/'
export const isAbsent = (stamp: string): boolean => stamp.startsWith(ABSENT)
/** Returns the size of an existing object from its stamp. */
export const sizeIn = (stamp: string): number => Number(stamp.split('/')[2])

export class ImageState {
  readonly view: View
  readonly count: number
  /** False if the object map shows that the object is absent. */
  readonly mayExist: (objectNo: number) => boolean

  private constructor(view: View, mayExist: (objectNo: number) => boolean) {
    this.view = view
    this.mayExist = mayExist
    this.count = objectCount(view.layout, view.size)
  }

  static async open(io: IoCtx, header: Header, snap?: SnapRecord): Promise<ImageState> {
    const hasMap = featureNames(header.features).includes('object-map') && ((snap ?? header).flags & FLAG_OBJECT_MAP_INVALID) === 0
    const states = hasMap ? await absent(loadStates(io, objectMapObject(header.id, snap?.id)), 'EIO') : undefined
    const view = await makeView(io, header.id, header, await openDataPool(io, header), snap)
    // While librbd removes an image, it marks the objects as absent in the head's map.
    if (states && !snap) await view.owner.confirm(undefined)
    return new ImageState(view, (n) => !states || n >= states.count || states.get(n) !== ObjectState.nonexistent)
  }

  /** Yields the objects that may differ from those of a state with the same layout and size. */
  *candidates(other: ImageState, hasSameParent: boolean): Generator<number> {
    for (let n = 0; n < this.count; n++) {
      const [ours, theirs] = [this.view.parentBytes(n), other.view.parentBytes(n)]
      if (this.mayExist(n) || other.mayExist(n) || ours !== theirs || (ours > 0 && !hasSameParent)) yield n
    }
  }

  #usedBytes(objectNo: number): number {
    return objectBytes(this.view.layout, objectNo, this.view.size)
  }

  /** Returns a text that changes whenever the object's content does. */
  async stamp(objectNo: number): Promise<string> {
    const stat = this.mayExist(objectNo)
      ? await this.view.withHoles(undefined, (view, holes) => holes.read(view.owner, view.io.stat(view.oid(objectNo))))
      : undefined
    return stat ? `${stampOf(stat)}/${this.#usedBytes(objectNo)}` : ABSENT + this.view.parentBytes(objectNo)
  }

  /** Returns an object's own or inherited data with the full object size, or undefined if it has none, and the stamp of that data. */
  async read(objectNo: number): Promise<{ stamp: string; data: Buffer | undefined; bytes: number }> {
    const { view } = this
    const used = this.#usedBytes(objectNo)
    const { stamp, bytes } = await view.withHoles(undefined, async (current, holes) => {
      // A flatten, which replaces the view, has created objects since the object map was read.
      const isOwn = used > 0 && (current !== view || this.mayExist(objectNo))
      const read = () => view.io.operateRead(view.oid(objectNo), (op) => op.stat().read(0, used))
      const own = isOwn && (await holes.read(view.owner, read()))
      if (own) return { stamp: `${stampOf(own[0])}/${used}`, bytes: own[1] }
      return { stamp: ABSENT + view.parentBytes(objectNo), bytes: await current.parentData(holes, objectNo) }
    })
    return { stamp, data: bytes.length === 0 ? undefined : Buffer.concat([bytes], view.layout.objectSize), bytes: bytes.length }
  }
}
