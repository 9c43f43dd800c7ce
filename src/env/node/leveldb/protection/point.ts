// The recovery point: an earlier version of the store, from which the copies of the logs lead to the present. FORMATS.md describes the file.
//
// A point names LevelDB's manifest, whose number changes whenever LevelDB opens the store. Another number means that an earlier release
// may have written since, and that the point is outdated.
import { crc32c } from '../../../../base/mod.ts'
import { syncFolder } from '../../files.ts'
import { Cursor, encodeValues } from '../coding.ts'
import { encodeManifest, readManifest, type Version } from '../manifest.ts'
import { manifestName } from '../names.ts'
import { readAround } from '../sectors.ts'
import { POINT, type StoreFolder } from './folder.ts'
import { writeKept } from './writing.ts'

export interface Point extends Version {
  /** The number of LevelDB's manifest. */
  readonly manifest: number
  /** The digests of the tables, by their numbers. A point of release 0.2.0 has none. */
  readonly digests: ReadonlyMap<number, number>
}

const SUM_BYTES = 4

export function encodePoint(point: Point): Buffer {
  const file = Buffer.concat([encodeManifest(point), encodeValues([point.manifest, ...[...point.digests].flat()]), Buffer.alloc(SUM_BYTES)])
  file.writeUInt32LE(crc32c(file.subarray(0, -SUM_BYTES)), file.length - SUM_BYTES)
  return file
}

function decodePoint(file: Buffer): Point | undefined {
  const body = file.subarray(0, -SUM_BYTES)
  if (body.length === 0 || crc32c(body) !== file.readUInt32LE(body.length)) return undefined
  const { version, length } = readManifest(body)
  if (length === 0) return undefined
  const cursor = new Cursor(body, length)
  const manifest = cursor.varint()
  const digests = new Map<number, number>()
  while (!cursor.isAtEnd) digests.set(cursor.varint(), cursor.varint())
  return { ...version, manifest, digests }
}

/**
 * @param manifest the number of LevelDB's manifest, or undefined if nothing tells it.
 * @returns undefined if the store has no point that is up to date.
 */
export function readPoint(folder: StoreFolder, manifest: number | undefined): Point | 'damaged' | undefined {
  const own = readAround(folder.kept(POINT))
  if (own) {
    const point = decodePoint(own.bytes)
    if (!point) return 'damaged'
    return manifest === undefined || point.manifest === manifest ? point : undefined
  }
  // Release 0.2.0 gives its point the name of LevelDB's manifest.
  const earlier = manifest === undefined ? undefined : readAround(folder.kept(manifestName(manifest)))
  if (manifest === undefined || !earlier) return undefined
  const { version, length } = readManifest(earlier.bytes)
  return length > 0 && version.log > 0 ? { ...version, manifest, digests: new Map() } : 'damaged'
}

export async function writePoint(folder: StoreFolder, point: Point): Promise<void> {
  await writeKept(folder.kept(POINT), encodePoint(point))
  await syncFolder(folder.recovery)
}
