// The rules for the DIR of `sepiola server`. It may contain a cluster and empty folders, which become buckets. This file only reads.

import { type Dirent, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { isSystemEntry, SepiolaError } from '../../base/mod.ts'
import { holdsCluster, SERVER_FOLDER } from '../../datadir/server-folder.ts'
import { fileError } from '../../env/node/mod.ts'
import { BUCKET_NAME_RULE } from '../../rgw/common/bucket-names.ts'
import { isBucketName } from '../../rgw/mod.ts'

export interface ServerFolder {
  /** The cluster's data directory, which may not exist yet. */
  readonly dataDir: string
  readonly buckets: readonly string[]
  readonly warnings: readonly string[]
}

/** The data directory that `sepiola up` uses in the image's volume. */
const IMAGE_FOLDER = 'sepiola'
/** Names that keep an otherwise empty folder in git. */
const PLACEHOLDERS = ['.gitkeep', '.keep', '.gitignore']
const NAMES_SHOWN = 5
const HOW_TO_MOVE =
  "Start the server with an empty folder, and copy the data in with 'sepiola migrate', or through S3, for example with 'mc mirror'."

function entriesIn(dir: string): Dirent[] {
  try {
    return readdirSync(dir, { withFileTypes: true }).filter(({ name }) => !isSystemEntry(name) && !PLACEHOLDERS.includes(name))
  } catch (cause) {
    const { code } = cause as NodeJS.ErrnoException
    if (code === 'ENOENT') return []
    if (code === 'ENOTDIR') throw new SepiolaError('EINVAL', `${dir} is not a folder: choose an empty or new folder`, { cause })
    throw fileError(`cannot read ${dir}`, cause)
  }
}

const listed = (names: readonly string[]): string =>
  `${names.slice(0, NAMES_SHOWN).join(', ')}${names.length > NAMES_SHOWN ? ` and ${names.length - NAMES_SHOWN} more` : ''}`

/**
 * Surveys DIR. Other files are refused unless DIR already has a cluster, which must not become unavailable because of a stray file.
 * @throws SepiolaError EEXIST (MinIO's data or other files), EINVAL, EACCES.
 */
export function surveyServerFolder(dir: string): ServerFolder {
  if (holdsCluster(dir)) return { dataDir: dir, buckets: [], warnings: [] }
  const own = [SERVER_FOLDER, IMAGE_FOLDER].find((name) => holdsCluster(join(dir, name))) ?? SERVER_FOLDER
  const dataDir = join(dir, own)
  const entries = entriesIn(dir).filter(({ name }) => name !== own)
  if (entries.some(({ name }) => name === '.minio.sys'))
    throw new SepiolaError(
      'EEXIST',
      `${dir} contains MinIO's data (.minio.sys), whose format Sepiola cannot read. Nothing was changed. ${HOW_TO_MOVE}`,
    )
  const isEmptyFolder = (entry: Dirent): boolean => entry.isDirectory() && entriesIn(join(dir, entry.name)).length === 0
  const names = (some: readonly Dirent[]): string[] => some.map(({ name }) => name).sort()
  const { empty = [], other = [] } = Object.groupBy(entries, (entry) => (isEmptyFolder(entry) ? 'empty' : 'other'))
  if (other.length > 0 && !holdsCluster(dataDir))
    throw new SepiolaError(
      'EEXIST',
      `${dir} contains files (${listed(names(other))}), and Sepiola does not serve existing files as objects. Nothing was changed. ${HOW_TO_MOVE}`,
    )
  const invalid = names(empty).filter((name) => !isBucketName(name))
  const warnings = [
    ...(other.length > 0
      ? [`the files in ${dir} (${listed(names(other))}) are not served: upload them through S3 to make them objects`]
      : []),
    ...(invalid.length > 0 ? [`no bucket is created for ${listed(invalid)} in ${dir}: a bucket name has ${BUCKET_NAME_RULE}`] : []),
  ]
  return { dataDir, buckets: names(empty).filter(isBucketName), warnings }
}
