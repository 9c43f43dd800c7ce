// A real LevelDB opens with `salvage`, whatever has happened to its files. It keeps what is readable, and names what may be outdated.
import { execFileSync } from 'node:child_process'
import fs from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { nodeKv } from '../../../src/env/node/kv.ts'
import { findDataBlocks } from '../../../src/env/node/leveldb/salvage/find-blocks.ts'
import { blocksOfTable, entriesOfBlock, isBlockIntact } from '../../../src/env/node/leveldb/table.ts'
import { SimRandom } from '../../../src/env/sim/mod.ts'
import { damageSector } from '../../support/sector-damage.ts'
import { seedsFor } from '../../support/seeds.ts'

const root = fs.mkdtempSync(join(tmpdir(), 'sepiola-kv-salvage-'))
afterAll(() => fs.rmSync(root, { recursive: true }))
const original = join(root, 'db')
const model = new Map<string, string>()
/** Every value that has ever been written, after its key. */
const written = new Set<string>()

// Each session leaves a table, and the last leaves a log. Some records compress and some do not.
beforeAll(async () => {
  const random = new SimRandom(1)
  for (let session = 0; session < 4; session++) {
    const kv = await nodeKv.open(original)
    for (let batch = 0; batch < 12; batch++) {
      const ops = Array.from({ length: 25 }, () => {
        const number = random.below(600)
        const key = Buffer.from(`key${number}`)
        const value = number % 200 < 100 ? Buffer.from(random.bytes(200)) : Buffer.alloc(300, `${key} ${random.below(1e9)}`)
        const isDeleted = random.chance(0.15)
        if (isDeleted) model.delete(`${key}`)
        else written.add(`${key}${model.set(`${key}`, value.toString('hex')).get(`${key}`)}`)
        return isDeleted ? ({ type: 'del', key } as const) : ({ type: 'put', key, value } as const)
      })
      await kv.batch(ops, { sync: true })
    }
    await kv.close()
  }
})

let copies = 0
function copy(hasRecovery: boolean): string {
  const folder = join(root, String(copies++))
  fs.mkdirSync(folder)
  execFileSync('cp', ['-a', original, folder])
  if (!hasRecovery) fs.rmSync(join(folder, 'db/recovery'), { recursive: true })
  return join(folder, 'db')
}
const namesIn = (path: string, pattern: RegExp): string[] => fs.readdirSync(path).filter((name) => pattern.test(name))

async function salvaged(path: string, acceptDamage = true) {
  const found = { content: new Map<string, string>(), losses: [] as string[], outdated: new Set<string>() }
  const kv = await nodeKv.open(path, {
    salvage: true,
    acceptDamage,
    onDamage: (what) => found.losses.push(what),
    onOutdated: (key) => found.outdated.add(`${key}`),
  })
  for await (const [key, value] of kv.iterate({})) found.content.set(`${Buffer.from(key)}`, Buffer.from(value).toString('hex'))
  await kv.close()
  return found
}

const DAMAGES: Record<string, (file: string, random: SimRandom) => void> = {
  deleted: (file) => fs.rmSync(file),
  emptied: (file) => fs.truncateSync(file, 0),
  truncated: (file, random) => fs.truncateSync(file, random.below(fs.statSync(file).size)),
  garbage: (file, random) => void damageSector(file, 0, 1 << 30, 'garbage', random),
  'hit in three places': (file, random) => {
    for (let i = 0; i < 3; i++) damageSector(file, random.below(fs.statSync(file).size), 5000, 'garbage', random)
  },
}

test('the blocks of a table are found without its index, also after a damaged block', () => {
  const random = new SimRandom(2)
  for (const name of namesIn(original, /\.ldb$/)) {
    const table = fs.readFileSync(join(original, name))
    const data = blocksOfTable(table).data.map(({ offset, size }) => ({ offset, size }))
    expect(findDataBlocks(table)).toEqual(data)
    for (let round = 0; round < 10; round++) {
      const damaged = Buffer.from(table.subarray(0, table.length - random.below(9000)))
      for (let i = 0; i < 3; i++)
        damaged.set(random.chance(0.5) ? random.bytes(512) : new Uint8Array(512), random.below(damaged.length - 512))
      expect(findDataBlocks(damaged)).toEqual(data.filter((block) => isBlockIntact(damaged, block)))
    }
  }
})

test('an intact store is left as it is', async () => {
  const path = copy(true)
  expect(await salvaged(path)).toEqual({ content: model, losses: [], outdated: new Set() })
  expect(fs.readdirSync(join(path, '..'))).toEqual(['db'])
})

test.each(Object.keys(DAMAGES))('after a table is %s, every readable record is kept, and every outdated record is named', async (how) => {
  const random = new SimRandom(3)
  for (const name of namesIn(original, /\.ldb$/)) {
    const path = copy(false)
    const table = fs.readFileSync(join(path, name))
    DAMAGES[how]?.(join(path, name), random)
    const after = fs.existsSync(join(path, name)) ? fs.readFileSync(join(path, name)) : undefined
    const hit = blocksOfTable(table).data.filter((block) => !after || !isBlockIntact(after, block))
    const lost = new Set(hit.flatMap((block) => entriesOfBlock(table, block).map(([key]) => `${key.subarray(0, -8)}`)))
    await expect(nodeKv.open(path)).rejects.toMatchObject({ code: 'EIO' })
    const { content, losses, outdated } = await salvaged(path)
    const wrong = [...new Set([...model.keys(), ...content.keys()])].filter((key) => model.get(key) !== content.get(key))
    expect(wrong.filter((key) => !lost.has(key))).toEqual([])
    expect(wrong.filter((key) => content.has(key) && !outdated.has(key))).toEqual([])
    expect(losses).toEqual([expect.stringContaining(hit.length > 0 ? name : 'no loss')])
    if (after) expect(fs.readFileSync(join(`${path}.damaged-1`, name)).equals(after)).toBe(true)
    expect(await salvaged(path)).toEqual({ content, losses: [], outdated: new Set() })
  }
})

test('without CURRENT and the manifest, nothing is lost', async () => {
  const path = copy(false)
  for (const name of namesIn(path, /^(CURRENT|MANIFEST)/)) fs.rmSync(join(path, name))
  expect(await salvaged(path)).toMatchObject({ content: model, losses: [expect.stringContaining('no manifest')] })
})

test('the batches after a gap in a log are kept', async () => {
  const path = copy(false)
  damageSector(join(path, namesIn(path, /\.log$/).at(-1) as string), 100, 10, 'garbage', new SimRandom(4))
  const { content, losses } = await salvaged(path)
  expect(losses).toEqual([expect.stringContaining('any record may be outdated')])
  expect([...model].filter(([key, value]) => content.get(key) !== value).length).toBeLessThanOrEqual(25)
})

test('any damage to several files ends with a store that opens, invents no record, and is reported', async () => {
  for (const seed of seedsFor({ long: 20, campaign: 400 })) {
    const random = new SimRandom(seed)
    const path = copy(true)
    const files = fs.readdirSync(path, { recursive: true, encoding: 'utf8' }).filter((name) => name !== 'recovery')
    for (const name of files) {
      const damage = Object.values(DAMAGES)[random.below(5)]
      if (random.chance(0.3) && fs.statSync(join(path, name)).size > 0) damage?.(join(path, name), random)
    }
    const { content, losses } = await salvaged(path)
    expect([...content].filter(([key, value]) => !written.has(key + value))).toEqual([])
    // If a log and its copy both lose their ends, that looks like a crash.
    const isLogShorter = !fs.existsSync(`${path}.damaged-1`)
    if (!isLogShorter && [...model].some(([key, value]) => content.get(key) !== value))
      expect(losses.join(), `seed ${seed}`).not.toMatch(/^$|no loss/)
    expect((await salvaged(path)).content).toEqual(content)
  }
})

test('a salvage that is interrupted at any step gives the same result when it is repeated', async () => {
  const damaged = (): string => {
    const path = copy(true)
    fs.truncateSync(join(path, namesIn(path, /\.ldb$/)[1] as string), 20_000)
    for (const name of namesIn(join(path, 'recovery'), /\.(log|parity)$/)) fs.rmSync(join(path, 'recovery', name))
    return path
  }
  const expected = await salvaged(damaged())
  expect(expected.outdated.size).toBeGreaterThan(0)
  const real = { renameSync: fs.renameSync, appendFileSync: fs.appendFileSync }
  for (let step = 0, isInterrupted = true; isInterrupted; step++) {
    const path = damaged()
    let left = step
    for (const [name, call] of Object.entries(real) as [string, (...all: unknown[]) => void][]) {
      const failing = (...all: unknown[]): void => {
        if (left-- <= 0) throw Object.assign(new Error('injected'), { code: 'EROFS' })
        call(...all)
      }
      Object.assign(fs, { [name]: failing })
    }
    syncBuiltinESMExports()
    isInterrupted = await salvaged(path, false).then(
      () => false,
      () => true,
    )
    Object.assign(fs, real)
    syncBuiltinESMExports()
    await expect(nodeKv.open(path)).rejects.toMatchObject({ code: 'EIO' })
    expect(await salvaged(path)).toMatchObject({ content: expected.content, outdated: expected.outdated })
    expect(fs.readdirSync(join(path, '..'))).toEqual(['db', 'db.damaged-1'])
  }
})
