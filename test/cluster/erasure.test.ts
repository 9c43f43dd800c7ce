// An erasure-coded pool on real processes: creation from the command line, partial overwrites, reads with an OSD down, and recovery. A
// shard is then corrupted on disk, reported by a deep scrub, and rebuilt by a repair.
import { closeSync, openSync, readSync, writeSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { type IoCtx, Rados } from '../../src/librados/mod.ts'
import { commandsInside } from '../support/commands-inside.ts'
import { UpCluster } from '../support/program.ts'

const POOL = 'shards'
const STRIPE_UNIT = 4096
const OBJECTS = 12

let cluster: UpCluster
let rados: Rados
let io: IoCtx
beforeAll(async () => {
  cluster = await UpCluster.start(
    ['--mons', '1', '--osds', '3', '--mds', '0', '--rgw', '0', '--option', 'target_max_misplaced_ratio=1'],
    commandsInside,
  )
  await cluster.ok('osd', 'erasure-code-profile', 'set', 'small', 'k=2', 'm=1', 'crush-failure-domain=osd')
  await cluster.ok('osd', 'pool', 'create', POOL, '4', '4', 'erasure', 'small')
  rados = await Rados.connect({ dir: cluster.dir })
  io = await rados.openPool(POOL)
})
afterAll(async () => {
  await rados?.close()
  await cluster?.stop()
})

/** Every stripe unit says which it is. */
function content(name: string, units: number): Uint8Array {
  const bytes = Buffer.alloc(units * STRIPE_UNIT, `${name} `)
  for (let unit = 0; unit < units; unit++) bytes.write(mark(name, unit), unit * STRIPE_UNIT, 'latin1')
  return bytes
}
const mark = (name: string, unit: number): string => `<unit ${unit} of ${name}>`

interface InconsistencyList {
  readonly inconsistents: readonly {
    readonly object: { readonly name: string }
    readonly shards: readonly { readonly osd: number; readonly shard: number; readonly errors: readonly string[] }[]
  }[]
}
/** @returns what a deep scrub begun now finds in a PG. */
async function deepScrub(pgid: string): Promise<InconsistencyList['inconsistents']> {
  const stamp = async (): Promise<string> => {
    const { pg_stats } = await cluster.json<{ pg_stats: { pgid: string; last_deep_scrub_stamp: string }[] }>('pg', 'ls-by-pool', POOL)
    return pg_stats.find((pg) => pg.pgid === pgid)?.last_deep_scrub_stamp ?? ''
  }
  const before = await stamp()
  await cluster.ok('pg', 'deep-scrub', pgid)
  while ((await stamp()) === before) await new Promise((resolve) => setTimeout(resolve, 100))
  return (await cluster.json<InconsistencyList>('rados', 'list-inconsistent-obj', pgid)).inconsistents
}
/** Changes some bytes behind what stands at the start of a block of an OSD's disk. */
function damage(osd: number, text: string): number {
  const fd = openSync(join(cluster.dir, `osd.${osd}`, 'block'), 'r+')
  const block = Buffer.alloc(4096)
  let found = 0
  for (let at = 0; readSync(fd, block, 0, block.length, at) === block.length; at += block.length) {
    if (block.toString('latin1', 0, text.length) !== text) continue
    writeSync(fd, 'damaged', at + 1000)
    found++
  }
  closeSync(fd)
  return found
}

test('partial overwrites, a dead OSD, recovery, damage and repair', async () => {
  const model = new Map<string, Uint8Array>()
  const check = async (): Promise<void> => {
    for (const [name, bytes] of model) expect(Buffer.compare(await io.read(name), bytes), name).toBe(0)
  }
  const overwrite = async (name: string, offset: number, text: string): Promise<void> => {
    await io.write(name, Buffer.from(text), offset)
    Buffer.from(model.get(name)!.buffer).write(text, offset)
  }
  for (let i = 0; i < OBJECTS; i++) {
    const name = `object-${i}`
    // Of its own memory: the model writes into it.
    model.set(name, new Uint8Array(content(name, 4 + i)))
    await io.writeFull(name, Uint8Array.from(model.get(name)!))
    await overwrite(name, 2 * STRIPE_UNIT - 7 + i, 'across two stripes')
  }
  await check()

  await cluster.ok('cluster', 'kill', 'osd.1')
  await check()
  for (const name of model.keys()) await overwrite(name, 100, `while osd.1 is away`)
  const way = await cluster.ok('locate', `rados:${POOL}/object-5`)
  expect(way).not.toMatch(/osd\.\d\d/)
  expect(way).toMatch(/acting \[[\d,]*none/)
  await check()
  await cluster.ok('cluster', 'start', 'osd.1')
  await cluster.waitForHealthOk()
  await check()

  const { pgid, acting } = await cluster.json<{ pgid: string; acting: number[] }>('osd', 'map', POOL, 'object-5')
  expect(await deepScrub(pgid)).toEqual([])
  const osd = acting[1] as number
  expect(damage(osd, mark('object-5', 5))).toBeGreaterThan(0)
  const [found, ...others] = await deepScrub(pgid)
  expect(others).toEqual([])
  expect(found?.object.name).toBe('object-5')
  expect(found?.shards.filter(({ errors }) => errors.length > 0)).toMatchObject([{ osd, shard: 1, errors: ['read_error'] }])
  expect(await cluster.ok('rados', 'list-inconsistent-obj', pgid)).toContain(`osd.${osd} shard 1: read_error`)
  await cluster.ok('pg', 'repair', pgid)
  await cluster.waitForHealthOk()
  expect(await deepScrub(pgid)).toEqual([])
  await check()
})

test('pg_num up and down', async () => {
  const names = Array.from({ length: 30 }, (_, i) => `small-${i}`)
  for (const name of names) await io.writeFull(name, Buffer.from(`text of ${name}`))
  for (const pgNum of [8, 4]) {
    const asked = cluster.ok('osd', 'pool', 'set', POOL, 'pg_num', String(pgNum))
    const pgNumNow = async (): Promise<number> => {
      const { pools } = await cluster.json<{ pools: { pool_name: string; pg_num: number }[] }>('osd', 'dump')
      return pools.find(({ pool_name }) => pool_name === POOL)?.pg_num ?? 0
    }
    do {
      for (const name of names) await io.append(name, Buffer.from('+'))
    } while ((await pgNumNow()) !== pgNum)
    await asked
    await cluster.waitForHealthOk()
  }
  const texts = await Promise.all(names.map(async (name) => Buffer.from(await io.read(name)).toString()))
  const [first = ''] = texts
  const appended = first.slice('text of small-0'.length)
  expect(appended).toMatch(/^\++$/)
  expect(texts).toEqual(names.map((name) => `text of ${name}${appended}`))
})
