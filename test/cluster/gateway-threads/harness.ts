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
import { apiCaller } from '../../support/dashboard.ts'
import { ROOT_KEY, type RunningServer, runServer } from '../../support/server.ts'

/** Only Linux shows which thread has a connection. */
export const canSeeThreads = process.platform === 'linux' && canTransferSockets() && availableParallelism() > 1
export const PATIENTLY = { timeout: 60_000 }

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
    const proc = `/proc/${this.server.pid}`
    const port = `:${Number(new URL(this.server.API).port).toString(16).toUpperCase().padStart(4, '0')}`
    const rows = readFileSync(`${proc}/net/tcp`, 'utf8')
      .split('\n')
      .map((line) => line.trim().split(/ +/))
    const inodes = rows.filter((row) => row[1]?.endsWith(port) && row[3] === '01').map((row) => ` ino:${Number(row[9]).toString(16)} `)
    const descriptors = readdirSync(`${proc}/fdinfo`).map((fd) => readIfOpen(`${proc}/fdinfo/${fd}`))
    return descriptors.map((info) => inodes.filter((inode) => info.includes(inode)).length).filter((count) => count > 0)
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
