// An S3 bucket in memory that holds a repository. It checks no signatures, and records each DELETE of a file that does not exist.
import { hash } from 'node:crypto'
import { once } from 'node:events'
import { createServer, type Server } from 'node:http'
import type { HeaderValues, Transport } from '../../src/s3/client/mod.ts'
import { errorDocument } from '../support/wrong-answers.ts'

type Reply = [status: number, body?: string | Uint8Array, headers?: HeaderValues]

export const BUCKET = 'store'

export class MemoryBucket {
  files = new Map<string, Uint8Array>()
  blindDeletes: string[] = []
  /** How the bucket reveals that it keeps versions, if it does. */
  versioning: 'by its settings' | 'by delete markers' | undefined
  readonly #removed = new WeakMap<object, Set<string>>()

  transport(): Transport {
    return {
      close() {},
      exchange: async ({ method, target, headers, body }) => {
        const response = this.#respond(method, target, headers['range'], body as Uint8Array)
        async function* chunks(): AsyncGenerator<Uint8Array> {
          yield response.body
        }
        return { ...response, body: chunks(), discard() {} }
      },
    }
  }

  /** Listens on a free loopback port. */
  async listen(): Promise<Server> {
    const server = createServer(async (request, response) => {
      const content = Buffer.concat(await Array.fromAsync(request))
      const { status, headers, body } = this.#respond(request.method ?? '', request.url ?? '', request.headers.range, content)
      response.writeHead(status, headers).end(body)
    })
    await once(server.listen(0, '127.0.0.1'), 'listening')
    return server
  }

  #respond(method: string, target: string, range: string | undefined, content: Uint8Array) {
    const { pathname, searchParams } = new URL(target, 'http://127.0.0.1')
    const key = pathname.slice(BUCKET.length + 2)
    const [status, text = '', headers] = key ? this.#object(method, key, range, content) : this.#bucket(searchParams)
    const body = Buffer.from(text)
    return { status, body, headers: { 'x-amz-request-id': '1', 'content-length': String(body.length), ...headers } }
  }

  #bucket(query: URLSearchParams): Reply {
    if (query.has('versioning')) {
      if (this.versioning === 'by delete markers') return [403, errorDocument('AccessDenied')]
      return [200, `<VersioningConfiguration>${this.versioning ? '<Status>Enabled</Status>' : ''}</VersioningConfiguration>`]
    }
    const [prefix, after] = [query.get('prefix') ?? '', query.get('start-after') ?? query.get('marker') ?? '']
    const keys = [...this.files.keys()].filter((key) => key.startsWith(prefix) && key > after).sort()
    const entries = keys.map((key) => `<Contents><Key>${key}</Key><Size>${this.files.get(key)?.length}</Size></Contents>`)
    return [200, `<ListBucketResult><IsTruncated>false</IsTruncated>${entries.join('')}</ListBucketResult>`]
  }

  #object(method: string, key: string, range: string | undefined, content: Uint8Array): Reply {
    if (method === 'DELETE') {
      // A client repeats a DELETE whose answer was lost, and removes its lock file after a write that has failed.
      const removed = this.#removed.get(this.files) ?? new Set()
      if (!this.files.delete(key) && !removed.has(key) && !key.startsWith('locks/')) this.blindDeletes.push(key)
      this.#removed.set(this.files, removed.add(key))
      return [204, '', this.versioning === 'by delete markers' ? { 'x-amz-delete-marker': 'true' } : {}]
    }
    if (method === 'PUT') this.files.set(key, Uint8Array.from(content))
    const bytes = this.files.get(key)
    if (!bytes) return [404, errorDocument('NoSuchKey')]
    const etag = `"${hash('md5', bytes)}"`
    if (method === 'PUT' || !range) return [200, method === 'PUT' ? '' : bytes, { etag }]
    const [first = 0, last = 0] = range.slice('bytes='.length).split('-').map(Number)
    if (first >= bytes.length) return [416, errorDocument('InvalidRange')]
    const part = bytes.subarray(first, last + 1)
    return [206, part, { etag, 'content-range': `bytes ${first}-${first + part.length - 1}/${bytes.length}` }]
  }
}
