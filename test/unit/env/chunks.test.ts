import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, test } from 'vitest'
import { cacheFolder } from '../../../src/env/node/chunks/cache-folder.ts'
import { CodeCache } from '../../../src/env/node/chunks/code-cache.ts'
import { linker } from '../../../src/env/node/chunks/linker.ts'

let dir: string
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), 'sepiola-chunks-'))
})
afterEach(() => rmSync(dir, { recursive: true }))

function chunk(name: string, ...lines: string[]): string {
  writeFileSync(join(dir, name), lines.join('\n'))
  return join(dir, name)
}

describe.each([false, true])('the linker, with source maps: %s', (usesSourceMaps) => {
  test('runs each chunk once, with the variables of a CommonJS module and the given packages', () => {
    const log = chunk('log.cjs', 'module.exports = ["log"]')
    chunk('effect.cjs', 'require("./log.cjs").push("effect")')
    const main = chunk(
      'main.cjs',
      'require("./effect.cjs")',
      'exports.facts = [require("package").given, __filename, require("node:path").join]',
    )
    const link = linker(new CodeCache(), usesSourceMaps)
    for (const given of [7, 8]) expect(link(main, { package: { given } })).toEqual({ facts: [given, main, join] })
    expect(link(log)).toEqual(['log', 'effect'])
  })

  test('links chunks that require each other', () => {
    chunk('other.cjs', 'exports.main = require("./main.cjs")')
    const main = linker(new CodeCache(), usesSourceMaps)(chunk('main.cjs', 'exports.self = require("./other.cjs").main'))
    expect(main['self']).toBe(main)
  })

  test('reports the line at which a chunk fails, each time it is loaded', () => {
    const main = chunk('main.cjs', '', 'throw new Error(new Error().stack)')
    const link = linker(new CodeCache(), usesSourceMaps)
    expect(() => link(main)).toThrow(`${main}:2:`)
    expect(() => link(main)).toThrow(`${main}:2:`)
  })
})

describe('the code cache', () => {
  const file = (): string => join(dir, 'cache')
  /** As a process of its own would. @returns what the chunk answers, and whether the file was written. */
  function run(path: string): [answer: unknown, isWritten: boolean] {
    const inode = (): number | undefined => statSync(file(), { throwIfNoEntry: false })?.ino
    const before = inode()
    const cache = new CodeCache()
    cache.open(file())
    const answer = (linker(cache)(path)['answer'] as () => unknown)()
    cache.close()
    return [answer, inode() !== before]
  }
  const answering = (name: string, n: number): string => chunk(name, `exports.answer = () => ${n}`)

  test('is written when it lacks a chunk, and keeps the chunks that this process did not load', () => {
    const [one, two] = [answering('one.js', 1), answering('two.js', 2)]
    expect([one, one, two, one, two].map(run)).toEqual([
      [1, true],
      [1, false],
      [2, true],
      [1, false],
      [2, false],
    ])
  })

  test('runs no code of an earlier source, though that was as long', () => {
    run(answering('one.js', 1))
    expect(run(answering('one.js', 2))).toEqual([2, true])
  })

  test('is rebuilt when it is damaged or truncated', () => {
    const one = answering('one.js', 1)
    run(one)
    const whole = readFileSync(file())
    const flipped = Buffer.from(whole.map((byte, at) => (at === whole.length - 40 ? ~byte : byte)))
    for (const damaged of [flipped, whole.subarray(0, -1), Buffer.alloc(0), Buffer.alloc(whole.length)]) {
      writeFileSync(file(), damaged)
      expect(run(one)).toEqual([1, true])
    }
  })

  test('stays usable while another process replaces it', () => {
    const one = answering('one.js', 1)
    const two = answering('two.js', 2)
    for (const path of [one, two]) run(path)
    const cache = new CodeCache()
    cache.open(file())
    run(answering('one.js', 111))
    const { ino } = statSync(file())
    expect((linker(cache)(two)['answer'] as () => unknown)()).toBe(2)
    cache.close()
    expect(statSync(file()).ino).toBe(ino)
  })

  test('is done without where it cannot be written', () => {
    const cache = new CodeCache()
    cache.open(join(dir, 'gone', 'cache'))
    expect(linker(cache)(answering('one.js', 1))).toHaveProperty('answer')
    expect(() => cache.close()).not.toThrow()
  })

  test('removes its own old files when it is written, and no others', () => {
    const [old, recent, foreign] = [chunk('osd-1f'), chunk('osd-2e'), chunk('notes.txt')]
    for (const path of [old, foreign]) utimesSync(path, 0, 0)
    run(answering('one.js', 1))
    expect([old, recent, foreign].map(existsSync)).toEqual([false, true, true])
  })

  test('has no folder when it is switched off, or where others could write', () => {
    expect(cacheFolder({}, dir)).toContain(join(dir, 'node_modules', '.cache'))
    expect(statSync(join(dir, 'node_modules')).mode & 0o777, 'other accounts resolve dependencies through it').toBe(0o755)
    const variables = { NODE_COMPILE_CACHE: dir }
    const folder = cacheFolder(variables, '') as string
    expect(statSync(folder).mode & 0o777).toBe(0o700)
    expect(cacheFolder({ ...variables, NODE_DISABLE_COMPILE_CACHE: '1' }, '')).toBeUndefined()
    chmodSync(folder, 0o770)
    expect(cacheFolder(variables, '')).toBeUndefined()
    rmSync(folder, { recursive: true })
    mkdirSync(join(dir, 'elsewhere'), { mode: 0o700 })
    symlinkSync(join(dir, 'elsewhere'), folder)
    expect(cacheFolder(variables, '')).toBeUndefined()
  })
})
