// Caches the signing keys that identity providers publish (OpenID Connect Core, 10.1.1).
//
// - Keys are fetched again after 10 minutes, and when a token names a key that is not known.
// - Unknown keys and failures cause at most one fetch in 5 seconds, so unsigned requests cannot flood a provider.
// - While a provider is unreachable, its keys stay valid for 24 hours.
import type { Clock } from '../../../env/mod.ts'
import { ServiceError } from '../../common/service-error.ts'

/** Fetches an identity provider's document. @param thumbprints identify certificates to trust in addition to the system's authorities. */
export type FetchJson = (url: string, thumbprints: readonly string[]) => Promise<unknown>
/** A JSON Web Key. Node's type for it has moved between versions of its declarations, so the package's types do not name it. */
export type SigningKey = { readonly kid?: unknown; readonly use?: unknown; readonly [member: string]: unknown }

export interface Issuer {
  readonly url: string
  /** The URL of the discovery document. Default: the standard path under `url`. */
  readonly configUrl?: string
  readonly thumbprints: readonly string[]
  readonly createdMs: number
}

const FRESH_MS = 600_000
const PAUSE_MS = 5000
const USABLE_MS = 86_400_000
/** A token without a key id is checked against every key. AWS has the same limit. */
const KEYS_MAX = 100
const PROVIDERS_MAX = 1000

interface Published {
  configuration: Readonly<Record<string, unknown>>
  keys: readonly SigningKey[]
}
interface Entry extends Published {
  fetchedAt: number
  pausedUntil: number
  /** Why the last fetch failed. */
  failure?: string | undefined
  fetching?: Promise<void> | undefined
}

async function fetchKeys(issuer: Issuer, fetchJson: FetchJson): Promise<Published> {
  const { url, thumbprints, configUrl = `${url}/.well-known/openid-configuration` } = issuer
  const configuration = ((await fetchJson(configUrl, thumbprints)) ?? {}) as Published['configuration']
  const address = configuration['jwks_uri']
  if (typeof address !== 'string' || !/^https?:\/\//.test(address))
    throw new Error("the identity provider's OpenID configuration has no valid jwks_uri (the URL of its signing keys)")
  if (url.startsWith('https:') && !address.startsWith('https:'))
    throw new Error(
      "the identity provider's jwks_uri must use HTTPS, because the provider's URL does; if the provider is behind a proxy, set its public URL in its own settings",
    )
  const keys = ((await fetchJson(address, thumbprints)) as { keys?: unknown } | null)?.keys
  if (!Array.isArray(keys) || keys.length > KEYS_MAX)
    throw new Error(`the identity provider's jwks_uri did not return a list of at most ${KEYS_MAX} keys; give the provider a signing key`)
  return { configuration, keys: keys.filter((key) => typeof key === 'object' && key !== null) }
}

export class ProviderKeys {
  readonly #clock: Clock
  readonly #entries = new Map<string, Entry>()

  constructor(clock: Clock) {
    this.#clock = clock
  }

  /** The provider's keys that pass a test. @throws ServiceError IDPCommunicationError. */
  async find(provider: Issuer, fetchJson: FetchJson, isWanted: (key: SigningKey) => boolean): Promise<SigningKey[]> {
    const entry = this.#entryOf(provider)
    const ageMs = (): number => this.#clock.monotonic() - entry.fetchedAt
    const wanted = (): SigningKey[] => (ageMs() < USABLE_MS ? entry.keys.filter(isWanted) : [])
    let keys = wanted()
    const isFresh = ageMs() < FRESH_MS
    if (keys.length > 0 && isFresh) return keys
    if (entry.fetching || this.#clock.monotonic() >= entry.pausedUntil) {
      entry.fetching ??= this.#refresh(entry, fetchKeys(provider, fetchJson), isFresh)
      await entry.fetching
      keys = wanted()
    }
    if (keys.length === 0 && entry.failure !== undefined)
      throw new ServiceError('IDPCommunicationError', `The signing keys of ${provider.url} could not be fetched: ${entry.failure}`)
    return keys
  }

  /** Returns the discovery document from which `find` has taken the keys. */
  configurationOf(provider: Issuer): Published['configuration'] {
    return this.#entryOf(provider).configuration
  }

  /** @param isEarly the keys are still fresh, but a token refers to an unknown key. */
  async #refresh(entry: Entry, fetched: Promise<Published>, isEarly: boolean): Promise<void> {
    try {
      Object.assign(entry, await fetched)
      entry.fetchedAt = this.#clock.monotonic()
      entry.failure = undefined
    } catch (error) {
      entry.failure = (error as Error).message
    }
    if (isEarly || entry.failure !== undefined) entry.pausedUntil = this.#clock.monotonic() + PAUSE_MS
    entry.fetching = undefined
  }

  /** A provider that is deleted and registered again starts without keys. */
  #entryOf({ url, thumbprints, createdMs }: Issuer): Entry {
    const id = [url, createdMs, ...thumbprints].join(' ')
    let entry = this.#entries.get(id)
    if (!entry) {
      if (this.#entries.size >= PROVIDERS_MAX) this.#entries.clear()
      entry = { configuration: {}, keys: [], fetchedAt: Number.NEGATIVE_INFINITY, pausedUntil: Number.NEGATIVE_INFINITY }
      this.#entries.set(id, entry)
    }
    return entry
  }
}
