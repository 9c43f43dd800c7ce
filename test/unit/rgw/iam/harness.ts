// Calls of IAM, STS and SNS with signatures, policy documents, and an identity provider on a loopback port.
import { generateKeyPairSync, sign } from 'node:crypto'
import { createServer, type RequestListener } from 'node:http'
import { createServer as createTlsServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import type { Fixture } from '../harness.ts'
import { askSigned, type Reply } from '../wire.ts'

export type Params = Readonly<Record<string, string>>
/** Empty: the fixture's admin. */
export interface Signer {
  readonly accessKey?: string
  readonly secret?: string
  readonly token?: string
  readonly anonymous?: boolean
}

export const ADMINISTRATOR = 'arn:aws:iam::aws:policy/AdministratorAccess'

export function send(
  fixture: Fixture,
  { token, ...by }: Signer,
  method: string,
  path: string,
  { headers, ...rest }: { headers?: Params; body?: string; service?: string } = {},
): Promise<Reply> {
  const common = { referer: 'http://page.example/', 'user-agent': 'tests', ...(token ? { 'x-amz-security-token': token } : {}) }
  return askSigned(fixture, method, path, { ...by, ...rest, headers: { ...common, ...headers } })
}
export const sendForm = (fixture: Fixture, by: Signer, body: string, path = '/'): Promise<Reply> =>
  send(fixture, by, 'POST', path, { service: 'iam', body, headers: { 'content-type': 'application/x-www-form-urlencoded' } })
export const call = (fixture: Fixture, Action: string, params: Params = {}, by: Signer = {}): Promise<Reply> =>
  sendForm(fixture, by, new URLSearchParams({ Action, ...params }).toString())

export const textsOf = ({ body }: Reply, name: string): string[] =>
  body
    .split(`<${name}>`)
    .slice(1)
    .map((rest) => rest.slice(0, rest.indexOf('<')))
export const textOf = (reply: Reply, name: string): string => textsOf(reply, name)[0] ?? ''
export const outcome = ({ code }: Reply): string => code ?? 'ok'

/** @throws Error unless the request succeeds. */
export async function must(sent: Promise<Reply>): Promise<Reply> {
  const reply = await sent
  if (reply.status >= 300) throw new Error(`${reply.status}: ${reply.body}`)
  return reply
}
export async function credentialsOf(sent: Promise<Reply>): Promise<Signer> {
  const reply = await must(sent)
  return { accessKey: textOf(reply, 'AccessKeyId'), secret: textOf(reply, 'SecretAccessKey'), token: textOf(reply, 'SessionToken') }
}

export const policy = (...Statement: object[]): string => JSON.stringify({ Version: '2012-10-17', Statement })
export const allow = (Action: string | string[], Resource: string | string[] = '*'): object => ({ Effect: 'Allow', Action, Resource })
export const trusting = (Principal: unknown, more: object = {}): object => ({ Effect: 'Allow', Principal, Action: 'sts:*', ...more })
/** A policy variable. */
export const variable = (key: string): string => `\${${key}}`
export const tagParams = (Key: string, Value: string): Params => ({ 'Tags.member.1.Key': Key, 'Tags.member.1.Value': Value })

/** Creates a standalone user. @param more Path and one tag, as in CreateUser. */
export async function createUser(fixture: Fixture, uid: string, more: Params = {}): Promise<Signer> {
  const [name, value = ''] = [more['Tags.member.1.Key'], more['Tags.member.1.Value']]
  await fixture.rgw.store.users.create({ uid, displayName: uid, keyless: true, path: more['Path'], tags: name ? [{ name, value }] : [] })
  return credentialsOf(call(fixture, 'CreateAccessKey', { UserName: uid }))
}
/** Creates a user in the account of `by`. */
export async function createMember(fixture: Fixture, UserName: string, by: Signer = {}, more: Params = {}): Promise<Signer> {
  await must(call(fixture, 'CreateUser', { UserName, ...more }, by))
  return credentialsOf(call(fixture, 'CreateAccessKey', { UserName }, by))
}
/** Creates an account. @returns its root user, whose name is `root`. */
export async function createAccount(fixture: Fixture, accountId: string): Promise<Signer> {
  const { accounts, users } = fixture.rgw.store
  await accounts.create({ id: accountId })
  const uid = `root-${accountId}`
  await users.create({ uid, displayName: 'root', accountId, accountRoot: true, accessKey: uid, secretKey: 'secret' })
  return { accessKey: uid, secret: 'secret' }
}
/** @returns its ARN. */
export async function createRole(
  fixture: Fixture,
  RoleName: string,
  trust: object,
  statements: object[] = [],
  more: Params = {},
): Promise<string> {
  const created = await must(call(fixture, 'CreateRole', { RoleName, AssumeRolePolicyDocument: policy(trust), ...more }))
  if (statements.length > 0)
    await must(call(fixture, 'PutRolePolicy', { RoleName, PolicyName: 'p', PolicyDocument: policy(...statements) }))
  return textOf(created, 'Arn')
}
/** Removes roles from the admin's account. The sessions of an accountless role act for the user who opens them. */
export async function makeAccountless(fixture: Fixture, ...names: string[]): Promise<void> {
  for (const name of names) await fixture.rgw.store.roles.update(name, (role) => ({ ...role, rootUid: undefined }))
}
export const assume = (fixture: Fixture, by: Signer, RoleArn: string, more: Params = {}): Promise<Reply> =>
  call(fixture, 'AssumeRole', { RoleArn, RoleSessionName: 'job', ...more }, by)
export const signIn = (fixture: Fixture, WebIdentityToken: string, RoleArn: string, more: Params = {}): Promise<Reply> =>
  call(fixture, 'AssumeRoleWithWebIdentity', { RoleArn, RoleSessionName: 'job', WebIdentityToken, ...more }, { anonymous: true })

const encode = (value: object): string => Buffer.from(JSON.stringify(value)).toString('base64url')

/** Publishes a signing key, and signs tokens with it. */
export class IdentityProvider {
  url = ''
  /** How many documents were fetched. */
  requests = 0
  isDown = false
  /** Answers the requests for the paths that it has, instead of the provider. */
  wrongAnswers: Readonly<Record<string, RequestListener>> = {}
  #generation = 0
  #pair = generateKeyPairSync('ec', { namedCurve: 'P-256' })
  readonly #server

  constructor(tls?: { cert: string; key: string }) {
    const answer: RequestListener = (request, response) => {
      this.requests++
      const wrong = this.wrongAnswers[request.url ?? '']
      if (wrong) return wrong(request, response)
      const keys = [null, { ...this.#pair.publicKey.export({ format: 'jwk' }), kid: `key-${this.#generation}` }]
      response
        .writeHead(this.isDown ? 503 : 200)
        .end(JSON.stringify(request.url === '/keys' ? { keys } : { issuer: this.url, jwks_uri: `${this.url}/keys` }))
    }
    this.#server = tls ? createTlsServer(tls, answer) : createServer(answer)
    this.url = tls ? 'https://' : 'http://'
  }
  async start(): Promise<this> {
    await new Promise<void>((resolve) => this.#server.listen(0, '127.0.0.1', resolve))
    this.url += `127.0.0.1:${(this.#server.address() as AddressInfo).port}`
    return this
  }
  async stop(): Promise<void> {
    this.#server.closeAllConnections()
    await new Promise((resolve) => this.#server.close(resolve))
  }

  get name(): string {
    return new URL(this.url).host
  }
  get arn(): string {
    return `arn:aws:iam:::oidc-provider/${this.name}`
  }
  rotateKey(): void {
    this.#generation++
    this.#pair = generateKeyPairSync('ec', { namedCurve: 'P-256' })
  }
  token(claims: object = {}, header: object = {}): string {
    const head = encode({ alg: 'ES256', kid: `key-${this.#generation}`, ...header })
    const signed = `${head}.${encode({ iss: this.url, sub: 'zoe', aud: 'app', exp: 4_000_000_000, ...claims })}`
    return `${signed}.${sign('sha256', Buffer.from(signed), { key: this.#pair.privateKey, dsaEncoding: 'ieee-p1363' }).toString('base64url')}`
  }
}
