// One signed S3 request over node:http, without an SDK's retries or its cost in CPU time.
import { request } from 'node:http'
import { Readable } from 'node:stream'
import { signedHeaders } from '../bench/s3-sign.ts'
import type { S3Keys } from './program.ts'

export interface Reply {
  /** 0 if the connection failed or the body was cut off. */
  readonly status: number
  readonly headers: Readonly<Record<string, unknown>>
  /** The bytes that arrived. */
  readonly body: Buffer
}

/** A body that is too large to hold in memory. */
export interface Pieces {
  readonly length: number
  readonly pieces: Iterable<Buffer>
}

export interface SendOptions {
  /** Further headers, which are signed. Their names are in lower case. */
  readonly headers?: Readonly<Record<string, string>>
  /** The longest silence of the server. Default: a minute, which is longer than a server may take to answer 503. */
  readonly silenceMs?: number
  /** Receives the body of a successful reply, which is then not kept. */
  readonly onData?: (chunk: Buffer) => void
}

/** @param path with its query in canonical form. */
export function sendS3(
  target: S3Keys,
  method: string,
  path: string,
  body: Buffer | string | Pieces = '',
  { silenceMs = 60_000, onData, headers: more }: SendOptions = {},
): Promise<Reply> {
  const content = typeof body === 'string' ? Buffer.from(body) : body
  const headers = { ...signedHeaders(target, method, path, new Date(), undefined, more), 'content-length': content.length }
  return new Promise((resolve) => {
    const chunks: Buffer[] = []
    const sent = request(target.endpoint + path, { method, headers, timeout: silenceMs }, (response) => {
      const status = response.statusCode ?? 0
      response.on('data', (status < 300 && onData) || ((chunk) => chunks.push(chunk))).on('error', () => {})
      response.on('close', () =>
        resolve({ status: response.complete ? status : 0, headers: response.headers, body: Buffer.concat(chunks) }),
      )
    })
    sent.on('timeout', () => sent.destroy())
    sent.on('error', () => resolve({ status: 0, headers: {}, body: Buffer.concat(chunks) }))
    if ('pieces' in content) Readable.from(content.pieces, { objectMode: false }).pipe(sent)
    else sent.end(content)
  })
}

/** Returns the text of each element with this name. */
export const elementsOf = (xml: Buffer, name: string): string[] =>
  xml
    .toString()
    .split(`<${name}>`)
    .slice(1)
    .map((rest) => rest.slice(0, rest.indexOf(`</${name}>`)))

/** Returns the body of CompleteMultipartUpload. */
export const completionOf = (etags: readonly unknown[]): string =>
  `<CompleteMultipartUpload>${etags.map((etag, n) => `<Part><PartNumber>${n + 1}</PartNumber><ETag>${etag}</ETag></Part>`).join('')}</CompleteMultipartUpload>`
