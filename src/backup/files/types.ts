// The records of a file system, which form one section. An entry's key is its path, with a zero byte before each name, so that a
// directory is followed by everything below it. A file's entry is followed by a record for each of its objects.
import { decodeName, nameBytes } from '../../base/mod.ts'
import type { Striping } from '../../librados/mod.ts'

export const FILES_PREFIX = 'files/'
/** The key of an object is the key of its file, these bytes, and the object's number. No name is empty, so no entry has such a key. */
export const OBJECT_MARK = Uint8Array.of(0, 0)

export interface EntryRecord {
  /** The type and the permissions. */
  readonly mode: number
  readonly uid: number
  readonly gid: number
  readonly mtimeMs: number
  /** Values are in base64. */
  readonly xattrs?: readonly (readonly [name: string, value: string])[] | undefined
  /** The value of ceph.dir.layout or ceph.file.layout, if it is not inherited. */
  readonly layout?: string | undefined
  /** The value of ceph.quota. */
  readonly quota?: string | undefined
  readonly size?: number
  /** The inode number of a file that has several names. */
  readonly inode?: number | undefined
  readonly striping?: Striping
  /** The target of a symbolic link. */
  readonly target?: string
}

export const keyOf = (path: string): Buffer => Buffer.from(nameBytes(path.replaceAll('/', '\0')))
export const pathOf = (key: Uint8Array): string => decodeName(key).replaceAll('\0', '/')
export const isObjectKey = (key: Uint8Array): boolean => Buffer.from(key).includes(Buffer.from(OBJECT_MARK))
