// A server repairs LevelDB's files by itself, at its start and while it runs, and says so.
import { mkdtempSync, readdirSync, rmSync, statSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { SimRandom } from '../../src/env/sim/mod.ts'
import { fill, readBack, type StoredObject } from '../damage/objects.ts'
import { Server } from '../damage/server.ts'
import { program } from '../support/program.ts'
import { damageSector } from '../support/sector-damage.ts'

const server = new Server(program, mkdtempSync(join(tmpdir(), 'sepiola-repair-')))
const random = new SimRandom(1)
let objects: StoredObject[]
beforeAll(async () => {
  objects = await fill(server, random)
})
afterAll(async () => {
  await server.stop('SIGKILL')
  rmSync(server.dir, { recursive: true })
})

function damageLargestTable(store: string): string {
  const folder = join(server.dir, '.sepiola', store)
  const tables = readdirSync(folder).flatMap((name) => (name.endsWith('.ldb') ? join(folder, name) : []))
  const [table] = tables.sort((a, b) => statSync(b).size - statSync(a).size) as [string]
  damageSector(table, 512, 512, 'garbage', random)
  return table
}
async function expectRepairOf(table: string): Promise<void> {
  await expect.poll(() => server.errors, { timeout: 90_000 }).toMatch(/the store repaired damage/)
  expect(server.errors).toContain(table)
  await expect
    .poll(async () => (await server.command('log', 'last', '100', 'warn')).stdout, { timeout: 60_000, message: server.errors })
    .toContain(`repaired the table ${table}`)
  expect(await readBack(server, objects)).toEqual({ lost: [], wrongBytes: [], wrongListings: [] })
  await expect.poll(async () => (await server.command('health')).stdout, { timeout: 60_000 }).toBe('HEALTH_OK\n')
}

describe.each(['osd.0/db', 'mon.a/store.db'])('a bad sector in a table of %s', (store) => {
  test('is repaired at the start', async () => {
    await server.stop('SIGKILL')
    const table = damageLargestTable(store)
    expect(await server.start()).toBe(true)
    await expectRepairOf(table)
  })

  test('is repaired by fsck, which names it', async () => {
    await server.stop('SIGTERM')
    const table = damageLargestTable(store)
    const { code, stdout } = await server.command('objectstore', 'fsck', server.dir)
    expect([code, stdout]).toEqual([
      0,
      expect.stringContaining(`file: the table ${table} was damaged or missing, and nothing is lost (repaired)`),
    ])
    expect(await server.start()).toBe(true)
  })

  test('is repaired while the server runs, and no request fails', async () => {
    server.errors = ''
    const table = damageLargestTable(store)
    expect(await readBack(server, objects)).toEqual({ lost: [], wrongBytes: [], wrongListings: [] })
    // Only a store that is in use verifies its tables, and a monitor answers reads from its memory.
    const errorsAfterUse = async (): Promise<string> => {
      expect((await server.command('config-key', 'set', 'in-use', String(random.below(1e9)))).code).toBe(0)
      return server.errors
    }
    await expect.poll(errorsAfterUse, { timeout: 90_000, interval: 1000 }).toMatch(/the store repaired damage/)
    await expectRepairOf(table)
  })
})
