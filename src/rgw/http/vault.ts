// Asks Vault's transit engine for the keys of objects. The named key never leaves Vault, and nothing is remembered here: what Vault stops opening is closed at once.
import { readFile } from 'node:fs/promises'
import { type Options, textOf, trimTrailing } from '../../base/mod.ts'
import { S3Error } from '../common/errors.ts'
import { requestJson } from '../http/json.ts'
import type { KeyService, SealedKey } from '../kms/master-keys.ts'

const KEY_BYTES = 32
/** Vault derives keys from a context only where a key is made so, and then wants one always. */
const NO_CONTEXT = Buffer.from('{}').toString('base64')

interface Reply {
  readonly data?: { readonly plaintext?: string; readonly ciphertext?: string }
  readonly errors?: readonly string[]
}

const unavailable = (cause: unknown): S3Error =>
  new S3Error('ServiceUnavailable', "Vault does not give the object's key; the gateway's log says why.", {}, { cause })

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
    if (!ciphertext) throw unavailable(new Error('Vault has answered without a ciphertext'))
    return { key, sealed: Buffer.from(ciphertext), master: name, vault: true }
  }

  async open({ sealed, master }: Omit<SealedKey, 'key'>, context: string): Promise<Uint8Array> {
    return (await this.#ask('decrypt', master, context, { ciphertext: Buffer.from(sealed).toString() })).key
  }

  async #ask(verb: string, name: string, context: string, fields: object): Promise<{ key: Uint8Array; ciphertext: string | undefined }> {
    const missing = (): S3Error => new S3Error('KMS.NotFoundException', `Vault has no key '${name}'.`)
    // A client chooses the name, and it becomes part of a path.
    if (!/^\w([\w.-]{0,254}\w)?$/.test(name)) throw missing()
    const { status, json } = await this.#post(`${verb}/${name}`, { ...fields, context: context || NO_CONTEXT }).catch((error: Error) => {
      throw unavailable(error.cause ?? error)
    })
    const { data, errors = [] } = (json ?? {}) as Reply
    if (status === 400 && /key not found/.test(String(errors))) throw missing()
    if (status === 403) throw new S3Error('AccessDenied', `Vault does not let the gateway use the key '${name}'.`)
    const key = Buffer.from(data?.plaintext ?? '', 'base64')
    if (key.byteLength !== KEY_BYTES) throw unavailable(new Error(`Vault answers ${status}: ${errors}`))
    return { key, ciphertext: data?.ciphertext }
  }

  async #post(path: string, body: object): ReturnType<typeof requestJson> {
    if (!this.isNamed) throw new Error('the object was sealed by Vault, and rgw_crypt_vault_addr names none')
    const option = (name: 'addr' | 'prefix' | 'token_file' | 'namespace'): string => this.#options.get(`rgw_crypt_vault_${name}`)
    const headers: Record<string, string> = {}
    if (option('token_file')) headers['x-vault-token'] = textOf(await readFile(option('token_file'))).trim()
    if (option('namespace')) headers['x-vault-namespace'] = option('namespace')
    const url = [option('addr'), option('prefix'), path].map((part) => trimTrailing(part, '/').replace(/^\/+/, '')).join('/')
    return requestJson(url, { method: 'POST', headers, body: JSON.stringify(body) })
  }
}
