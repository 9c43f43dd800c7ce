// A gateway over pools in memory, with the only server that it may call: a loopback mock for webhooks and identity providers.
import assert from 'node:assert/strict'
import { hash } from 'node:crypto'
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { createNodeEnv } from '../../../src/env/node/mod.ts'
import { startRgw } from '../../../src/rgw/mod.ts'
import { MemoryRados } from '../../support/memory-ioctx.ts'
import { checkText } from '../engine/defects.ts'
import { type ExchangeResult, exchange } from '../engine/exchange.ts'
import { LOOPBACK } from '../engine/isolation.ts'
import type { Harness } from '../engine/target.ts'
import { ADMIN, bytesOf, encodePairs, type Keys, type Pairs, REGION, type Request, request, Signer, withHeaders } from './request.ts'

export interface Answer {
  /** 0 without an answer. */
  readonly status: number
  readonly ok: boolean
  /** Head and body. */
  readonly text: string
}

/** A user without special rights. */
export const GUEST: Keys = { accessKey: 'FUZZGUEST', secretKey: 'guest' }
const BYSTANDER: Keys = { accessKey: 'FUZZBYSTANDER', secretKey: 'bystander' }
export const CONTENT = 'a,b\n1,2\n'
export const ETAG = `"${hash('md5', CONTENT)}"`

/** @throws Error for a status of 500, or an answer that reports a programming error. */
export function answerOf({ bytes }: ExchangeResult): Answer {
  const text = bytes.toString('latin1')
  const statuses = [...text.matchAll(/HTTP\/1\.1 (\d{3}) /g)].map(([, status]) => Number(status))
  if (statuses.includes(500) || text.includes('InternalError')) throw new Error(`the answer is an internal error: ${text.slice(-600)}`)
  checkText('the answer', text)
  const status = statuses.find((code) => code !== 100) ?? 0
  return { status, ok: status >= 200 && status < 400, text }
}

/** For a request whose framing is valid. @throws Error as `answerOf`, and if the server does not answer. */
export async function sendRequest(port: number, given: Request): Promise<Answer> {
  const received = await exchange(port, [bytesOf(given)], false)
  if (received.bytes.length === 0 && !received.wasReset) throw new Error('the connection was closed without an answer')
  return answerOf(received)
}

export const elementOf = ({ text }: Answer, name: string): string => text.split(`<${name}>`)[1]?.split('<')[0] ?? ''

export const serviceRequest = (params: Pairs): Request =>
  request('POST /', { 'content-type': 'application/x-www-form-urlencoded' }, encodePairs(params))

export async function startGateway({ log }: Harness) {
  /** What the mock answers, by path. */
  const documents = new Map<string, string>()
  const mock = createServer((incoming, response) =>
    incoming.resume().on('end', () => response.end(documents.get(incoming.url ?? '') ?? '{}')),
  )
  await once(mock.listen(0, LOOPBACK), 'listening')
  const mockPort = (mock.address() as AddressInfo).port
  const user = (uid: string, keys: Keys) => ({ uid, displayName: uid, ...keys })
  const rgw = await startRgw({
    env: createNodeEnv(),
    rados: new MemoryRados(),
    host: LOOPBACK,
    port: 0,
    region: REGION,
    log,
    limits: { completeLingerMs: 1 },
    initialUser: user('admin', ADMIN),
    users: [user('guest', GUEST), user('bystander', BYSTANDER)],
  })
  const port = Number(new URL(rgw.endpoint).port)

  /** Inputs name what differs between runs by these words, which survive a replay. */
  const values: Record<string, string> = { MOCKURL: `http://${LOOPBACK}:${mockPort}`, MOCKHOST: `${LOOPBACK}:${mockPort}` }
  const fillText = (text: string): string =>
    text.replace(/MOCKURL|MOCKHOST|BUCKET|UPLOADID|VERSIONID|TOKEN/g, (word) => values[word] ?? word)
  const fillPairs = (pairs: Pairs): Pairs => pairs.map(([name, value]) => [name, fillText(value)])
  const fill = ({ method, path, query, headers, body }: Request): Request => ({
    method,
    path: fillText(path),
    query: fillPairs(query),
    headers: fillPairs(headers),
    body: typeof body === 'string' ? fillText(body) : body,
  })

  const send = (given: Request): Promise<Answer> => sendRequest(port, given)
  function s3(given: Request, keys = ADMIN): Promise<Answer> {
    const filled = fill(given)
    const digest: Record<string, string> = filled.body.length > 0 ? { 'content-md5': hash('md5', filled.body, 'base64') } : {}
    return send(new Signer(keys).inHeader(withHeaders(filled, digest)))
  }
  const call = (service: string, params: Pairs, keys = ADMIN): Promise<Answer> =>
    send(new Signer(keys, service).inHeader(serviceRequest(fillPairs(params))))
  async function must(answer: Promise<Answer>): Promise<Answer> {
    const result = await answer
    assert(result.ok, `a valid request failed: ${result.text}`)
    return result
  }

  let buckets = 0
  /** Makes BUCKET a new bucket with the object 'key'. */
  async function newBucket({ isLocked = false, hasUpload = false } = {}): Promise<void> {
    values['BUCKET'] = `bucket${++buckets}`
    await rgw.store.buckets.create(values['BUCKET'], 'admin', 0)
    if (isLocked) {
      await must(s3(request('PUT /BUCKET?versioning', {}, '<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>')))
      const lock = '<ObjectLockConfiguration><ObjectLockEnabled>Enabled</ObjectLockEnabled></ObjectLockConfiguration>'
      await must(s3(request('PUT /BUCKET?object-lock', {}, lock)))
    }
    const { text } = await must(s3(request('PUT /BUCKET/key', {}, CONTENT)))
    values['VERSIONID'] = /x-amz-version-id: (\w+)/.exec(text)?.[1] ?? 'null'
    if (!hasUpload) return
    values['UPLOADID'] = elementOf(await must(s3(request('POST /BUCKET/parts?uploads'))), 'UploadId')
    await must(s3(request('PUT /BUCKET/parts?uploadId=UPLOADID&partNumber=1', {}, CONTENT)))
  }

  await must(s3(request('PUT /bystander'), BYSTANDER))
  await must(s3(request('PUT /second')))
  await newBucket()
  return {
    rgw,
    port,
    documents,
    values,
    fill,
    fillText,
    fillPairs,
    send,
    s3,
    call,
    must,
    newBucket,
    async probe(): Promise<void> {
      await must(s3(request('PUT /bystander/probe', {}, CONTENT), BYSTANDER))
      assert((await must(s3(request('GET /bystander/probe'), BYSTANDER))).text.endsWith(CONTENT), 'an object is not as it was written')
    },
    async stop(): Promise<void> {
      await rgw.stop()
      mock.close().closeAllConnections()
    },
  }
}
