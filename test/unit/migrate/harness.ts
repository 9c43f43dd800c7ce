// Two gateways over pools in memory, and migrations between them. One is this cluster, and the other is reached as a remote server.
import { hash } from 'node:crypto'
import { Options, silentLogger } from '../../../src/base/mod.ts'
import { createNodeEnv } from '../../../src/env/node/mod.ts'
import { type LeftBehind, type Migration, migrate, parseLocations, Report } from '../../../src/migrate/mod.ts'
import { allVersions } from '../../../src/rgw/bucket/list-versions.ts'
import { type Rgw, startRgw } from '../../../src/rgw/mod.ts'
import { type OpenResponse, S3Client, type SignedRequest, type Transport } from '../../../src/rgw/s3-client/mod.ts'
import { MemoryRados } from '../../support/memory-ioctx.ts'

const real = createNodeEnv()
/** Retries do not wait. */
const env = {
  ...real,
  timers: Object.assign(Object.create(real.timers), { after: (ms: number, act: () => void) => real.timers.after(Math.min(ms, 1), act) }),
}
export const SERVER = 'http://server'
const server = { url: SERVER, accessKey: 'KEY', secretKey: 'secret' }

export type Intercept = (request: SignedRequest, send: () => Promise<OpenResponse>) => Promise<OpenResponse>

export class Site {
  readonly rados = Object.assign(new MemoryRados(), { osdMap: { format: 3 }, waitForLatestOsdMap: async () => {} })
  rgw!: Rgw
  readonly client = new S3Client(env, server, { transport: this.transport((_request, send) => send()) })

  static async start(): Promise<Site> {
    const site = new Site()
    const initialUser = { uid: 'tester', displayName: 'Tester', accessKey: server.accessKey, secretKey: server.secretKey }
    const given = { host: '', port: 'none', log: silentLogger, options: new Options(), limits: { completeLingerMs: 1 } } as const
    site.rgw = await startRgw({ ...given, env: real, rados: site.rados, initialUser })
    return site
  }

  transport(intercept: Intercept): Transport {
    const send = async ({ method, target, headers, body }: SignedRequest): Promise<OpenResponse> => {
      const bytes = body instanceof Uint8Array ? body : Buffer.concat(await Array.fromAsync(body))
      const answer = await this.rgw.answer({ method, url: target, headers, body: bytes, signal: new AbortController().signal })
      return { ...answer, body: ReadableStream.from([answer.body]), discard() {} }
    }
    return { exchange: (request) => intercept(request, () => send(request)), close() {} }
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
  const transport = there.transport(given.intercept ?? ((_request, send) => send()))
  const defaults = { mode: 'copy', concurrency: 4, pageSize: 3, signal: new AbortController().signal } as const
  await migrate({ ...defaults, ...parseLocations(fromText, toText), env, rados: here.rados, server, transport, report, ...given })
  for (const name of await here.rgw.store.buckets.names()) here.rgw.store.buckets.forget(name)
  return { ...report.totals, left: left.sort(), notes }
}
