// Three machines in network namespaces go on serving while a link stays broken. Each fault lasts until every kind of load has made progress
// under it, so no result depends on the machine's speed. `npm run tool -- links` measures the times.
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { root } from '../support/program.ts'
import { FAULTS, type FaultName } from './faults.ts'
import { sepiolaOf } from './sepiola.ts'
import { Testbed, whyNoFaultyLinks } from './testbed.ts'

/** Enough for small and large writes to every PG. */
const REQUESTS = 100
const SLOWLY = { timeout: 120_000, interval: 1000 }
const TIMEOUT_MS = 600_000

const whyNot = await whyNoFaultyLinks()
if (whyNot) console.warn(`the tests of faulty links are skipped: ${whyNot}`)

describe.skipIf(whyNot)('three machines with a faulty link', () => {
  let testbed: Testbed
  beforeAll(async () => {
    testbed = await Testbed.start(sepiolaOf(root))
  }, TIMEOUT_MS)
  afterAll(() => testbed?.stop())

  const ROWS: [fault: FaultName, link: RegExp | undefined][] = [
    ['cut', /osd/],
    ['one-way', /osd/],
    ['mtu', /MTU/],
    ['mtu-machine', undefined],
    ['isolate', undefined],
  ]
  test.for(ROWS)('%s: clients are served, one OSD is down, and the cluster recovers', { timeout: TIMEOUT_MS }, async ([fault, link]) => {
    const repair = await FAULTS[fault].begin(testbed.roles)
    try {
      await testbed.untilServed(REQUESTS)
      await expect.poll(async () => (await testbed.osdMap()).osds.filter(({ up }) => !up).length, SLOWLY).toBe(1)
      expect((await testbed.health()).status).toBe('HEALTH_WARN')
      if (link) await expect.poll(async () => testbed.linkIn(await testbed.health()), SLOWLY).toMatch(link)
      if (fault === 'mtu-machine')
        await expect.poll(async () => JSON.stringify((await testbed.health()).checks['MON_NETSPLIT'] ?? ''), SLOWLY).toMatch(/MTU/)
    } finally {
      await repair()
    }
    await testbed.untilClean()
    await testbed.untilServed(REQUESTS)
    expect(testbed.wrongReads).toEqual([])
  })
})
