// A server with several gateway threads, and kept-alive connections that are known to be spread over them.
import { once } from 'node:events'
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import http, { type IncomingMessage } from 'node:http'
import https from 'node:https'
import { availableParallelism, tmpdir } from 'node:os'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { expect } from 'vitest'
import { canTransferSockets } from '../../../src/env/node/socket-transfer.ts'
import { sha256, signedHeaders } from '../../bench/s3-sign.ts'
import { makeCertificates } from '../../support/certificates.ts'
import { apiCaller } from '../../support/dashboard.ts'
import { writeDeep } from '../../support/directory-fixtures.ts'
import { ROOT_KEY, type RunningServer, runServer } from '../../support/server.ts'

/** Only Linux shows which thread has a connection. */
export const canSeeThreads = process.platform === 'linux' && canTransferSockets() && availableParallelism() > 1
export const PATIENTLY = { timeout: 60_000 }
/** States in /proc/net/tcp. */
const [ESTABLISHED, LISTENING] = ['01', '0A']

export interface Sent {
  readonly body?: string
  readonly headers?: Record<string, string>
  readonly key?: typeof ROOT_KEY | 'anonymous'
}

export class Connection {
  readonly agent: http.Agent
  readonly #endpoint: string

  constructor(endpoint: string, ca?: string) {
    this.#endpoint = endpoint
    this.agent = new (ca ? https : http).Agent({ keepAlive: true, maxSockets: 1, ca })
  }

  /** @param line a method and a path. */
  async open(line: string, { body = '', headers, key = ROOT_KEY }: Sent = {}): Promise<IncomingMessage> {
    const [method = '', target = ''] = line.split(' ')
    const url = new URL(target, this.#endpoint)
    url.searchParams.sort()
    const path = url.pathname + url.search.replaceAll('*', '%2A')
    const signed =
      key !== 'anonymous' && signedHeaders({ ...key, endpoint: url.origin, region: 'us-east-1' }, method, path, new Date(), sha256(body))
    const request = (url.protocol === 'https:' ? https : http).request(url, {
      method,
      path,
      agent: this.agent,
      headers: { ...signed, ...headers },
    })
    return (await once(request.end(body), 'response'))[0]
  }
  /** @returns the status and the body. */
  async send(line: string, sent?: Sent): Promise<string> {
    const response = await this.open(line, sent)
    return `${response.statusCode} ${await text(response)}`
  }
  /** @returns the body. */
  async ok(line: string, sent?: Sent): Promise<string> {
    const answer = await this.send(line, sent)
    expect(answer, line).toMatch(/^20/)
    return answer.slice(4)
  }
}

function readIfOpen(path: string): string {
  try {
    return readFileSync(path, 'utf8')
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error
    return ''
  }
}

export class ThreadedServer implements AsyncDisposable {
  readonly folder = mkdtempSync(join(tmpdir(), 'sepiola-threads-'))
  readonly dir = join(this.folder, 'data')
  server!: RunningServer
  connections: Connection[] = []

  async start(variables: Record<string, string>, ca?: string): Promise<void> {
    this.server = await runServer(this.dir, { SEPIOLA_CONSOLE_FAULTS: 'on', ...variables })
    this.connections = Array.from({ length: 12 }, () => new Connection(this.server.API, ca))
  }
  at(n: number): Connection {
    return this.connections[n % this.connections.length] as Connection
  }
  onAll<T>(act: (connection: Connection, n: number) => Promise<T>): Promise<T[]> {
    return Promise.all(this.connections.map(act))
  }

  /** Like `loops`, after a request on every connection. */
  readonly spread = async (): Promise<number[]> => {
    await this.onAll((one) => one.ok('GET /'))
    return this.loops()
  }
  /** Returns the number of connections in each event loop that has some. */
  loops(): number[] {
    return this.#loops()
      .map(({ count }) => count)
      .filter((count) => count > 0)
  }
  /** Returns the number of connections in the event loop that listens. */
  onFirstThread(): number | undefined {
    return this.#loops().find(({ listens }) => listens)?.count
  }
  #loops(): { count: number; listens: boolean }[] {
    const proc = `/proc/${this.server.pid}`
    const port = `:${Number(new URL(this.server.API).port).toString(16).toUpperCase().padStart(4, '0')}`
    const rows = readFileSync(`${proc}/net/tcp`, 'utf8')
      .split('\n')
      .map((line) => line.trim().split(/ +/))
    const countIn = (info: string, state: string): number =>
      rows.filter((row) => row[1]?.endsWith(port) && row[3] === state && info.includes(` ino:${Number(row[9]).toString(16)} `)).length
    const descriptors = readdirSync(`${proc}/fdinfo`).map((fd) => readIfOpen(`${proc}/fdinfo/${fd}`))
    return descriptors.map((info) => ({ count: countIn(info, ESTABLISHED), listens: countIn(info, LISTENING) > 0 }))
  }

  /** Keeps every connection busy for a moment, which needs the bucket `photos`. @returns the number of threads that have connections. */
  readonly underLoad = async (): Promise<number> => {
    // Parsing this costs the gateway far more than sending it costs the client.
    const body = `<Tagging><TagSet>${'<Tag><Key>k</Key><Value>v</Value></Tag>'.repeat(1000)}</TagSet></Tagging>`
    await Promise.all(Array.from({ length: 120 }, (_, n) => this.at(n).send('PUT /photos?tagging', { body })))
    return (await this.spread()).length
  }

  /** @returns the certificate of its authority. */
  installCertificate(name: string): string {
    const { cert, key, ca } = makeCertificates(name, ['127.0.0.1', '::1'])
    writeDeep(join(this.folder, '.minio/certs/public.crt'), cert)
    writeDeep(join(this.folder, '.minio/certs/private.key'), key)
    return ca
  }

  /** Returns the variable that ends the server's second thread while the file `trigger` exists. */
  killer(): { trigger: string; NODE_OPTIONS: string } {
    const trigger = join(this.folder, 'kill')
    const code = `if (require('node:worker_threads').workerData?.membership?.index === 1)
      setInterval(() => require('node:fs').existsSync(${JSON.stringify(trigger)}) && process.exit(7), 20)`
    return { trigger, NODE_OPTIONS: this.preload(code) }
  }
  /** Returns Node's options that run this code first on each thread. */
  preload(code: string): string {
    const script = join(this.folder, 'preload.cjs')
    writeDeep(script, code)
    return `--require ${script}`
  }

  /** Runs `sepiola cluster`. */
  async cluster(line: string): Promise<void> {
    const api = await apiCaller({ url: this.server.WebUI, accessKey: ROOT_KEY.accessKeyId, secretKey: ROOT_KEY.secretAccessKey })
    const answer = await api('commands/run', { method: 'POST', body: JSON.stringify({ words: ['cluster', ...line.split(' ')] }) })
    expect(await answer.text()).toContain('"code":0')
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const { agent } of this.connections) agent.destroy()
    await this.server?.stop()
    rmSync(this.folder, { recursive: true, force: true })
  }
}
