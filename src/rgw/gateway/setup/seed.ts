// Uploads the files of a folder that a bucket lacks. An existing object is never replaced.
import { createReadStream } from 'node:fs'
import { readdir, realpath, stat } from 'node:fs/promises'
import { join } from 'node:path'
import { forEachLimit, isSystemEntry } from '../../../base/mod.ts'
import { contentTypeOf } from '../../../base/text/content-types.ts'
import { ignoring, type S3Client } from '../../remote/mod.ts'
import { fail } from './fields.ts'

const FILES_MAX = 100_000
const UPLOADS_AT_ONCE = 4

interface SeedFile {
  readonly key: string
  readonly path: string
  readonly size: number
}

/** Links are followed, because Kubernetes mounts each file of a volume as a link into a folder whose name begins with two dots. */
async function* filesIn(folder: string, prefix: string, parents: readonly string[]): AsyncGenerator<SeedFile> {
  const real = await realpath(folder)
  if (parents.includes(real)) fail(`${folder} is a link to one of its own parent folders`)
  for (const name of (await readdir(folder)).sort()) {
    if (isSystemEntry(name) || name.startsWith('..')) continue
    const path = join(folder, name)
    const found = await stat(path)
    if (found.isDirectory()) yield* filesIn(path, `${prefix}${name}/`, [...parents, real])
    else yield found.isFile() ? { key: prefix + name, path, size: found.size } : fail(`${path} is neither a file nor a folder`)
  }
}

async function uploadIfMissing(client: S3Client, bucket: string, { key, path, size }: SeedFile): Promise<void> {
  const query = { prefix: key, 'max-keys': '1' }
  const listing = await client.documentOnce(['ListBucketResult'], { method: 'GET', bucket, query })
  if (listing.one('Contents')?.one('Key')?.text === key) return
  const headers = { 'content-type': contentTypeOf(key), 'if-none-match': '*' }
  async function* open(): AsyncGenerator<Uint8Array> {
    yield* createReadStream(path)
  }
  await client.sendOnce({ method: 'PUT', bucket, key, headers, body: { length: size, open } }).catch(ignoring('PreconditionFailed'))
}

export async function seedBucket(client: S3Client, bucket: string, folder: string): Promise<void> {
  const files: SeedFile[] = []
  for await (const file of filesIn(folder, '', []))
    if (files.push(file) > FILES_MAX) fail(`${folder} has more than ${FILES_MAX} files; upload them with an S3 client instead`)
  await forEachLimit(files, UPLOADS_AT_ONCE, (file) => uploadIfMissing(client, bucket, file))
}
