// The space that omaps use in a store depends on their current keys, not on everything ever written to them.
import { expect, test } from 'vitest'
import type { Env } from '../../../src/env/mod.ts'
import { SimWorld } from '../../../src/env/sim/mod.ts'
import { mkfsBlockStore, openBlockStore } from '../../../src/store/mod.ts'

const MIB = 1 << 20
const log = { hash: 0, namespace: '', name: 'log', snap: 0 }

/** A log as a PG's: 25 MiB go through it, and 1 MiB stays. */
async function churn(env: Env, path: string): Promise<void> {
  await mkfsBlockStore(env, path, { sizeBytes: 256 * MIB, logBytes: 4 * MIB })
  const store = await openBlockStore(env, path)
  await store.queueTransaction([{ op: 'createCollection', cid: '1.0' }])
  const key = (n: number): string => String(n).padStart(8, '0')
  const value = (n: number): Uint8Array => env.random.bytes(64 << 10).fill(n % 256, 0, 8)
  const { usedBytes: empty } = await store.space()
  for (let n = 0; n < 400; n++) {
    const keys = n >= 16 ? [key(n - 16)] : []
    await store.queueTransaction([
      { op: 'omapSet', cid: '1.0', oid: log, pairs: [[key(n), value(n)]] },
      { op: 'omapRm', cid: '1.0', oid: log, keys },
    ])
  }
  const { omapBytes, usedBytes } = await store.space()
  expect(omapBytes).toBeGreaterThan(MIB / 2)
  expect(omapBytes).toBeLessThan(8 * MIB)
  expect(usedBytes - empty).toBeLessThan(8 * MIB)
  await store.close()
  const again = await openBlockStore(env, path)
  expect((await again.space()).omapBytes).toBeLessThan(8 * MIB)
  await again.close()
}

test('deleted omap keys do not use space forever', async () => {
  const world = new SimWorld({ seed: 5 })
  await world.run(churn(world.process('osd.0'), '/var/osd.0'))
})
