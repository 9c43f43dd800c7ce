// OpenID Connect identity providers. An administrator registers a provider, and roles can then trust the identities that it authenticates.
import { pb } from '../../../proto/mod.ts'
import { SepiolaError, trimTrailing } from '../../base/mod.ts'
import type { Env } from '../../env/mod.ts'
import { PROVIDER_ARN } from '../access/principals.ts'
import { decodeRecord, encodeRecord } from '../bucket/layout.ts'
import { isCode } from '../common/errors.ts'
import type { Pools } from '../common/rados.ts'
import { ProviderKeys } from './provider-keys.ts'
import { type NameValue, namedOf } from './users.ts'

export interface Provider {
  /** The issuer URL, including its scheme. */
  readonly url: string
  /** The accepted audiences. An empty list accepts any audience. */
  readonly clientIds: readonly string[]
  /** The SHA-1 digests of certificates that are trusted in addition to the system's authorities. */
  readonly thumbprints: readonly string[]
  readonly createdMs: number
  readonly tags?: readonly NameValue[] | undefined
}

const URL_MAX = 255
const CLIENT_IDS_MAX = 100
const THUMBPRINTS_MAX = 5

/** Returns the name that policies use: the URL without its scheme. */
export const providerName = (url: string): string => trimTrailing(url.replace(/^https?:\/\//, ''), '/')
export const providerArn = ({ url }: Pick<Provider, 'url'>): string => `${PROVIDER_ARN}${providerName(url)}`
/** The name in a URL, with or without a scheme, or in an ARN with any account. */
export const providerNameIn = (text: string): string => providerName(text.replace(/^arn:[^:]*:iam::[^:]*:oidc-provider\//, ''))

export class Providers {
  readonly keys: ProviderKeys
  readonly #env: Pick<Env, 'clock'>
  readonly #pool: Pools['providers']

  constructor(env: Pick<Env, 'clock'>, pools: Pick<Pools, 'providers'>) {
    this.#env = env
    this.#pool = pools.providers
    this.keys = new ProviderKeys(env.clock)
  }

  /** @throws SepiolaError EINVAL, EEXIST. */
  async create(given: Pick<Provider, 'url'> & Partial<Provider>): Promise<Provider> {
    const url = trimTrailing(given.url, '/')
    if (url.length > URL_MAX || !/^https?:\/\/[^\s?#@]+$/.test(url) || !URL.canParse(url))
      throw new SepiolaError(
        'EINVAL',
        `invalid identity provider URL '${given.url}': expected an http:// or https:// URL of at most ${URL_MAX} characters, without credentials, a query or a fragment`,
      )
    const { clientIds = [], thumbprints = [], tags = [] } = given
    if (clientIds.length > CLIENT_IDS_MAX)
      throw new SepiolaError('EINVAL', `too many client IDs (${clientIds.length}): an identity provider can have at most ${CLIENT_IDS_MAX}`)
    if (thumbprints.length > THUMBPRINTS_MAX)
      throw new SepiolaError(
        'EINVAL',
        `too many thumbprints (${thumbprints.length}): an identity provider can have at most ${THUMBPRINTS_MAX}`,
      )
    const provider = { url, clientIds, thumbprints, tags, createdMs: this.#env.clock.now() }
    const record = encodeRecord(pb.RgwOidcProvider, {
      ...provider,
      clientIds: [...provider.clientIds],
      thumbprints: [...provider.thumbprints],
      tags: [...tags],
    })
    try {
      await this.#pool.operate(providerName(url), (op) => op.create({ exclusive: true }).writeFull(record))
    } catch (error) {
      if (isCode(error, 'EEXIST')) throw new SepiolaError('EEXIST', `identity provider '${providerName(url)}' already exists`)
      throw error
    }
    return provider
  }
  /** Finds a provider by its ARN, or by its URL with or without a scheme. */
  async find(name: string): Promise<Provider | undefined> {
    try {
      const record = await this.#pool.read(providerNameIn(name))
      const { url, clientIds, thumbprints, createdMs, tags } = decodeRecord(pb.RgwOidcProvider, record, 'a provider')
      return { url, clientIds, thumbprints, createdMs, tags: namedOf(tags) }
    } catch (error) {
      if (isCode(error, 'ENOENT', 'EINVAL', 'ENAMETOOLONG')) return undefined
      throw error
    }
  }
  /** @throws SepiolaError ENOENT. */
  async info(name: string): Promise<Provider> {
    const provider = await this.find(name)
    if (!provider) throw new SepiolaError('ENOENT', `identity provider '${name}' does not exist`)
    return provider
  }
  async list(): Promise<Provider[]> {
    const names: string[] = []
    for await (const { oid } of this.#pool.list()) names.push(oid)
    return (await Promise.all(names.sort().map((name) => this.find(name)))).filter((one) => one !== undefined)
  }
  /** @throws SepiolaError ENOENT. */
  async remove(name: string): Promise<void> {
    await this.#pool.remove(providerName((await this.info(name)).url))
  }
}

/** Formats an identity provider as radosgw-admin prints it. */
export const providerJson = (provider: Provider): object => ({
  Arn: providerArn(provider),
  CreateDate: new Date(provider.createdMs).toISOString(),
  Url: provider.url,
  ClientIDList: provider.clientIds,
  ThumbprintList: provider.thumbprints,
})
