// The gateways on which one client's transfer meets another client's change, and the requests that both clients send.
import assert from 'node:assert/strict'
import { once } from 'node:events'
import { type ClientRequest, type IncomingMessage, request } from 'node:http'
import { buffer } from 'node:stream/consumers'
import { headersOf, type SignedRequestArgs } from '../../unit/rgw/wire.ts'
import type { ApiCaller } from '../dashboard.ts'

export type Given = NonNullable<SignedRequestArgs[2]>

/** A response whose body nobody has read yet. */
export interface Begun {
  readonly status: number
  readonly headers: Readonly<Record<string, unknown>>
  readonly body: AsyncIterable<Uint8Array>
}
export interface Whole extends Omit<Begun, 'body'> {
  readonly body: Buffer
}

export const whole = async ({ status, headers, body }: Begun): Promise<Whole> => ({ status, headers, body: await buffer(body) })
export const elementOf = ({ body }: Whole, name: string): string | undefined => body.toString().split(`<${name}>`)[1]?.split('<')[0]

async function responseTo(sent: ClientRequest): Promise<Begun> {
  const [response] = (await once(sent, 'response')) as [IncomingMessage]
  // The reader of the body receives the error.
  response.on('error', () => {})
  return { status: response.statusCode ?? 0, headers: response.headers, body: response }
}

/** An upload that the gateway has accepted, and of whose body half has been sent. */
export interface Stalled {
  finish(): Promise<Whole>
}

/** Each request has its own connection, so that a server spreads them over its threads. */
export class Client {
  readonly #endpoint: string
  readonly key: { readonly accessKeyId: string; readonly secretAccessKey: string }

  constructor(endpoint: string, key: Client['key']) {
    this.#endpoint = endpoint
    this.key = key
  }

  #request(line: string, given: Given): ClientRequest {
    const [method = '', path = ''] = line.split(' ')
    const signer = { accessKey: this.key.accessKeyId, secret: this.key.secretAccessKey, sha256: 'UNSIGNED-PAYLOAD' }
    const headers = headersOf({ rgw: { endpoint: this.#endpoint } }, method, path, { ...signer, ...given })
    return request(this.#endpoint, { method, path, headers, agent: false }).on('error', () => {})
  }

  /** @param line a method and a path. */
  begin(line: string, given: Given = {}): Promise<Begun> {
    return responseTo(this.#request(line, given).end(given.body))
  }
  async send(line: string, given?: Given): Promise<Whole> {
    return whole(await this.begin(line, given))
  }
  async must(line: string, given?: Given): Promise<Whole> {
    const answer = await this.send(line, given)
    assert(answer.status < 300, `${line}: ${answer.status} ${answer.body.subarray(0, 500)}`)
    return answer
  }

  /** The gateway sends 100 Continue when it first reads the body, and so after all that it decides beforehand. */
  async stall(line: string, given: Given): Promise<Stalled> {
    const body = Buffer.from(given.body ?? '')
    const sent = this.#request(line, { ...given, headers: { ...given.headers, expect: '100-continue' } })
    const answer = responseTo(sent).then(whole)
    const early = await Promise.race([once(sent, 'continue').then(() => undefined), answer])
    assert(!early, `${line}: ${early?.status} ${early?.body}`)
    await new Promise((resolve) => sent.write(body.subarray(0, body.length >> 1), resolve))
    return {
      finish() {
        sent.end(body.subarray(body.length >> 1))
        return answer
      },
    }
  }

  /** Uploads parts, and returns the request that completes their upload. */
  async uploadParts(path: string, parts: readonly Uint8Array[]): Promise<[line: string, given: Given]> {
    const upload = `${path}?uploadId=${elementOf(await this.must(`POST ${path}?uploads`), 'UploadId')}`
    let list = ''
    for (const [n, body] of parts.entries()) {
      const { headers } = await this.must(`PUT ${upload}&partNumber=${n + 1}`, { body })
      list += `<Part><PartNumber>${n + 1}</PartNumber><ETag>${headers['etag']}</ETag></Part>`
    }
    return [`POST ${upload}`, { body: `<CompleteMultipartUpload>${list}</CompleteMultipartUpload>` }]
  }

  setVersioning(bucket: string, status: 'Enabled' | 'Suspended'): Promise<Whole> {
    return this.must(`PUT /${bucket}?versioning`, { body: `<VersioningConfiguration><Status>${status}</Status></VersioningConfiguration>` })
  }

  /** Gives an administrator a Swift key. @returns the options of a Swift request. */
  async signInToSwift(): Promise<Given> {
    const uid = elementOf(await this.must('GET /'), 'ID')
    await this.must(`PUT /admin/user?subuser=${uid}:swift&uid=${uid}&access=full&key-type=swift&secret-key=secret`)
    const { headers } = await this.must('GET /auth', {
      anonymous: true,
      headers: { 'x-auth-user': `${uid}:swift`, 'x-auth-key': 'secret' },
    })
    return { anonymous: true, headers: { 'x-auth-token': String(headers['x-auth-token']) } }
  }
}

export interface Site {
  /** The client whose transfer is observed. */
  readonly first: Client
  /** The client that makes the changes, through another gateway if there is one. */
  readonly second: Client
  readonly swift: Given
  readonly stripeBytes: number
  readonly console?: ApiCaller
  applyLifecycle(bucket: string): Promise<unknown>
  /** Resolves when the collector has removed all that it may. */
  collectGarbage(): Promise<unknown>
}

let buckets = 0
export async function newBucket({ second }: Site): Promise<string> {
  const name = `race-${++buckets}`
  await second.must(`PUT /${name}`)
  return name
}
