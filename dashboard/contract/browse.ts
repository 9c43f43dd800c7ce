// Types for the bucket, file and RADOS object browsers: listings, item details, and the encoding of names that are not UTF-8.

/** The maximum number of entries in one response. */
export const PAGE_ENTRIES = 100
/** The maximum number of names in a selection. A folder counts as one. */
export const SELECTED_MAX = 1000
/** The maximum size of an upload to RADOS. The upload is one atomic write, and OSDs reject larger writes. */
export const OBJECT_UPLOAD_BYTES_MAX = 90 << 20
/** The maximum number of parts in an upload, as in S3. */
const PARTS_MAX = 10_000
/** A larger upload than this is sent in parts of this size. */
export const partBytesFor = (size: number): number => Math.max(8 << 20, Math.ceil(size / PARTS_MAX))
/** The maximum lifetime of a presigned URL in Signature Version 4. */
export const LINK_SECONDS_MAX = 7 * 86_400

/** One page of a listing. It may be short or empty and still have a `next`, because each request scans a limited number of names. */
export interface Page<T> {
  readonly entries: readonly T[]
  readonly next?: string | undefined
}
export interface Entry {
  /** The name relative to its folder. A folder in a bucket ends with a slash. */
  readonly name: string
  readonly kind: 'folder' | 'file' | 'link' | 'deleted' | 'deletedFolder'
  readonly size?: number | undefined
  readonly modifiedMs?: number | undefined
  /** The target of a symbolic link. */
  readonly target?: string | undefined
}
export const isDeleted = ({ kind }: Entry): boolean => kind === 'deleted' || kind === 'deletedFolder'
export const isFolderEntry = ({ kind }: Entry): boolean => kind === 'folder' || kind === 'deletedFolder'
export type Pair = readonly [name: string, value: string]
/** An extended attribute or omap key, with the start of its value. */
export interface Value {
  readonly name: string
  readonly size: number
  /** The value as text or in hexadecimal. */
  readonly shown: string
  readonly isText: boolean
}

export type Versioning = 'Off' | 'Enabled' | 'Suspended'

/** A bucket's object lock. Without a duration, new versions are locked only on request. */
export interface BucketLock {
  readonly isEnabled: boolean
  readonly mode?: string
  readonly days?: number
  readonly years?: number
}
/** A bucket setting that is edited as a JSON document. */
export type DocumentName = 'policy' | 'lifecycle' | 'cors'
export interface BucketEntry {
  readonly name: string
  readonly createdMs: number
  /** Only an administrator's listing has the owner and the versioning state. */
  readonly owner?: string
  readonly versioning?: Versioning
}
/** Includes previous versions. The size also includes incomplete uploads. */
export interface BucketUsage {
  readonly size: number
  readonly objects: number
}
export interface KeyDetails {
  readonly size: number
  readonly modifiedMs: number
  readonly type: string
  readonly etag: string
  /** Response headers that describe the object, including user metadata. */
  readonly metadata: readonly Pair[]
  readonly tags: readonly Pair[]
}
export interface KeyVersion {
  readonly id: string
  readonly isLatest: boolean
  readonly isMarker: boolean
  readonly size: number
  readonly modifiedMs: number
}
export interface PresignedLink {
  readonly url: string
  readonly expiresMs: number
}

/** Entries of one folder in a bucket. A request has `names` in its body, and the rest in its query. */
export interface Selection {
  readonly bucket: string
  readonly prefix: string
  readonly names: readonly string[] | 'all'
}
export interface PreparedArchive {
  readonly id: string
}
export type BatchAction = 'copy' | 'move' | 'delete'
export interface BatchProgress {
  done: number
  skipped: number
  failed: number
  bytes: number
  /** The first objects that failed or were skipped. Only a failure has a reason. */
  problems: { readonly key: string; readonly reason?: string | undefined }[]
  isOver: boolean
  /** Why the batch stopped early. */
  error?: string
}
export const NO_PROGRESS: BatchProgress = { done: 0, skipped: 0, failed: 0, bytes: 0, problems: [], isOver: false }

export interface FileDetails extends Entry {
  readonly ino: number
  readonly mode: number
  readonly uid: number
  readonly gid: number
  readonly links: number
  readonly xattrs: readonly Value[]
  /** The resolved target of a symbolic link, if the target exists. */
  readonly leadsTo?: string | undefined
}

export interface PoolEntry {
  readonly name: string
  readonly applications: readonly string[]
  readonly snapshots: readonly string[]
}
export interface ObjectEntry extends Entry {
  readonly namespace: string
  readonly locator: string
}
export interface ObjectDetails {
  readonly size: number
  readonly modifiedMs: number
  readonly version: number
  readonly pg: string
  readonly osds: readonly number[]
  readonly xattrs: readonly Value[]
  readonly omapHeader: Value | undefined
  readonly locks: readonly { readonly name: string; readonly isShared: boolean; readonly holders: readonly string[] }[]
  readonly watchers: readonly { readonly client: string; readonly addr: string }[]
  /** The snapshots in which the object differs from its current state. Only pool snapshots have names. */
  readonly snapshots: readonly { readonly id: number; readonly name: string | undefined; readonly size: number }[]
}

/** Encodes a RADOS name for a URL. A byte that is not UTF-8 (a lone surrogate) becomes U+FFFD and two hex digits. */
export const nameInUrl = (name: string): string =>
  name.replace(/[\udc80-\udcff\ufffd]/gu, (unit) => `\ufffd${unit === '\ufffd' ? '00' : (unit.charCodeAt(0) & 0xff).toString(16)}`)
export const nameFromUrl = (text: string): string =>
  text.replace(/\ufffd(00|[89a-f][0-9a-f])/g, (_all, hex: string) =>
    hex === '00' ? '\ufffd' : String.fromCharCode(0xdc00 + Number.parseInt(hex, 16)),
  )

/** The content types for previews in img, audio and video elements, by file extension. */
export const mediaTypes: ReadonlyMap<string, string> = new Map(
  Object.entries({
    png: 'image/png',
    jpg: 'image/jpeg',
    jpeg: 'image/jpeg',
    gif: 'image/gif',
    webp: 'image/webp',
    avif: 'image/avif',
    bmp: 'image/bmp',
    ico: 'image/x-icon',
    svg: 'image/svg+xml',
    mp3: 'audio/mpeg',
    wav: 'audio/wav',
    ogg: 'audio/ogg',
    opus: 'audio/ogg',
    flac: 'audio/flac',
    m4a: 'audio/mp4',
    mp4: 'video/mp4',
    m4v: 'video/mp4',
    mov: 'video/quicktime',
    webm: 'video/webm',
  }),
)
export const isMediaType = (type: string): boolean => [...mediaTypes.values()].includes(type)
