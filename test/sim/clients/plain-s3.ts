// A model of a versioned S3 server that assigns its own version IDs, as the target of replication.
import { createHash } from 'node:crypto'

export interface PlainVersion {
  readonly id: string
  /** Undefined for a delete marker. */
  readonly md5: string | undefined
  readonly etag: string
  readonly mtimeMs: number
  tag: string
}
export interface PlainAnswer {
  readonly status: number
  readonly headers?: Record<string, string>
  readonly body?: string
}

export const md5Of = (data: Uint8Array): string => createHash('md5').update(data).digest('hex')
export const s3Failure = (status: number, code: string): PlainAnswer => ({ status, body: `<Error><Code>${code}</Code></Error>` })
export const documentAnswer = (root: string, content: string): PlainAnswer => ({ status: 200, body: `<${root}>${content}</${root}>` })
const VERSIONING = documentAnswer('VersioningConfiguration', '<Status>Enabled</Status>')

export class PlainS3 {
  /** The versions of each key, oldest first. */
  readonly keys = new Map<string, PlainVersion[]>()
  readonly #uploads = new Map<string, { tag: string; md5?: string }>()
  readonly #now: () => number
  #ids = 0

  constructor(now: () => number) {
    this.#now = now
  }

  /** Objects have at most one part, and one tag named `t`. */
  answer(method: string, key: string, query: URLSearchParams, headers: Readonly<Record<string, string>>, body: Uint8Array): PlainAnswer {
    if (query.has('versioning')) return VERSIONING
    if (query.has('versions')) return this.#list(query.get('prefix') ?? '')
    const versions = this.keys.get(key) ?? []
    const add = (md5: string | undefined, tag: string, etag = `"${md5}"`): PlainAnswer => {
      const id = `v${++this.#ids}`
      this.keys.set(key, [...versions, { id, md5, etag, tag, mtimeMs: this.#now() }])
      return { status: 200, headers: { 'x-amz-version-id': id, etag } }
    }
    const tag = headers['x-amz-tagging']?.slice('t='.length) ?? ''
    if (query.has('uploads')) {
      this.#uploads.set(`u${++this.#ids}`, { tag })
      return documentAnswer('InitiateMultipartUploadResult', `<UploadId>u${this.#ids}</UploadId>`)
    }
    const upload = this.#uploads.get(query.get('uploadId') ?? '')
    if (upload && method === 'POST') {
      const etag = `"${md5Of(Buffer.from(upload.md5 ?? '', 'hex'))}-1"`
      return { ...documentAnswer('CompleteMultipartUploadResult', `<ETag>${etag}</ETag>`), ...add(upload.md5, upload.tag, etag) }
    }
    if (upload && method === 'PUT') upload.md5 = md5Of(body)
    if (upload) return { status: 200, headers: { etag: `"${upload.md5}"` } }
    if (query.has('versionId')) return this.#onVersion(method, key, query.get('versionId'), body)
    if (method === 'PUT' || method === 'DELETE') return add(method === 'PUT' ? md5Of(body) : undefined, tag)
    const current = versions.at(-1)
    if (!current?.md5) return s3Failure(404, 'NoSuchKey')
    return { status: 200, headers: { 'x-amz-version-id': current.id, etag: current.etag, 'content-type': 'binary/octet-stream' } }
  }

  #onVersion(method: string, key: string, id: string | null, body: Uint8Array): PlainAnswer {
    const versions = this.keys.get(key) ?? []
    const version = versions.find((one) => one.id === id)
    if (method === 'DELETE') {
      this.keys.set(
        key,
        versions.filter((one) => one !== version),
      )
      return { status: 204 }
    }
    if (!version) return s3Failure(404, 'NoSuchVersion')
    if (version.md5 === undefined) return s3Failure(405, 'MethodNotAllowed')
    if (method === 'HEAD') return { status: 200, headers: { 'x-amz-version-id': version.id, etag: version.etag } }
    version.tag = /<Value>(\w*)</.exec(Buffer.from(body).toString())?.[1] ?? ''
    return { status: 200 }
  }

  /** No key is the prefix of another. */
  #list(key: string): PlainAnswer {
    const entries = (this.keys.get(key) ?? []).toReversed().map(({ id, md5, mtimeMs }, n) => {
      const name = md5 ? 'Version' : 'DeleteMarker'
      const date = `<LastModified>${new Date(mtimeMs).toISOString()}</LastModified>`
      return `<${name}><Key>${key}</Key><VersionId>${id}</VersionId><IsLatest>${n === 0}</IsLatest>${date}<Size>1</Size></${name}>`
    })
    return documentAnswer('ListVersionsResult', `<IsTruncated>false</IsTruncated>${entries.join('')}`)
  }
}
