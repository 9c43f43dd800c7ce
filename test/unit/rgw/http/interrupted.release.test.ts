// Every upload and download path, with the client refused, disconnected or stalled at every stage, and with every cluster operation failing.
// Each case must end its own request only: nothing is thrown or rejected unhandled, all memory is released, and the path still works.
import { setImmediate as nextTurn } from 'node:timers/promises'
import { afterAll, afterEach, describe, expect, test } from 'vitest'
import { SepiolaError } from '../../../../src/base/mod.ts'
import { type Fixture, holdBefore, startFixture } from '../harness.ts'
import { csvOf, type Path, perform, prepareTransfers, RawClient, type Transfer, until, untilIdle } from '../transfers.ts'

const STRIPE = 128 << 10
const options = { rgw_obj_stripe_size_bytes: STRIPE }
const fixture = await startFixture({ options })
/** A gateway on the same pools that times out a silent client immediately. */
const impatient = await startFixture({ options, rados: fixture.rados.another(), limits: { idleMs: 10, drainMs: 10 } })
afterAll(() => Promise.all([fixture.stop(), impatient.stop()]))
const { uploads, downloads } = await prepareTransfers(fixture, csvOf(2.5 * STRIPE))

const escaped: unknown[] = []
const record = (error: unknown): void => void escaped.push(error)
process.on('unhandledRejection', record).on('uncaughtException', record)
afterAll(() => void process.off('unhandledRejection', record).off('uncaughtException', record))
afterEach(() => expect(escaped.splice(0)).toEqual([]))

function requestsSeen({ rgw }: Fixture): number {
  const { qactive, operations } = rgw.counters.dump()
  return Object.values(operations).reduce((sum, { statuses }) => Object.values(statuses).reduce((a, b) => a + b, sum), qactive)
}

/** Sends the head and the first bytes of the body, and lets the gateway work on them. */
async function begin(at: Fixture, transfer: Transfer, bodyBytes?: number): Promise<RawClient> {
  const before = requestsSeen(at)
  const client = new RawClient(at)
  await client.send(transfer, bodyBytes)
  for (let turn = 0; turn < 10; turn++) await nextTurn()
  await until(() => requestsSeen(at) > before, 'the request has arrived')
  return client
}

/** Where a body stops: before it, in its first bytes or a form's fields, in the head object, in a stripe, and just before its end. */
function stagesOf({ body }: Transfer): number[] {
  const stages = [0, 300, 70_000, STRIPE + 70_000, body.length - 1, 1, 2000, STRIPE, 2 * STRIPE + 1, body.length - 20]
  return [...new Set(stages)].filter((bytes) => bytes >= 0 && bytes < body.length)
}

const disconnects: Record<string, (client: RawClient) => unknown> = {
  resets: ({ socket }) => socket.resetAndDestroy(),
  'closes its sending side': (client) => client.socket.end() && client.response(),
}

async function expectToWork(path: Path): Promise<void> {
  const transfer = path(false)
  const { status, body } = await perform(fixture, transfer)
  expect(status, body.toString('latin1', 0, 400)).toBe(transfer.status)
  if (transfer.expected) expect(body.equals(transfer.expected)).toBe(true)
  await untilIdle(fixture, 'a complete request')
}

describe.each(Object.entries({ ...uploads, ...downloads }))('%s', (_name, path) => {
  test('is refused', async () => {
    expect([401, 403]).toContain((await perform(fixture, path(true))).status)
    await untilIdle(fixture, 'a refusal')
    await expectToWork(path)
  })

  test('loses its client at each stage of the request', async () => {
    for (const transfer of [path(false), path(true)]) {
      for (const [how, disconnect] of Object.entries(disconnects)) {
        const stages = [...stagesOf(transfer), transfer.body.length]
        for (const bytes of stages) await disconnect(await begin(fixture, transfer, bytes))
        await untilIdle(fixture, `a client that ${how}`)
      }
    }
    await expectToWork(path)
  })

  test('has a client that stalls at each stage of the request', async () => {
    const stalls = [path(false), path(true)].flatMap((transfer) => stagesOf(transfer).map((bytes) => ({ transfer, bytes })))
    await Promise.all(
      stalls.map(async ({ transfer, bytes }) => {
        const { status } = await (await begin(impatient, transfer, bytes)).response()
        // What follows a form's file is not needed.
        expect([400, 401, 403, 408, ...(bytes >= transfer.body.length - 20 ? [204] : [])], `after ${bytes} bytes`).toContain(status)
      }),
    )
    await untilIdle(impatient, 'stalled clients')
    await expectToWork(path)
  })

  test('loses its client, or fails, at each operation in the cluster', async () => {
    const { rados } = fixture
    let operations = 0
    rados.delay = async () => void operations++
    await expectToWork(path)
    for (let n = 1; n <= operations; n++) {
      const { held, release } = holdBefore(rados, n)
      const client = new RawClient(fixture)
      await client.send(path(false))
      // Work in the background changes the count, so the operation may never come.
      await Promise.race([held, client.response()])
      client.socket.destroy()
      for (let turn = 0; turn < 4; turn++) await nextTurn()
      release()
      await untilIdle(fixture, `a disconnect at operation ${n}`)

      let count = 0
      rados.delay = async () => {
        if (++count === n) throw new SepiolaError('EIO', 'injected')
      }
      const transfer = path(false)
      const { status, body } = await perform(fixture, transfer)
      if (transfer.expected && status < 300) expect(body.equals(transfer.expected.subarray(0, body.length))).toBe(true)
      await untilIdle(fixture, `a failure of operation ${n}`)
    }
    rados.delay = undefined
    await expectToWork(path)
  })

  test('ends early without HTTP', async () => {
    for (const transfer of [path(false), path(true)]) {
      const [line = '', ...lines] = transfer.head.toString().trimEnd().split('\r\n')
      const [method = '', url = ''] = line.split(' ')
      const headers = Object.fromEntries(lines.map((text) => text.split(/: (.*)/, 2)))
      for (const bytes of [...stagesOf(transfer), transfer.body.length]) {
        const body = transfer.body.subarray(0, bytes)
        const { status } = await fixture.rgw.answer({ method, url, headers, body, signal: new AbortController().signal })
        expect(status, `after ${bytes} bytes`).toBeLessThan(500)
      }
    }
    await untilIdle(fixture, 'requests in the same process')
  })
})

test('a form that ends at any byte is answered', async () => {
  const part = (name: string): string => `--edge\r\nContent-Disposition: form-data${name}\r\n\r\n`
  const headers = { 'content-type': 'multipart/form-data; boundary=edge' }
  for (const first of ['; name="key"', '', '; name="file"']) {
    const form = Buffer.from(`${part(first)}k\r\n${part('; name="file"')}data\r\n${part('; name="file"')}more\r\n--edge--\r\n`)
    for (let length = 0; length <= form.length; length++) {
      const request = { method: 'POST', url: '/transfers', body: form.subarray(0, length), signal: new AbortController().signal }
      const { status } = await fixture.rgw.answer({ ...request, headers: { ...headers, 'content-length': String(length) } })
      expect([400, 403]).toContain(status)
    }
  }
})
