// Calls of MinIO's admin API, with the cheap cipher suite.
import { randomBytes } from 'node:crypto'
import { decryptBody, encryptBody, PBKDF2_AES } from '../../../../src/rgw/api/minio/encrypted-body.ts'
import { credentials, type Fixture } from '../harness.ts'
import { headersOf } from '../wire.ts'

export interface Keys {
  readonly accessKey: string
  readonly secret: string
  readonly token?: string
}
export const ROOT: Keys = { accessKey: credentials.accessKeyId, secret: credentials.secretAccessKey }
export const keysOf = (name: string): Keys => ({ accessKey: name, secret: `${name}-secret` })

export const random = { bytes: (length: number) => randomBytes(length) }
export const ownerOf = (secret: string): { secret: string; uid: string; signal: AbortSignal } => ({
  secret,
  uid: 'test',
  signal: new AbortController().signal,
})

const ENCRYPTED = /add-user|service-account|policy\/(at|de)tach/

export class Admin {
  readonly #fixture: Fixture
  readonly #keys: Keys
  constructor(fixture: Fixture, keys = ROOT) {
    this.#fixture = fixture
    this.#keys = keys
  }

  /** @param line `METHOD operation?query`. @returns the error code or 'ok', and the decrypted document. */
  async send(line: string, document?: unknown): Promise<{ code: string; json: Record<string, unknown> }> {
    const [method = '', path] = line.split(' ')
    const url = `/minio/admin/v3/${path}`
    const owner = ownerOf(this.#keys.secret)
    const plain = Buffer.from(typeof document === 'string' ? document : (JSON.stringify(document) ?? ''))
    const body = document !== undefined && ENCRYPTED.test(url) ? await encryptBody(plain, owner, PBKDF2_AES, random) : plain
    const headers = headersOf(this.#fixture, method, url, {
      ...this.#keys,
      body,
      headers: { 'user-agent': 'madmin-go/3', 'x-amz-security-token': this.#keys.token ?? '' },
    })
    const reply = await this.#fixture.rgw.answer({ method, url, headers, body, signal: owner.signal })
    const opened = reply.body[32] === PBKDF2_AES ? await decryptBody(reply.body, owner) : reply.body
    const json = JSON.parse(Buffer.from(opened).toString() || '{}')
    return { code: reply.status < 300 ? 'ok' : json.Code, json }
  }
  async code(line: string, document?: unknown): Promise<string> {
    return (await this.send(line, document)).code
  }
  async must(line: string, document?: unknown): Promise<Record<string, unknown>> {
    const { code, json } = await this.send(line, document)
    if (code !== 'ok') throw new Error(`${line}: ${JSON.stringify(json)}`)
    return json
  }

  /** Creates a user with a policy of the same name. */
  async addUser(name: string, ...Statement: object[]): Promise<Admin> {
    await this.must(`PUT add-user?accessKey=${name}`, { secretKey: keysOf(name).secret })
    if (Statement.length > 0) {
      await this.must(`PUT add-canned-policy?name=${name}`, { Version: '2012-10-17', Statement })
      await this.must('POST idp/builtin/policy/attach', { policies: [name], user: name })
    }
    return new Admin(this.#fixture, keysOf(name))
  }
  async addKey(accessKey: string, more: object = {}): Promise<Admin> {
    await this.must('PUT add-service-account', { accessKey, secretKey: keysOf(accessKey).secret, ...more })
    return new Admin(this.#fixture, keysOf(accessKey))
  }
}
