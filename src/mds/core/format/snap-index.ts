// The keys of the snapshot index. It stores old inodes by number, and lists what each snapshot is the newest to need.
const hex13 = (n: number): string => n.toString(16).padStart(13, '0')

/** The key of a snapshot's record in the snapshot table. */
export const snapRecordKey = (snapid: number): string => `s${hex13(snapid)}`

/** The prefix of the old versions of an inode. */
export const inodeVersionsPrefix = (ino: number): string => `i${ino.toString(16)}.`
/** The key of the version of an inode that is valid up to the snapshot `last`. */
export const inodeVersionKey = (ino: number, last: number): string => `${inodeVersionsPrefix(ino)}${hex13(last)}`
/** The key of the last inode of a removed directory. */
export const removedDirectoryKey = (ino: number): string => `d${ino.toString(16)}`

/** The kinds of things that snapshots keep, by the first letter of their markers. */
export const Kept = { dentry: 'k', directory: 'x', inode: 'j' } as const
export type Kept = (typeof Kept)[keyof typeof Kept]

/** Something that a snapshot keeps. For a dentry, `ino` is its directory and `key` its key in the dirfrag. */
export interface Marker {
  readonly kind: Kept
  /** The newest snapshot that needs it. */
  readonly last: number
  readonly ino: number
  readonly key?: string
}
export const MARKER_VALUE = new Uint8Array([1])
export const markerPrefix = (kind: Kept, last: number): string => `${kind}${hex13(last)}.`
export const markerKey = ({ kind, last, ino, key }: Marker): string =>
  `${markerPrefix(kind, last)}${ino.toString(16)}${key === undefined ? '' : `/${key}`}`
export function parseMarker(kind: Kept, last: number, text: string): Marker {
  const rest = text.slice(markerPrefix(kind, last).length)
  const slash = rest.indexOf('/')
  return { kind, last, ino: Number.parseInt(rest, 16), ...(slash >= 0 && { key: rest.slice(slash + 1) }) }
}
