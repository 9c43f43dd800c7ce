// Logs of a real LevelDB after a power loss or damage, and the store that is opened from them. The copies of the logs are removed, as if an
// earlier release had written the store. kv-repair.scaled.test.ts tests the copies.
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, truncateSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { ClassicLevel } from 'classic-level'
import { afterAll, describe, expect, test } from 'vitest'
import type { KvOpenOptions } from '../../../src/env/mod.ts'
import { createNodeEnv } from '../../../src/env/node/mod.ts'
import { SimRandom } from '../../../src/env/sim/mod.ts'

const env = createNodeEnv()
const root = mkdtempSync(join(tmpdir(), 'sepiola-kv-logs-'))
afterAll(() => rmSync(root, { recursive: true }))
let stores = 0

const key = (i: number): Uint8Array => Buffer.from(`k${String(i).padStart(4, '0')}`)
/** Writes numbered keys and leaves the store as a killed process would: `logs` has its logs' contents, to be put back after it was closed. */
async function written(
  syncedAt: (i: number) => boolean,
  count = 60,
  bytes = 3000,
): Promise<{ path: string; log: string; content: Buffer }> {
  const path = join(root, String(stores++))
  const kv = await env.kv.open(path)
  for (let i = 0; i < count; i++) await kv.batch([{ type: 'put', key: key(i), value: Buffer.alloc(bytes, i + 1) }], { sync: syncedAt(i) })
  const log = join(path, readdirSync(path).find((name) => name.endsWith('.log')) as string)
  const content = readFileSync(log)
  await kv.close()
  rmSync(join(path, 'recovery'), { recursive: true })
  writeFileSync(log, content)
  return { path, log, content }
}
async function keysOf(path: string, options?: KvOpenOptions): Promise<number[]> {
  const kv = await env.kv.open(path, options)
  try {
    const keys: number[] = []
    for await (const [k] of kv.iterate({})) keys.push(Number(Buffer.from(k).toString().slice(1)))
    return keys
  } finally {
    await kv.close()
  }
}
const upTo = (count: number): number[] => Array.from({ length: count }, (_, i) => i)

describe("an ordered store's logs", () => {
  test('pages that never reached the disk take all later batches with them, so that batches stay in order', async () => {
    const random = new SimRandom(1)
    for (let round = 0; round < 12; round++) {
      const { path, log, content } = await written((i) => i === 19)
      // The log is read in blocks of 32 KiB; batches up to the synced one take two of them.
      const page = 4096 * (16 + random.below(Math.floor(content.length / 4096) - 16))
      writeFileSync(log, Buffer.from(content).fill(0, page, page + 4096))
      const keys = await keysOf(path)
      expect(keys).toEqual(upTo(keys.length))
      expect(keys.length).toBeGreaterThanOrEqual(20)
      expect(keys.length).toBeLessThan(60)
      expect(await keysOf(path)).toEqual(keys)
    }
  })

  test('a torn end is no damage', async () => {
    const { path, log, content } = await written((i) => i === 19)
    truncateSync(log, content.length - 1000)
    expect(await keysOf(path)).toEqual(upTo(59))
  })

  test('a bit that has turned over in what had been durable is found, and stays refused until the loss is accepted', async () => {
    const random = new SimRandom(2)
    for (let round = 0; round < 8; round++) {
      const { path, log, content } = await written((i) => i % 10 === 9)
      const at = random.below(Math.floor(content.length * 0.8))
      content[at] = (content[at] as number) ^ (1 << random.below(8))
      writeFileSync(log, content)
      await expect(keysOf(path)).rejects.toMatchObject({
        code: 'EIO',
        message: expect.stringMatching(/committed changes are missing.*\.log/),
      })
      await expect(keysOf(path)).rejects.toMatchObject({ code: 'EIO' })
      const told: string[] = []
      const left = await keysOf(path, { onDamage: (what) => told.push(what) })
      expect(left.length).toBeLessThan(60)
      expect(told).toHaveLength(1)
      await expect(keysOf(path)).rejects.toMatchObject({ code: 'EIO' })
      expect(await keysOf(path, { onDamage: () => {}, acceptDamage: true })).toEqual(left)
      expect(await keysOf(path)).toEqual(left)
    }
  })

  test('after an orderly end even the last synced batch is missed', async () => {
    const path = join(root, String(stores++))
    const kv = await env.kv.open(path)
    for (let i = 0; i < 3; i++) await kv.batch([{ type: 'put', key: key(i), value: Buffer.alloc(100, 1) }], { sync: true })
    await kv.close()
    rmSync(join(path, 'recovery'), { recursive: true })
    const log = join(path, readdirSync(path).find((name) => name.endsWith('.log')) as string)
    const content = readFileSync(log)
    content[content.lastIndexOf('k0002') + 20] = 7
    writeFileSync(log, content)
    await expect(keysOf(path)).rejects.toMatchObject({ code: 'EIO' })
  })

  test('a store that another version wrote, which counted nothing, is read as LevelDB reads it', async () => {
    const path = join(root, String(stores++))
    const db = new ClassicLevel<Uint8Array, Uint8Array>(path, { keyEncoding: 'view', valueEncoding: 'view' })
    for (let i = 0; i < 60; i++) await db.put(key(i), Buffer.alloc(3000, 1), { sync: i === 30 })
    await db.close()
    const log = join(path, readdirSync(path).find((name) => name.endsWith('.log')) as string)
    const content = readFileSync(log)
    writeFileSync(log, content.fill(0, 40_000, 40_100))
    const keys = await keysOf(path)
    expect(keys.at(-1)).toBe(59)
    expect(keys.length).toBeLessThan(60)
  })

  test('batches over several logs are all read again, and nothing between the logs is taken for a gap', async () => {
    // Batches over several logs: all of them are read again, and nothing is taken for a gap.
    const { path, content } = await written((i) => i % 7 === 0, 400, 30_000)
    expect(content.length).toBeLessThan(400 * 30_000)
    expect(existsSync(path) && statSync(path).isDirectory()).toBe(true)
    expect(await keysOf(path)).toEqual(upTo(400))
  })
})
