// The striper maps a file's bytes to its objects. A range of a file is one contiguous range in each object that it touches. The name of
// object N of inode I is I in hex, a dot, and N as 8 hex digits.
import { mapExtent as mapStriped, type Piece } from '../../../librados/mod.ts'
import type { Layout } from '../inode.ts'

/** A contiguous range of one object, with the pieces of the request that it consists of, in order. */
export interface ObjectExtent {
  readonly index: number
  readonly oid: string
  readonly offset: number
  readonly length: number
  /** Offsets are relative to the start of the request. */
  readonly pieces: readonly { readonly at: number; readonly length: number }[]
}

export const objectName = (ino: number, index: number): string => `${ino.toString(16)}.${index.toString(16).padStart(8, '0')}`

/** Returns one extent for each object that holds a part of [offset, offset + length). */
export function mapExtent(ino: number, layout: Layout, offset: number, length: number): ObjectExtent[] {
  return mapStriped(layout, offset, length).map(({ objectNo, pieces }) => {
    const merged: { at: number; length: number }[] = []
    for (const { at, length } of pieces) {
      const last = merged.at(-1)
      if (last && last.at + last.length === at) last.length += length
      else merged.push({ at, length })
    }
    return {
      index: objectNo,
      oid: objectName(ino, objectNo),
      offset: (pieces[0] as Piece).offset,
      length: pieces.reduce((sum, piece) => sum + piece.length, 0),
      pieces: merged,
    }
  })
}

/** Returns whether the layout is valid (Ceph's file_layout_t::is_valid). */
export const isLayout = ({ stripeUnit, stripeCount, objectSize }: Layout): boolean =>
  stripeUnit > 0 && stripeCount > 0 && objectSize >= stripeUnit && objectSize % stripeUnit === 0 && stripeUnit % 4096 === 0
