// The calls of MinIO's admin API, whose bodies are JSON. Bodies that may contain secrets are encrypted with the caller's secret key.

import { randomBytes } from 'node:crypto'
import { decryptBody, encryptBody, PBKDF2_AES } from '../../../rgw/api/minio/encrypted-body.ts'
import type { Client, Method } from '../client.ts'
import { type McCommand, type McContext, type McDeclaration, type McFlags, mcCommand, words } from '../command.ts'

type Query = Record<string, string | undefined>

export class AdminApi {
  readonly #client: Client
  readonly #owner

  constructor(client: Client) {
    this.#client = client
    this.#owner = { secret: client.alias.secretKey, uid: client.alias.accessKey, signal: new AbortController().signal }
  }

  send(method: Method, name: string, query: Query, body: Uint8Array | string = ''): Promise<Buffer> {
    return this.#client.send(method, { bucket: 'minio', key: `admin/v3/${name}`, query, body })
  }
  async sendEncrypted(method: Method, name: string, query: Query, value: object): Promise<void> {
    const body = await encryptBody(Buffer.from(JSON.stringify(value)), this.#owner, PBKDF2_AES, { bytes: randomBytes })
    await this.send(method, name, query, body)
  }
  async read<T>(name: string, query: Query = {}): Promise<T> {
    return JSON.parse((await this.send('GET', name, query)).toString())
  }
  async readEncrypted<T>(name: string, query: Query = {}): Promise<T> {
    return JSON.parse(Buffer.from(await decryptBody(await this.send('GET', name, query), this.#owner)).toString())
  }
}

interface AdminDeclaration extends Omit<McDeclaration, 'run'> {
  run(api: AdminApi, args: readonly string[], context: McContext, flags: McFlags): Promise<void>
}

/** Declares a command whose first argument is an alias. `arguments` describes the others. */
export const adminCommand = ({ run, ...syntax }: AdminDeclaration): McCommand =>
  mcCommand({
    ...syntax,
    arguments: { ...words('ALIAS'), ...syntax.arguments },
    run: ([alias, ...args], flags, context) => run(new AdminApi(context.target(alias).client), args, context, flags),
  })
