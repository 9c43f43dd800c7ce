// Reads the histories of keys from a listing of versions. It keeps a few facts about one key at a time, so memory depends neither on the
// number of keys nor on the number of their versions.
//
// The listing's order, newest first, decides between versions with equal times.
import { type ListedEntry, listPages, type S3Client, textIn, wrongAnswer } from '../client/mod.ts'
import { EXACT_TIMES_HEADER } from '../extensions.ts'
import type { Root } from './types.ts'

/** The listing of one key also returns the keys that it is a prefix of, so its pages are short. */
const ONE_KEY_PAGE = 100
/** A prefix with this ending sorts after practically all of its keys. */
const LAST_CHARACTER = '\u{10ffff}'

export interface BucketAccess {
  readonly client: S3Client
  readonly bucket: string
  readonly signal?: AbortSignal | undefined
}

export interface Version {
  readonly id: string
  readonly isMarker: boolean
  readonly size: number
  readonly etag: string
  readonly modifiedMs: number
}

export interface History {
  readonly key: string
  readonly latest: Version
  /** The latest version at the time of the preview. */
  previewed?: Version
  /** The version that was looked for. It may be a delete marker. */
  target?: Version
  /** The oldest version that is newer than the target. This and the next fields ignore the versions after the preview. */
  successor?: Version
  /** The number of versions that are newer than the target. */
  newer: number
  /** Whether one of them is the null version. */
  hasNewerNull: boolean
}

export interface Search {
  readonly previewMs: number
  isTarget(version: Version): boolean
  /** The key after which the search starts. */
  readonly after?: string | undefined
  /** Returns a prefix of the key if the caller needs no more keys with that prefix. */
  finishedPrefix?(key: string): string | undefined
}

function versionOf({ client, bucket }: BucketAccess, { key, size, element }: ListedEntry): Version {
  const id = textIn(element, 'VersionId')
  const modifiedMs = Date.parse(textIn(element, 'LastModified'))
  if (id === '' || Number.isNaN(modifiedMs))
    throw wrongAnswer(`the listing of ${client.origin}/${bucket}`, `has no valid version ID or time for the key ${JSON.stringify(key)}`)
  return { id, isMarker: element.name === 'DeleteMarker', size, etag: textIn(element, 'ETag'), modifiedMs }
}

/** Adds the next older version to a history that has no target yet. */
function extend(history: History, version: Version, { previewMs, isTarget }: Search): void {
  if (!history.previewed && version.modifiedMs > previewMs) return
  history.previewed ??= version
  if (isTarget(version)) history.target = version
  else {
    history.successor = version
    history.newer++
    history.hasNewerNull ||= version.id === 'null'
  }
}

/** Yields the history of each key, as far back as its target. A caller may write to a key as soon as it has its history. */
export async function* historiesOf(access: BucketAccess, root: Root, search: Search): AsyncGenerator<History> {
  const { client, bucket, signal } = access
  const request = { bucket, prefix: root.key, withVersions: true, headers: { [EXACT_TIMES_HEADER]: 'true' }, signal }
  const pageSize = root.isPrefix ? undefined : ONE_KEY_PAGE
  let open: History | undefined
  let after = search.after
  listing: for (;;) {
    for await (const page of listPages(client, { ...request, pageSize, after: after === undefined ? undefined : { key: after } })) {
      for (const entry of page) {
        if (open && open.key !== entry.key && !open.target) yield open
        if (!root.isPrefix && entry.key !== root.key) return
        const version = versionOf(access, entry)
        if (open?.key !== entry.key) open = { key: entry.key, latest: version, newer: 0, hasNewerNull: false }
        if (open.target) continue
        extend(open, version, search)
        if (!open.target) continue
        yield open
        if (!root.isPrefix) return
      }
      // The listing starts again further on if its next page could hold only unwanted versions.
      const finished = open && search.finishedPrefix?.(open.key)
      const isOneKey = open?.target && page.length > 1 && page[0]?.key === open.key
      const resumeAfter = finished === undefined ? isOneKey && open?.key : finished + LAST_CHARACTER
      if (!resumeAfter || resumeAfter === after) continue
      after = resumeAfter
      continue listing
    }
    if (open && !open.target) yield open
    return
  }
}

/** Returns the version if it is an object, and not a delete marker. */
export const objectIn = (version: Version | undefined): Version | undefined => (version?.isMarker ? undefined : version)

export async function latestOf(access: BucketAccess, key: string): Promise<Version | undefined> {
  const search = { previewMs: Number.POSITIVE_INFINITY, isTarget: () => true }
  const [history] = await Array.fromAsync(historiesOf(access, { key, isPrefix: false }, search))
  return history?.latest
}
