// Serves the web application and the laboratory from dist/page.
import { readFile, stat } from 'node:fs/promises'
import { promisify } from 'node:util'
import { gzip } from 'node:zlib'
import { isMissingPath, reportedElsewhere, unless } from '../../../src/base/mod.ts'
import { type Call, HttpError } from './route.ts'

const here = import.meta.url
/** The dist/page directory, whether this code runs from the sources or from a bundle. */
const folder = new URL(here.endsWith('.ts') ? '../../../dist/page/' : '../page/', here)

const types: Readonly<Record<string, string>> = {
  html: 'text/html; charset=utf-8',
  js: 'text/javascript; charset=utf-8',
  css: 'text/css; charset=utf-8',
  txt: 'text/plain; charset=utf-8',
  svg: 'image/svg+xml',
}
/** The only dot allowed is before the extension, which prevents path traversal. */
const ASSET = /^(?:[\w-]+\/)?[\w-]+\.(html|js|css|txt|svg)$/

/** All readers of a file share one buffer, so slow readers use no extra memory. */
const contents = new Map<string, { readonly etag: string; readonly bytes: Promise<Buffer> }>()

function contentOf(file: URL, etag: string, isPacked: boolean): Promise<Buffer> {
  // On a case-insensitive file system, each spelling would otherwise be cached separately.
  const key = `${isPacked} ${file.href.toLowerCase()}`
  const known = contents.get(key)
  if (known?.etag === etag) return known.bytes
  const bytes = readFile(file).then((plain) => (isPacked ? promisify(gzip)(plain, { level: 3 }) : plain))
  contents.set(key, { etag, bytes })
  bytes.catch((error) => {
    reportedElsewhere(error)
    contents.delete(key)
  })
  return bytes
}

/** @throws HttpError 404. */
export async function sendAsset({ request, response }: Call, path: string): Promise<void> {
  const name = path || 'index.html'
  const type = types[ASSET.exec(name)?.[1] ?? '']
  const found = type && (await unless(stat(new URL(name, folder)), isMissingPath, 'ENAMETOOLONG'))
  if (!found) throw new HttpError(404, path ? `/${path} does not exist` : "the dashboard has not been built; run 'npm run build'")
  // Uses ctime, because npm gives all files of all versions the same mtime.
  const etag = `W/"${found.size}-${found.ctimeMs}"`
  const headers = { 'content-type': type, 'cache-control': 'no-cache', vary: 'accept-encoding', etag }
  if (request.headers['if-none-match'] === etag) return void response.writeHead(304, headers).end()
  const isPacked = /\bgzip\b/.test(request.headers['accept-encoding'] ?? '')
  const bytes = await contentOf(new URL(name, folder), etag, isPacked)
  response.writeHead(200, isPacked ? { ...headers, 'content-encoding': 'gzip' } : headers).end(bytes)
}
