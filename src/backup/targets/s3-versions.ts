// The earlier states of a repository in a bucket with versioning. A stolen key that cannot delete versions can only hide the files under
// delete markers or under new versions.
import { listPages, type S3Client, textIn } from '../../s3/client/mod.ts'

export interface FileVersion {
  readonly id: string
  readonly size: number
  readonly modifiedMs: number
  readonly isMarker: boolean
}

/** Returns the newest version or delete marker of each file as of a time, by its path below the prefix. */
export async function versionsAsOf(
  client: S3Client,
  place: { readonly bucket: string; readonly prefix: string; readonly signal: AbortSignal | undefined },
  timeMs: number,
  { ignoresMarkers = false } = {},
): Promise<Map<string, FileVersion>> {
  const newest = new Map<string, FileVersion>()
  for await (const page of listPages(client, { ...place, withVersions: true })) {
    for (const { key, size, element } of page) {
      const isMarker = element.name === 'DeleteMarker'
      const modifiedMs = Date.parse(textIn(element, 'LastModified'))
      // Some servers count whole seconds, so a deletion at that very time may have followed the last backup.
      const counts = isMarker ? !ignoresMarkers && modifiedMs < timeMs : modifiedMs <= timeMs
      if (!counts || !key.startsWith(place.prefix)) continue
      const path = key.slice(place.prefix.length)
      const knownMs = newest.get(path)?.modifiedMs ?? Number.NEGATIVE_INFINITY
      // Versions are listed newest first.
      if (modifiedMs > knownMs || (isMarker && modifiedMs === knownMs))
        newest.set(path, { id: textIn(element, 'VersionId'), size, modifiedMs, isMarker })
    }
  }
  return newest
}
