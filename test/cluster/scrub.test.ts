// Corruption of one replica on disk. A read is served from a good replica and repairs the bad one. A deep scrub finds the damage that is
// never read and reports the object and the OSD, and a repair fixes it. The tests use only administrators' commands.
import { closeSync, openSync, readFileSync, readSync, writeFileSync, writeSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { UpCluster } from '../support/program.ts'

const BLOCK = 4096
const PIECE = 1 << 20
/** Every block of the object begins with it; large enough to be written to the block file, not to the log. */
const MARK = 'bytes that a disk forgets '
const content = Buffer.alloc(256 << 10, MARK.padEnd(64, '.'))

let cluster: UpCluster
beforeAll(async () => {
  cluster = await UpCluster.start(['--mons', '1', '--rgw', '0', '--mds', '0', '--osds', '3'])
  await cluster.ok('osd', 'pool', 'create', 'data', '8')
})
afterAll(() => cluster?.stop())

/** Changes some bytes of every block of the object on one OSD's disk. @returns how many blocks it has there. */
function damage(osd: number): number {
  const fd = openSync(join(cluster.dir, `osd.${osd}`, 'block'), 'r+')
  try {
    const piece = Buffer.alloc(PIECE)
    let found = 0
    for (let at = 0; ; at += PIECE) {
      const length = readSync(fd, piece, 0, PIECE, at)
      for (let i = 0; i + BLOCK <= length; i += BLOCK) {
        if (piece.toString('latin1', i, i + MARK.length) !== MARK) continue
        writeSync(fd, Buffer.from([0xde, 0xad]), 0, 2, at + i + 1000)
        found++
      }
      if (length < PIECE) return found
    }
  } finally {
    closeSync(fd)
  }
}
async function until<T>(what: string, look: () => Promise<T | undefined>): Promise<T> {
  for (const deadline = Date.now() + 30_000; Date.now() < deadline; await sleep(100)) {
    const seen = await look()
    if (seen !== undefined) return seen
  }
  throw new Error(`${what} did not happen`)
}
interface Health {
  readonly status: string
  readonly checks: Record<string, { readonly severity: string; readonly summary: { readonly message: string } }>
}
const health = (): Promise<Health> => cluster.json('health')
async function deepScrub(pgid: string): Promise<void> {
  const stamp = async (): Promise<string> =>
    (await cluster.json<{ info: { stats: { last_deep_scrub_stamp: string } } }>('pg', pgid, 'query')).info.stats.last_deep_scrub_stamp
  const before = await stamp()
  expect(await cluster.run('pg', 'deep-scrub', pgid)).toMatchObject({ code: 0 })
  await until('a deep scrub', async () => ((await stamp()) === before ? undefined : true))
}

interface Inconsistents {
  readonly inconsistents: readonly {
    readonly object: { readonly name: string }
    readonly shards: readonly { readonly osd: number; readonly errors: readonly string[] }[]
  }[]
}
const found = async (pgid: string): Promise<Inconsistents['inconsistents']> =>
  (await cluster.json<Inconsistents>('rados', 'list-inconsistent-obj', pgid)).inconsistents

test('a read repairs the damage that it encounters; a scrub finds the rest, and repair fixes it', async () => {
  const [from, to] = [join(cluster.dir, 'from'), join(cluster.dir, 'to')]
  writeFileSync(from, content)
  await cluster.ok('rados', '-p', 'data', 'put', 'file', from)
  const { pgid, acting } = await cluster.json<{ pgid: string; acting: [number, number, number] }>('osd', 'map', 'data', 'file')
  const [primary, replica] = acting
  const read = async (): Promise<void> => {
    await cluster.ok('rados', '-p', 'data', 'get', 'file', to)
    expect(readFileSync(to).equals(content)).toBe(true)
  }

  expect(damage(primary)).toBeGreaterThanOrEqual(content.length / BLOCK)
  await read()
  await deepScrub(pgid)
  expect(await found(pgid)).toEqual([])

  damage(replica)
  await deepScrub(pgid)
  const { status, checks } = await until('an alarm', async () => {
    const now = await health()
    return now.checks.OSD_SCRUB_ERRORS && now.checks.PG_DAMAGED ? now : undefined
  })
  expect(status).toBe('HEALTH_ERR')
  expect(checks.PG_DAMAGED?.summary.message).toBe('Possible data damage: 1 pg inconsistent')
  expect(await cluster.ok('health', 'detail')).toMatch(new RegExp(`pg ${pgid} is active\\+clean\\+inconsistent, acting`))
  expect(JSON.parse(await cluster.ok('rados', 'list-inconsistent-pg', 'data'))).toEqual([pgid])
  const inconsistents = await found(pgid)
  expect(inconsistents.map(({ object }) => object.name)).toEqual(['file'])
  expect(inconsistents[0]?.shards.map(({ osd, errors }) => [osd, errors]).sort()).toEqual(
    acting.map((osd) => [osd, osd === replica ? ['read_error'] : []]).sort(),
  )
  await read()

  await cluster.ok('pg', 'repair', pgid)
  await cluster.waitForHealthOk()
  await deepScrub(pgid)
  expect(await found(pgid)).toEqual([])
  await read()
})
