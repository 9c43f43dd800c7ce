// Requests that arrive while a gateway has its port but no connection to the cluster.
import { expect, test } from 'vitest'
import { createNodeEnv } from '../../../../src/env/node/mod.ts'
import { CONNECT_WAIT_MS } from '../../../../src/rgw/gateway/request-gate.ts'
import { Front } from '../../../../src/rgw/mod.ts'
import { startFixture } from '../harness.ts'

async function waitingRequest() {
  const env = createNodeEnv()
  const limit = Promise.withResolvers<() => void>()
  const after: typeof env.timers.after = (ms, run) => {
    if (ms !== CONNECT_WAIT_MS) return env.timers.after(ms, run)
    limit.resolve(run)
    return { cancel() {} }
  }
  const timers = { after, every: env.timers.every.bind(env.timers), soon: env.timers.soon.bind(env.timers) }
  const front = await Front.open({ env: { ...env, timers }, host: '127.0.0.1', port: 0 })
  const answer = fetch(`http://127.0.0.1:${front.port}/photos`).then(async (response) => `${response.status} ${await response.text()}`)
  return { front, answer, expire: await limit.promise, [Symbol.asyncDispose]: () => front.stop(0) }
}

test('a request waits for the gateway, and then finds the initial buckets', async () => {
  await using request = await waitingRequest()
  const fixture = await startFixture({ rgw: { front: request.front, buckets: ['photos'], publicBuckets: { photos: 'download' } } })
  expect(await request.answer.finally(fixture.stop)).toMatch(/^200 .*<Name>photos/s)
})

test.each<[string, (request: Awaited<ReturnType<typeof waitingRequest>>) => unknown]>([
  ['still starting', ({ expire }) => expire()],
  ['osd.0 is out', ({ front }) => front.gate.refuse('osd.0 is out')],
  ['is stopping', ({ front }) => front.stop(60_000)],
])("the wait ends with the cause '%s'", async (cause, end) => {
  await using request = await waitingRequest()
  await end(request)
  expect(await request.answer).toMatch(new RegExp(`^503 .*${cause}`, 's'))
})
