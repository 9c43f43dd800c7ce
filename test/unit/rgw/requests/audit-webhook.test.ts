// The audit webhook. test/clients/request-log compares its fields with MinIO's.
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { text } from 'node:stream/consumers'
import { expect, onTestFinished, test } from 'vitest'
import type { AuditWebhook } from '../../../../src/rgw/workers/requests/audit-webhook.ts'
import { startFixture } from '../harness.ts'

const Bucket = 'photos'

/** @param answer returns the status for the n-th request. */
async function start(settings: Partial<AuditWebhook>, answer: (n: number) => number | Promise<number> = () => 200) {
  const accepted: string[][] = []
  const tokens = new Set<string | undefined>()
  let requests = 0
  const server = createServer(async (request, response) => {
    const lines = (await text(request)).trimEnd().split('\n')
    const status = await answer(requests++)
    tokens.add(request.headers.authorization)
    if (status === 200) accepted.push(lines.map((line) => JSON.parse(line).api.object))
    response.writeHead(status).end()
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const endpoint = `http://127.0.0.1:${(server.address() as AddressInfo).port}/`
  const fixture = await startFixture({ rgw: { buckets: [Bucket], auditWebhooks: [{ id: 'audit', endpoint, ...settings }] } })
  onTestFinished(async () => {
    await fixture.stop()
    server.close().closeAllConnections()
  })
  async function put(keys: string): Promise<void> {
    for (const Key of keys) await fixture.s3.putObject({ Bucket, Key, Body: 'a' })
  }
  return { accepted, tokens, put, stop: fixture.stop, dropped: () => fixture.rgw.counters.dump().dropped_records?.['audit_webhook'] }
}

test('a receiver that does not answer delays no request, and the records beyond the queue are counted', async () => {
  const stalled = Promise.withResolvers<number>()
  const { accepted, tokens, put, dropped } = await start({ queueSize: 4, batchSize: 2, authToken: 'token' }, () => stalled.promise)
  await put('abcdefg')
  expect(dropped()).toBe(3)
  stalled.resolve(200)
  await expect.poll(() => accepted).toEqual([['a'], ['b', 'c'], ['d']])
  expect([...tokens]).toEqual(['token'])
})

test('a record is sent again after a failure, in order, and at the latest when the gateway stops', async () => {
  const { accepted, put, stop, dropped } = await start({}, (n) => (n === 0 ? 503 : 200))
  await put('abc')
  await stop()
  expect([accepted.flat(), dropped()]).toEqual([['a', 'b', 'c'], 0])
})

test('a record that the receiver refuses does not block the others', async () => {
  const { accepted, put, dropped } = await start({}, (n) => (n === 0 ? 413 : 200))
  await put('ab')
  await expect.poll(() => [accepted.flat(), dropped()]).toEqual([['b'], 1])
})

test.for([
  [{ endpoint: 'ftp://x' }, 'expected an http:// or https:// URL'],
  [{ queueSize: 0 }, 'expected a positive integer'],
  [{ batchSize: 1.5 }, 'expected a positive integer'],
] as const)('the settings %o are refused', async ([settings, message]) => {
  await expect(startFixture({ rgw: { auditWebhooks: [{ id: 'a', endpoint: 'http://127.0.0.1/', ...settings }] } })).rejects.toThrow(message)
})
