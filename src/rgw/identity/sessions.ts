// Temporary credentials. The session token itself says whose they are, what they may do and until when, signed with a key that all gateways share:
// nothing is stored, and nothing has to be removed when they end.
import { createHmac } from 'node:crypto'
import { pb } from '../../../proto/mod.ts'
import type { Env } from '../../env/mod.ts'
import { decodeRecord, encodeRecord } from '../bucket/layout.ts'
import { isCode, S3Error } from '../common/errors.ts'
import { EVEN_IF_FULL, type Pools } from '../common/rados.ts'
import { equalSignatures } from '../signatures/version-4.ts'

const KEY_OBJECT = 'session_key'

export interface Session {
  /** Whose are the things that it makes. */
  readonly uid: string
  /** Binds it to that very user (`uniqueIdOf`), and not to a later user of the same name. Web identities have none. */
  readonly userId?: string | undefined
  /** Set: a subuser opened it for itself. */
  readonly subuser?: string | undefined
  /** The key that the subuser opened it with. A subuser has no id, and a later subuser of the same name has other keys. */
  readonly subuserKey?: string | undefined
  /** The role that it acts in, and what the session is called. */
  readonly role?: string | undefined
  readonly name?: string | undefined
  /** Binds it to that very role. */
  readonly roleId?: string | undefined
  /** Of a web identity: the name of its provider, and the claims that policies may ask for. */
  readonly provider?: string | undefined
  readonly claims?: Readonly<Record<string, readonly string[]>> | undefined
  /** Policies that each must allow a thing, too. */
  readonly policies?: readonly string[] | undefined
  readonly expiresMs: number
}
export interface IssuedSession extends Session {
  readonly issuedMs: number
}
export interface Credentials {
  readonly accessKey: string
  readonly secretKey: string
  readonly token: string
}

export class Sessions {
  readonly #env: Pick<Env, 'random' | 'clock'>
  readonly #root: Pools['root']
  #key: Promise<Uint8Array> | undefined

  constructor(env: Pick<Env, 'random' | 'clock'>, pools: Pick<Pools, 'root'>) {
    this.#env = env
    this.#root = pools.root
  }

  async #readKey(): Promise<Uint8Array> {
    try {
      const record = encodeRecord(pb.RgwSecret, { key: this.#env.random.bytes(32) })
      await this.#root.operate(KEY_OBJECT, (op) => op.create({ exclusive: true }).writeFull(record), EVEN_IF_FULL)
    } catch (error) {
      if (!isCode(error, 'EEXIST')) throw error
    }
    return decodeRecord(pb.RgwSecret, await this.#root.read(KEY_OBJECT), 'the key of sessions').key
  }
  async #sign(what: 'token' | 'secret' | 'swift', text: string): Promise<string> {
    this.#key ??= this.#readKey()
    this.#key.catch(() => (this.#key = undefined))
    const signature = createHmac('sha256', await this.#key).update(`${what} ${text}`)
    // Without a dash at the front, which programs would take for a flag.
    return signature.digest('base64url').replace(/^-/, 'x')
  }

  /** Swift's tokens are signed with the same key. Neither kind passes for the other. */
  signForSwift(text: string): Promise<string> {
    return this.#sign('swift', text)
  }

  async issue(session: Session): Promise<Credentials> {
    const accessKey = `ASIA${Buffer.from(this.#env.random.bytes(8)).toString('hex').toUpperCase()}`
    const said = Buffer.from(JSON.stringify({ ...session, issuedMs: this.#env.clock.now(), accessKey })).toString('base64url')
    return { accessKey, secretKey: await this.#sign('secret', said), token: `${said}.${await this.#sign('token', said)}` }
  }

  /** @throws S3Error InvalidToken, ExpiredToken. */
  async open(token: string, accessKey: string): Promise<{ readonly session: IssuedSession; readonly secretKey: string }> {
    const [said = '', signature = ''] = token.split('.')
    if (!equalSignatures(await this.#sign('token', said), signature)) throw new S3Error('InvalidToken')
    const session = JSON.parse(Buffer.from(said, 'base64url').toString()) as IssuedSession & { readonly accessKey: string }
    if (session.accessKey !== accessKey) throw new S3Error('InvalidToken')
    // Tokens of earlier releases have no time of issue, and name their user and role only by name. Clients fetch new ones.
    if (session.issuedMs === undefined || this.#env.clock.now() > session.expiresMs) throw new S3Error('ExpiredToken')
    return { session, secretKey: await this.#sign('secret', said) }
  }
}
