// Serves the files of the page, as scripts/build-page.ts made them, and those of the program to the laboratory.
import { readFile, stat } from 'node:fs/promises'
import { promisify } from 'node:util'
import { gzip } from 'node:zlib'
import { PROGRAM_FOLDER } from '../../contract/lab-worker.ts'
import { type Call, HttpError } from './route.ts'

const here = import.meta.url
/** From the sources, or from a chunk of dist/. */
const dist = new URL(here.endsWith('.ts') ? '../../../dist/' : '../', here)

const types: Readonly<Record<string, string>> = {
  html: 'text/html; charset=utf-8',
  js: 'text/javascript; charset=utf-8',
  css: 'text/css; charset=utf-8',
  txt: 'text/plain; charset=utf-8',
  svg: 'image/svg+xml',
}
/** No name has a dot but before its type, so none leads out of the folder. */
const ASSET = /^(?:[\w-]+\/)?[\w-]+\.(html|js|css|txt|svg)$/

/** All readers of a file share its bytes, so slow readers add no memory. */
const contents = new Map<string, { readonly etag: string; readonly bytes: Promise<Buffer> }>()

function contentOf(file: URL, etag: string, isPacked: boolean): Promise<Buffer> {
  // Where file names ignore case, each spelling would get a copy.
  const key = `${isPacked} ${file.href.toLowerCase()}`
  const known = contents.get(key)
  if (known?.etag === etag) return known.bytes
  const bytes = readFile(file).then((plain) => (isPacked ? promisify(gzip)(plain, { level: 3 }) : plain))
  contents.set(key, { etag, bytes })
  bytes.catch(() => contents.delete(key))
  return bytes
}

/** @throws HttpError 404. */
export async function sendAsset({ request, response }: Call, path: string): Promise<void> {
  const isOfProgram = path.startsWith(PROGRAM_FOLDER) && path.endsWith('.js')
  const folder = isOfProgram ? dist : new URL('page/', dist)
  const name = isOfProgram ? path.slice(PROGRAM_FOLDER.length) : path || 'index.html'
  const type = types[ASSET.exec(name)?.[1] ?? '']
  const found = type && (await stat(new URL(name, folder)).catch(() => undefined))
  if (!found) throw new HttpError(404, path ? `there is no /${path}` : "the page has not been built: 'npm run build' does that")
  // npm gives all files of all versions one mtime.
  const etag = `W/"${found.size}-${found.ctimeMs}"`
  const headers = { 'content-type': type, 'cache-control': 'no-cache', vary: 'accept-encoding', etag }
  if (request.headers['if-none-match'] === etag) return void response.writeHead(304, headers).end()
  const isPacked = /\bgzip\b/.test(request.headers['accept-encoding'] ?? '')
  const bytes = await contentOf(new URL(name, folder), etag, isPacked)
  response.writeHead(200, isPacked ? { ...headers, 'content-encoding': 'gzip' } : headers).end(bytes)
}
