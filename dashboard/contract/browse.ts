// The browsers of buckets, files and RADOS objects: listings, details of one item, and names that are not UTF-8.

/** Entries in one answer, at most. */
export const PAGE_ENTRIES = 100
/** An upload to RADOS is one atomic write, which OSDs take up to this size. */
export const OBJECT_UPLOAD_BYTES_MAX = 90 << 20
/** Signature Version 4 allows no more. */
export const LINK_SECONDS_MAX = 7 * 86_400

/** A part of a listing. It may be short or empty and still have a `next`: one request searches only so far. */
export interface Page<T> {
  readonly entries: readonly T[]
  readonly next?: string | undefined
}
export interface Entry {
  /** Within its folder. A folder of a bucket ends with its slash. */
  readonly name: string
  readonly kind: 'folder' | 'file' | 'link' | 'deleted'
  readonly size?: number | undefined
  readonly modifiedMs?: number | undefined
  /** Of a symbolic link. */
  readonly target?: string | undefined
}
export type Pair = readonly [name: string, value: string]
/** An attribute or a key of an omap, with the beginning of its value. */
export interface Value {
  readonly name: string
  readonly size: number
  /** As text, or in hexadecimal. */
  readonly shown: string
  readonly isText: boolean
}

export type Versioning = 'Off' | 'Enabled' | 'Suspended'
export interface BucketEntry {
  readonly name: string
  readonly owner: string
  readonly createdMs: number
  readonly versioning: Versioning
}
export interface KeyDetails {
  readonly size: number
  readonly modifiedMs: number
  readonly type: string
  readonly etag: string
  /** Headers that say something of the object, user metadata among them. */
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

export interface FileDetails extends Entry {
  readonly ino: number
  readonly mode: number
  readonly uid: number
  readonly gid: number
  readonly links: number
  readonly xattrs: readonly Value[]
  /** Of a symbolic link that leads somewhere. */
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
  /** Those in which the object was another than it is now. Only a pool's own have names. */
  readonly snapshots: readonly { readonly id: number; readonly name: string | undefined; readonly size: number }[]
}

/** A name of RADOS as a URL can carry it: a byte that is not UTF-8 (a lone surrogate) becomes U+FFFD and two digits. */
export const nameInUrl = (name: string): string =>
  name.replace(/[\udc80-\udcff\ufffd]/gu, (unit) => `\ufffd${unit === '\ufffd' ? '00' : (unit.charCodeAt(0) & 0xff).toString(16)}`)
export const nameFromUrl = (text: string): string =>
  text.replace(/\ufffd(00|[89a-f][0-9a-f])/g, (_all, hex: string) =>
    hex === '00' ? '\ufffd' : String.fromCharCode(0xdc00 + Number.parseInt(hex, 16)),
  )

/** The types under which stored bytes are sent to an img, audio or video element, by a name's extension. */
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
