// File location: the dentries along a path, the inode, its layout, and the objects that hold its data.
import { objectCount } from '../../librados/mod.ts'
import { mapExtent } from './data/striper.ts'
import { Errno } from './errors.ts'
import type { PathWalker } from './walk.ts'

/** A directory entry along the path of a file. */
export interface PathEntry {
  readonly name: string
  /** The inode number of the directory that contains this entry. */
  readonly parent: number
  readonly ino: number
  readonly kind: 'directory' | 'file' | 'symlink' | 'other'
}
/** The result of `FileSystem.whereIs`: a file's directory entries, inode, layout and data extents. */
export interface FileLocation {
  readonly dentries: readonly PathEntry[]
  readonly ino: number
  /** The snapshot id, or 0 for the current version (the head). */
  readonly snapid: number
  readonly kind: PathEntry['kind']
  readonly size: number
  readonly layout:
    | {
        readonly stripeUnit: number
        readonly stripeCount: number
        readonly objectSize: number
        readonly pool: number
        readonly namespace: string
      }
    | undefined
  /** The number of objects that a file of this size spans, including holes. */
  readonly objects: number
  /** The extents of the requested range. `offset` is the byte offset in the RADOS object, and `at` is the byte offset in the file. */
  readonly extents: readonly {
    readonly oid: string
    readonly index: number
    readonly offset: number
    readonly length: number
    readonly at: number
  }[]
}

export async function whereIsFile(
  client: { readonly paths: Pick<PathWalker, 'walk'> },
  path: string,
  { offset = 0, length, objectsMax = Number.MAX_SAFE_INTEGER }: { offset?: number; length?: number; objectsMax?: number },
): Promise<FileLocation> {
  // These are the canonical components, with symlinks resolved.
  const { names } = await client.paths.walk(path)
  const dentries: PathEntry[] = []
  let { inode } = await client.paths.walk('/')
  for (const [i, name] of names.entries()) {
    const parent = inode.ino
    inode = (await client.paths.walk(`/${names.slice(0, i + 1).join('/')}`, { follow: false })).inode
    dentries.push({ name, parent, ino: inode.ino, kind: kindOf(inode.mode) })
  }
  const { ino, snapid, layout, size } = inode
  if (offset > size) throw new Errno('EINVAL')
  const objects = layout ? objectCount(layout, size) : 0
  const bytesMax = layout ? Math.ceil(Math.min(objectsMax, objects) / layout.stripeCount) * layout.stripeCount * layout.objectSize : 0
  const wanted = Math.min(length ?? size - offset, size - offset, bytesMax)
  const isFile = kindOf(inode.mode) === 'file'
  return {
    dentries,
    ino,
    snapid,
    kind: kindOf(inode.mode),
    size,
    layout,
    objects: isFile ? objects : 0,
    extents:
      isFile && layout && wanted > 0
        ? mapExtent(ino, layout, offset, wanted).flatMap(({ oid, index, offset: from, pieces }) => {
            let within = from
            return pieces.map((piece) => {
              const extent = { oid, index, offset: within, length: piece.length, at: offset + piece.at }
              within += piece.length
              return extent
            })
          })
        : [],
  }
}
const kindOf = (mode: number): PathEntry['kind'] => {
  const kind = mode & 0o170000
  return kind === 0o040000 ? 'directory' : kind === 0o100000 ? 'file' : kind === 0o120000 ? 'symlink' : 'other'
}
