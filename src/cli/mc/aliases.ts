// The servers that `mc` knows by name. They come from MC_HOST_NAME variables and from config.json, which has the format of MinIO's client.
import { existsSync, mkdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { SepiolaError } from '../../base/errors.ts'
import { replaceFile } from '../../datadir/files.ts'
import { Variables } from '../server/variables.ts'

export interface Alias {
  readonly url: string
  /** Requests are unsigned if this is empty. */
  readonly accessKey: string
  readonly secretKey: string
  readonly sessionToken?: string | undefined
}

const PRECONFIGURED = { local: { url: 'http://localhost:9000', accessKey: '', secretKey: '' } }

/** Returns a URL's scheme, host and port. @throws SepiolaError EINVAL if it has more than these. */
export function originOf(text: string, source: string): string {
  const url = URL.parse(text)
  if (url && /^https?:$/.test(url.protocol) && url.href === `${url.origin}/`) return url.origin
  // The text is not repeated, because it may contain a secret key.
  throw new SepiolaError('EINVAL', `invalid URL in ${source}: expected a scheme, a host and a port, such as http://minio:9000`)
}

/** Parses SCHEME://[ACCESS:SECRET[:TOKEN]@]HOST. The keys are taken literally, so they may contain '/', '@' and '%'. @throws SepiolaError EINVAL. */
export function parseHostVariable(name: string, text: string): Alias {
  const [start, end] = [text.indexOf('://') + 3, text.lastIndexOf('@')]
  if (end < start) return { url: originOf(text, name), accessKey: '', secretKey: '' }
  const [accessKey = '', secretKey, ...token] = text.slice(start, end).split(':')
  if (secretKey === undefined) throw new SepiolaError('EINVAL', `${name} has no secret key: expected http://ACCESS:SECRET@HOST:PORT`)
  return {
    url: originOf(text.slice(0, start) + text.slice(end + 1), name),
    accessKey,
    secretKey,
    sessionToken: token.join(':') || undefined,
  }
}

/** Bitnami's images define `local` from the variables of their server, and `minio` from those of their client. */
function bitnamiAlias(name: string, environment: NodeJS.ProcessEnv): Alias | undefined {
  const host = name === 'local' ? 'localhost' : name === 'minio' && environment['MINIO_SERVER_HOST']
  if (!host) return undefined
  const variables = new Variables(environment)
  const [start, port] = name === 'local' ? ['', 'API_PORT_NUMBER'] : ['SERVER_', 'SERVER_PORT_NUMBER']
  const url = `${variables.find(`${start}SCHEME`)?.value ?? 'http'}://${host}:${variables.find(port)?.value ?? 9000}`
  return {
    url: originOf(url, `the MINIO_${start} variables`),
    accessKey: variables.secret(`${start}ROOT_USER`, `${start}ACCESS_KEY`)?.value ?? '',
    secretKey: variables.secret(`${start}ROOT_PASSWORD`, `${start}SECRET_KEY`)?.value ?? '',
  }
}

export class Aliases {
  readonly #folder: string
  readonly #file: string
  readonly #environment: NodeJS.ProcessEnv

  constructor(folder: string, environment: NodeJS.ProcessEnv) {
    this.#folder = folder
    this.#file = join(folder, 'config.json')
    this.#environment = environment
  }

  stored(): Map<string, Alias> {
    if (!existsSync(this.#file)) return new Map(Object.entries(PRECONFIGURED))
    const text = readFileSync(this.#file, 'utf8')
    try {
      return new Map(Object.entries((JSON.parse(text) as { aliases: Record<string, Alias> }).aliases))
    } catch (cause) {
      throw new Error(`${this.#file} is not a configuration of mc: correct or remove it`, { cause })
    }
  }

  find(name: string): Alias | undefined {
    const variable = this.#environment[`MC_HOST_${name}`]
    if (variable) return parseHostVariable(`MC_HOST_${name}`, variable)
    const stored = this.stored().get(name)
    return stored && !isDeepStrictEqual(stored, PRECONFIGURED.local) ? stored : (bitnamiAlias(name, this.#environment) ?? stored)
  }

  /** Stores an alias, or removes it if `alias` is undefined. */
  save(name: string, alias: Alias | undefined): void {
    const aliases = { ...Object.fromEntries(this.stored()), [name]: alias && { ...alias, api: 's3v4', path: 'auto' } }
    mkdirSync(this.#folder, { recursive: true, mode: 0o700 })
    replaceFile(this.#file, `${JSON.stringify({ version: '10', aliases }, undefined, '\t')}\n`)
  }
}
