// Uploads the files of a folder that a bucket lacks. An existing object is never replaced.
import { createReadStream, readdirSync, realpathSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { compareUtf8, forEachLimit, isSystemEntry } from '../../../base/mod.ts'
import { contentTypeOf } from '../../../base/text/content-types.ts'
import { ignoring, type S3Client, textIn } from '../../../s3/client/mod.ts'
import { Declared } from '../../storage/declared.ts'
import { fail } from './fields.ts'
import type { Run } from './run.ts'

const FILES_MAX = 100_000
const CONCURRENT_UPLOADS = 16
/** Fewer files do not delay the start noticeably. */
const ANNOUNCED_FILES = 500

interface SeedFile {
  readonly key: string
  readonly path: string
  readonly size: number
}

/** Links are followed, because Kubernetes mounts each file of a volume as a link into a folder whose name begins with two dots. */
function* filesIn(folder: string, prefix: string, parents: readonly string[]): Generator<SeedFile> {
  const real = realpathSync(folder)
  if (parents.includes(real)) fail(`${folder} is a link to one of its own parent folders`)
  for (const name of readdirSync(folder)) {
    if (isSystemEntry(name) || name === '.git' || name.startsWith('..')) continue
    const path = join(folder, name)
    const found = statSync(path)
    if (found.isDirectory()) yield* filesIn(path, `${prefix}${name}/`, [...parents, real])
    else yield found.isFile() ? { key: prefix + name, path, size: found.size } : fail(`${path} is neither a file nor a folder`)
  }
}

/** Each listing begins just before the next file's key, so the bucket's other objects cost little. */
async function* missingOf(client: S3Client, bucket: string, files: readonly SeedFile[]): AsyncGenerator<SeedFile> {
  let page = { keys: new Set<string>(), last: '', isLast: false }
  for (const file of files.toSorted((a, b) => compareUtf8(a.key, b.key))) {
    while (!page.isLast && compareUtf8(page.last, file.key) < 0) {
      const marker = [page.last, [...file.key].slice(0, -1).join('')].sort(compareUtf8)[1]
      const listing = await client.documentOnce(['ListBucketResult'], { method: 'GET', bucket, query: { marker } })
      const keys = listing.all('Contents').map((entry) => textIn(entry, 'Key'))
      page = {
        keys: new Set(keys),
        last: textIn(listing, 'NextMarker') || (keys.at(-1) ?? file.key),
        isLast: textIn(listing, 'IsTruncated') !== 'true',
      }
    }
    if (!page.keys.has(file.key)) yield file
  }
}

async function upload(client: S3Client, bucket: string, { key, path, size }: SeedFile, declared: Declared): Promise<void> {
  const headers = { 'content-type': contentTypeOf(key), 'if-none-match': '*' }
  async function* open(): AsyncGenerator<Uint8Array> {
    yield* createReadStream(path)
  }
  const stored = await client
    .sendOnce({ method: 'PUT', bucket, key, headers, body: { length: size, open } })
    .catch(ignoring('PreconditionFailed'))
  if (stored) await declared.addSeed(bucket, key, stored.headers['etag'] ?? '')
}

/** @param isAbsent whether this is a check, and the bucket does not exist yet. */
export async function seedBucket(run: Run, client: S3Client, bucket: string, folder: string, isAbsent: boolean): Promise<void> {
  const { log, pools } = run.store.context
  const files: SeedFile[] = []
  for (const file of filesIn(folder, '', []))
    if (files.push(file) > FILES_MAX) fail(`${folder} has more than ${FILES_MAX} files; upload them with an S3 client instead`)
  const missing = isAbsent ? files : await Array.fromAsync(missingOf(client, bucket, files))
  if (missing.length === 0) return
  await run.change(`upload ${missing.length} seed ${missing.length === 1 ? 'file' : 'files'}`, () => {
    if (missing.length >= ANNOUNCED_FILES) log.warn({ bucket }, `S3 requests wait until ${missing.length} seed files have been uploaded`)
    return forEachLimit(missing, CONCURRENT_UPLOADS, (file) => upload(client, bucket, file, new Declared(pools)))
  })
}
