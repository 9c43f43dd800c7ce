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
import { pathToFileURL } from 'node:url'
import { afterEach, beforeEach, describe, expect, test } from 'vitest'
import { assertLinkable } from '../../../scripts/build-entries.ts'
import { cacheFolder } from '../../../src/env/node/chunks/cache-folder.ts'
import { CodeCache } from '../../../src/env/node/chunks/code-cache.ts'
import { linker } from '../../../src/env/node/chunks/linker.ts'
import { FIRST_LINE } from '../../../src/env/node/chunks/script.ts'

let dir: string
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), 'sepiola-chunks-'))
})
afterEach(() => rmSync(dir, { recursive: true }))

const textOf = (...lines: string[]): string => [FIRST_LINE, ...lines, ''].join('\n')
function chunk(name: string, ...lines: string[]): string {
  writeFileSync(join(dir, name), textOf(...lines))
  return join(dir, name)
}

describe('the linker', () => {
  test('runs each chunk once, after its imports, with the names that a module has', async () => {
    chunk('log.js', 'var ran = ["log"];', 'export { ran, ran as default };')
    chunk('effect.js', 'import { ran } from "./log.js";', 'ran.push("effect");')
    chunk('late.js', 'import { default as log } from "./log.js";', 'log.push("late");', 'export { log };')
    const main = chunk(
      'main.js',
      'import { ran as order } from "./log.js";',
      'import "./effect.js";',
      'import { given } from "package";',
      'var later = () => import("./late.js");',
      'var facts = [given, import.meta.url, require("node:path").join, this];',
      'export { order, later, facts };',
    )
    const link = linker(new CodeCache())
    const { order, later, facts } = link(main, { package: { given: 7 } })
    expect(facts).toEqual([7, pathToFileURL(main).href, join, undefined])
    expect(order).toEqual(['log', 'effect'])
    expect(await (later as () => Promise<unknown>)()).toEqual({ log: ['log', 'effect', 'late'] })
    expect(link(main)['order']).toBe(order)
  })

  test('leaves each line its number', () => {
    chunk('other.js')
    const main = chunk('main.js', 'import "./other.js";', 'throw new Error(new Error().stack);')
    expect(() => linker(new CodeCache())(main)).toThrow(`${pathToFileURL(main).href}:3:`)
  })

  test.each([
    ['an exported variable that changes', ['var n = 0;', 'var next = () => n++;', 'export { n, next };']],
    ['one that is set later', ['var n;', 'function init() { n = 1 }', 'export { n, init };']],
    ['a string that looks like an import', ['var text = "import(1)";']],
    ['more of import.meta', ['var folder = import.meta.dirname;']],
    ['a wait while it is loaded', ['await Promise.resolve();']],
    ['an import among its statements', ['var n = 0;', 'import "./other.js";']],
  ])('is given no chunk with %s: the build refuses it', (_, lines) => {
    expect(() => assertLinkable('chunk.js', textOf(...lines))).toThrow(/^chunk\.js/)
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
  const answering = (name: string, n: number): string => chunk(name, `var answer = () => ${n};`, 'export { answer };')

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
