// A client for Vault's transit engine, which generates and decrypts object keys. The named key never leaves Vault. Nothing is cached, so
// revoking access in Vault takes effect immediately.
import { readFile } from 'node:fs/promises'
import { type Options, textOf, trimTrailing } from '../../../base/mod.ts'
import { S3Error } from '../../common/errors.ts'
import type { KeyService, SealedKey } from '../../common/key-service.ts'
import { requestJson } from './json.ts'

const KEY_BYTES = 32
/** The default context. Vault requires a context for derived keys, and ignores it for other keys. */
const NO_CONTEXT = Buffer.from('{}').toString('base64')

interface Reply {
  readonly data?: { readonly plaintext?: string; readonly ciphertext?: string }
  readonly errors?: readonly string[]
}

const unavailable = (cause: unknown): S3Error =>
  new S3Error(
    'ServiceUnavailable',
    "The encryption key could not be retrieved from Vault. See the gateway's log for the cause.",
    {},
    { cause },
  )

export class Vault implements KeyService {
  readonly #options: Options

  constructor(options: Options) {
    this.#options = options
  }

  get isNamed(): boolean {
    return this.#options.get('rgw_crypt_vault_addr') !== ''
  }

  async create(name: string, context: string): Promise<SealedKey> {
    const { key, ciphertext } = await this.#ask('datakey/plaintext', name, context, { bits: KEY_BYTES * 8 })
    if (!ciphertext) throw unavailable(new Error('cannot create a data key: the response from Vault contains no ciphertext'))
    return { key, sealed: Buffer.from(ciphertext), master: name, vault: true }
  }

  async open({ sealed, master }: Omit<SealedKey, 'key'>, context: string): Promise<Uint8Array> {
    return (await this.#ask('decrypt', master, context, { ciphertext: Buffer.from(sealed).toString() })).key
  }

  async #ask(verb: string, name: string, context: string, fields: object): Promise<{ key: Uint8Array; ciphertext: string | undefined }> {
    const missing = (): S3Error => new S3Error('KMS.NotFoundException', `The key '${name}' does not exist in Vault.`)
    // A client chooses the name, and it becomes part of a path.
    if (!/^\w([\w.-]{0,254}\w)?$/.test(name)) throw missing()
    const { status, json } = await this.#post(`${verb}/${name}`, { ...fields, context: context || NO_CONTEXT }).catch((error: Error) => {
      throw unavailable(error.cause ?? error)
    })
    const { data, errors = [] } = (json ?? {}) as Reply
    if (status === 400 && /key not found/.test(String(errors))) throw missing()
    if (status === 403)
      throw new S3Error(
        'AccessDenied',
        `Vault denied the gateway access to the key '${name}'. Check the gateway's Vault token and its policy.`,
      )
    const key = Buffer.from(data?.plaintext ?? '', 'base64')
    if (key.byteLength !== KEY_BYTES) throw unavailable(new Error(`Vault returned status ${status}: ${errors}`))
    return { key, ciphertext: data?.ciphertext }
  }

  async #post(path: string, body: object): ReturnType<typeof requestJson> {
    if (!this.isNamed) throw new Error('the object was encrypted with a key from Vault, but rgw_crypt_vault_addr is not set')
    const option = (name: 'addr' | 'prefix' | 'token_file' | 'namespace'): string => this.#options.get(`rgw_crypt_vault_${name}`)
    const headers: Record<string, string> = {}
    if (option('token_file')) headers['x-vault-token'] = textOf(await readFile(option('token_file'))).trim()
    if (option('namespace')) headers['x-vault-namespace'] = option('namespace')
    const url = [option('addr'), option('prefix'), path].map((part) => trimTrailing(part, '/').replace(/^\/+/, '')).join('/')
    return requestJson(url, { method: 'POST', headers, body: JSON.stringify(body) })
  }
}
