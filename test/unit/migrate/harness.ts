// Two gateways over pools in memory, and migrations between them. One is this cluster, and the other is reached as a remote server.
import { hash } from 'node:crypto'
import { Options, silentLogger } from '../../../src/base/mod.ts'
import { createNodeEnv } from '../../../src/env/node/mod.ts'
import { type LeftBehind, type Migration, migrate, parseLocations, Report } from '../../../src/migrate/mod.ts'
import { type Rgw, startRgw } from '../../../src/rgw/mod.ts'
import { allVersions } from '../../../src/rgw/storage/buckets/versions/list.ts'
import { ignoring, type OpenResponse, S3Client, type SignedRequest, type Transport } from '../../../src/s3/client/mod.ts'
import { MemoryRados } from '../../support/memory-ioctx.ts'
import { MemoryPool } from '../../support/memory-state.ts'

const real = createNodeEnv()
/** Retries do not wait. */
const env = {
  ...real,
  timers: Object.assign(Object.create(real.timers), { after: (ms: number, act: () => void) => real.timers.after(Math.min(ms, 1), act) }),
}
export const SERVER = 'http://server'
const server = { url: SERVER, accessKey: 'KEY', secretKey: 'secret' }

const FRIEND = { accessKey: 'FRIEND', secretKey: 'friend-secret' }

export type Intercept = (request: SignedRequest, send: () => Promise<OpenResponse>) => Promise<OpenResponse>

export class Site {
  readonly rados = Object.assign(new MemoryRados(), { osdMap: { format: 3 }, waitForLatestOsdMap: async () => {} })
  rgw!: Rgw
  readonly client = new S3Client(env, server, { transport: this.transport() })

  /** @param like a site whose data the new one starts with. */
  static async start(like?: Site): Promise<Site> {
    const site = new Site()
    await like?.rgw.store.index.flush()
    for (const { id, name, objects, version } of like?.rados.pools.values() ?? []) {
      const pool = Object.assign(new MemoryPool(id, name), { version })
      for (const [key, object] of structuredClone(objects)) pool.objects.set(key, object)
      site.rados.pools.set(name, pool)
    }
    const initialUser = { uid: 'tester', displayName: 'Tester', accessKey: server.accessKey, secretKey: server.secretKey }
    const given = { host: '', port: 'none', log: silentLogger, options: new Options(), limits: { completeLingerMs: 1 } } as const
    site.rgw = await startRgw({ ...given, env: real, rados: site.rados, initialUser })
    return site
  }

  async #answer({ method, target, headers, body }: SignedRequest): Promise<OpenResponse> {
    const bytes = body instanceof Uint8Array ? body : Buffer.concat(await Array.fromAsync(body))
    const answer = await this.rgw.answer({ method, url: target, headers, body: bytes, signal: new AbortController().signal })
    return { ...answer, body: ReadableStream.from([answer.body]), discard() {} }
  }
  transport(intercept: Intercept = (_request, send) => send()): Transport {
    return { exchange: (request) => intercept(request, () => this.#answer(request)), close() {} }
  }

  /** @param line METHOD BUCKET[/KEY][?QUERY]. @returns the body of the response. */
  async s3(line: string, body = '', headers: Record<string, string> = {}): Promise<string> {
    const [, method, bucket, key, search] = /^(\w+) ([^/?]+)\/?([^?]*)\??(.*)$/.exec(line) ?? []
    const query = Object.fromEntries(new URLSearchParams(search))
    const request = { method: method as 'GET', bucket: bucket ?? '', key: key ?? '', query, body }
    return (await this.client.send({ ...request, headers: { 'content-md5': hash('md5', body, 'base64'), ...headers } })).body.toString()
  }
  setVersioning(bucket: string, status: string): Promise<string> {
    return this.s3(`PUT ${bucket}?versioning`, `<VersioningConfiguration><Status>${status}</Status></VersioningConfiguration>`)
  }

  /** Returns which of these GETs succeed without a signature, and with the key of the user 'friend'. */
  async openTo(bucket: string, paths: readonly string[]): Promise<string[]> {
    this.rgw.store.buckets.forget(bucket)
    const open: string[] = []
    for (const who of ['anybody', 'friend']) {
      const sign: Intercept = (request) => this.#answer(who === 'friend' ? request : { ...request, headers: { host: 'server' } })
      const client = new S3Client(env, { ...server, ...FRIEND }, { transport: this.transport(sign) })
      for (const key of paths)
        if (await client.send({ method: 'GET', bucket, key }).catch(ignoring('AccessDenied', 'NoSuchKey', 'NoSuchBucket')))
          open.push(`${who} ${key}`)
    }
    return open
  }

  async versions(name: string): Promise<{ key: string; id: string; etag: string; second: number }[]> {
    const { context, index, buckets } = this.rgw.store
    buckets.forget(name)
    const listed = await Array.fromAsync(allVersions(context, index, await buckets.get(name)))
    return listed.map(({ key, id, entry }) => ({ key, id, etag: entry.etag, second: Math.floor(entry.mtimeMs / 1000) }))
  }
}

export interface Sites {
  readonly here: Site
  readonly there: Site
}

/** Starts two sites, which both have the user 'friend'. */
export async function startSites(): Promise<Sites> {
  const sites = { here: await Site.start(), there: await Site.start() }
  for (const { rgw } of Object.values(sites)) await rgw.users.create({ uid: 'friend', displayName: 'Friend', ...FRIEND })
  return sites
}
export const stopSites = ({ here, there }: Sites) => Promise.all([here.rgw.stop(), there.rgw.stop()])

export const policyOf = (bucket: string, ...statements: object[]): string => {
  const defaults = { Effect: 'Allow', Principal: '*', Action: 's3:GetObject', Resource: `arn:aws:s3:::${bucket}/*` }
  return JSON.stringify({ Version: '2012-10-17', Statement: statements.map((one) => ({ ...defaults, ...one })) })
}
export const blockOf = (...names: string[]): string =>
  `<PublicAccessBlockConfiguration>${names.map((name) => `<${name}>true</${name}>`).join('')}</PublicAccessBlockConfiguration>`

/** Changes the text of a response. */
export async function edited(response: OpenResponse, edit: (text: string) => string): Promise<OpenResponse> {
  const body = Buffer.from(edit(Buffer.concat(await Array.fromAsync(response.body)).toString()))
  return { ...response, headers: { ...response.headers, 'content-length': String(body.length) }, body: ReadableStream.from([body]) }
}

/** Runs a migration of `here`. @returns its totals, and what it left behind as lines. */
export async function run(
  { here, there }: Sites,
  fromText: string,
  toText: string,
  given: Partial<Migration> & { intercept?: Intercept } = {},
) {
  const left: string[] = []
  const notes: string[] = []
  const report = new Report({
    leftBehind: ({ name, reason }: LeftBehind) => left.push(`${name}: ${reason}`),
    note: (text) => notes.push(text),
  })
  const transport = there.transport(given.intercept)
  const defaults = { mode: 'copy', concurrency: 4, pageSize: 3, signal: new AbortController().signal } as const
  await migrate({ ...defaults, ...parseLocations(fromText, toText), env, rados: here.rados, server, transport, report, ...given })
  for (const name of await here.rgw.store.buckets.names()) here.rgw.store.buckets.forget(name)
  return { ...report.totals, left: left.sort(), notes }
}
