// pg_num of a pool is raised and lowered on real processes while a client writes. No data is lost, and all reports agree.
import { afterAll, beforeAll, expect, test } from 'vitest'
import type { IoCtx, Rados } from '../../src/librados/mod.ts'
import { Cluster } from '../support/shipped.ts'

const text = (value: string): Uint8Array => new TextEncoder().encode(value)
const NAMES = Array.from({ length: 60 }, (_, i) => `object-${i}`)

let cluster: Cluster
let rados: Rados
let io: IoCtx
beforeAll(async () => {
  const options = { target_max_misplaced_ratio: 1 }
  cluster = await Cluster.start({ mons: 1, osds: 3, mode: 'processes', store: 'memory', options })
  rados = await cluster.connect()
  await rados.createPool('data', { pgNum: 8 })
  io = await rados.openPool('data')
})
afterAll(async () => {
  await rados?.close()
  await cluster?.stop()
})

interface PoolDump {
  readonly pools: readonly {
    readonly pool_name: string
    readonly pg_num: number
    readonly pg_placement_num: number
    readonly pg_num_target: number
  }[]
}
async function json<T>(args: object): Promise<T> {
  const { out } = await rados.monCommand({ format: 'json', ...args })
  return JSON.parse(new TextDecoder().decode(out)) as T
}
async function reached(pgNum: number): Promise<void> {
  for (;;) {
    const { pools } = await json<PoolDump>({ prefix: 'osd dump' })
    const pool = pools.find(({ pool_name }) => pool_name === 'data')
    if (pool?.pg_num === pgNum && pool.pg_placement_num === pgNum) break
    await new Promise((resolve) => setTimeout(resolve, 100))
  }
  await cluster.waitForClean({ timeoutMs: 60_000 })
}

test('8 to 32 to 8 under a client that writes', async () => {
  const latest = new Map<string, string>()
  let writes = 0
  let over = false
  const writer = async (): Promise<void> => {
    for (let round = 0; !over; round++) {
      for (const name of NAMES) {
        await io.writeFull(name, text(`${name} of round ${round}`))
        await io.append(`log-${name}`, text('x'))
        latest.set(name, `${name} of round ${round}`)
        writes++
      }
    }
  }
  const writing = writer()
  const first = await io.listPage({ pageSize: 5 })
  const lengths: number[] = []
  for (const pgNum of [32, 8]) {
    const before = writes
    expect(await rados.monCommand({ prefix: 'osd pool set', pool: 'data', var: 'pg_num', val: String(pgNum) })).toMatchObject({ rc: 0 })
    await reached(pgNum)
    const { pg_map } = await json<{ pg_map: { pg_stats: { pgid: string; state: string }[] } }>({ prefix: 'pg dump', dumpcontents: ['pgs'] })
    const stats = pg_map.pg_stats
    for (const { state } of stats) expect(state).toContain('active+clean')
    lengths.push(stats.filter(({ pgid }) => pgid.startsWith(`${io.poolId}.`)).length)
    while (writes - before < 2 * NAMES.length) await new Promise((resolve) => setTimeout(resolve, 50))
  }
  over = true
  await writing
  expect(lengths).toEqual([32, 8])
  for (const name of NAMES) {
    expect(new TextDecoder().decode(await io.read(name))).toBe(latest.get(name))
    // Every append counts once, those too that were sent again across a split or a merge.
    expect((await io.stat(`log-${name}`)).size).toBe(writes / NAMES.length)
  }
  const listed: string[] = []
  for await (const { oid } of io.list()) listed.push(oid)
  expect(listed.sort()).toEqual(NAMES.flatMap((name) => [name, `log-${name}`]).sort())
  // An earlier cursor continues at its position.
  const rest: string[] = []
  for await (const { oid } of io.list({ cursor: first.cursor })) rest.push(oid)
  expect(new Set(rest).size).toBe(rest.length)
  if (first.cursor !== undefined) expect(rest.filter((oid) => first.objects.some((object) => object.oid === oid))).toEqual([])
  const { status } = await json<{ status: string }>({ prefix: 'health' })
  expect(status).toBe('HEALTH_OK')
})

test.each([
  ['pg_num', '0', -34],
  ['pg_num', 'many', -22],
  ['pgp_num', '64', -22],
])('%s %s is refused as Ceph refuses it', async (name, val, rc) => {
  expect(await rados.monCommand({ prefix: 'osd pool set', pool: 'data', var: name, val })).toMatchObject({ rc })
})
