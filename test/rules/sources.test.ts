// Rules for source files: no direct use of clocks, timers or randomness, and no dead files.
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { entryPoints, programEntries, separateEntries } from '../../scripts/build/manifest.ts'
import { isShell } from './sources/modules.ts'
import { blank, files, importsOf, isLocal, lines, read, root, target } from './sources/reader.ts'

const banned: readonly { readonly what: RegExp; readonly name: string; readonly use: string }[] = [
  { name: 'Date.now', what: /\bDate\.now\b/, use: 'env.clock.now()' },
  { name: 'new Date()', what: /\bnew Date\(\s*\)/, use: 'new Date(env.clock.now())' },
  { name: 'Date()', what: /(?<!new )(?<![\w.])Date\(/, use: 'env.clock.now()' },
  { name: 'performance', what: /(?<![\w.])performance\./, use: 'env.clock.monotonic()' },
  { name: 'setTimeout', what: /(?<![\w.#])setTimeout\(/, use: 'env.timers.after' },
  { name: 'setInterval', what: /(?<![\w.#])setInterval\(/, use: 'env.timers.every' },
  { name: 'setImmediate', what: /(?<![\w.#])setImmediate\(/, use: 'env.timers.soon' },
  { name: 'queueMicrotask', what: /(?<![\w.#])queueMicrotask\(/, use: 'env.timers.soon' },
  { name: 'AbortSignal.timeout', what: /\bAbortSignal\.timeout\b/, use: 'env.timers.after and an AbortController' },
  { name: 'Math.random', what: /\bMath\.random\b/, use: 'env.random.float() or below()' },
  { name: 'global crypto', what: /(?<![\w.#'"/])(?:globalThis\.)?crypto\.(?:random|getRandom|subtle)/, use: 'env.random.bytes()' },
  { name: 'process', what: /(?<![\w.#])process\.(?!send\b.*\bnever)/, use: 'arguments handed down from the entry point' },
  { name: 'console', what: /(?<![\w.#])console\./, use: 'env.log or the logger handed in' },
  { name: 'fetch', what: /(?<![\w.#])fetch\(/, use: 'env.network' },
  { name: 'WeakRef', what: /\b(?:WeakRef|FinalizationRegistry)\b/, use: 'an explicit close()' },
  { name: 'eval', what: /(?<![\w.#])eval\(|\bnew Function\(/, use: 'code' },
]
/** The permitted uses of banned names, as "file: name", each with its reason. */
const bannedExceptions: Readonly<Record<string, string>> = {
  'src/env/sim/scheduler.ts: setImmediate': 'drives virtual time: Node runs all microtasks between two immediates',
  'src/base/unknown-names.ts: process': 'a warning is for the program, and the functions that check options have no Env',
  'src/base/log.ts: process': '`processLog` is the log of code that has no Env',
  'src/store/memory/store.ts: queueMicrotask': 'without an Env, a group is what one turn queued',
}

describe('banned', () => {
  test('clocks, timers, randomness and the process reach code through its Env alone', () => {
    const problems = files
      .filter((file) => !isShell(file))
      .flatMap((file) => {
        const code = blank(read(file), true)
        return banned.flatMap(({ name, what, use }) =>
          bannedExceptions[`${file}: ${name}`] || !what.test(code)
            ? []
            : code.split('\n').flatMap((line, n) => (what.test(line) ? [`${file}:${n + 1}: ${name} is banned, use ${use}`] : [])),
        )
      })
    expect(lines(problems)).toBe('')
  })
  test('every exception is still needed', () => {
    const unused = Object.keys(bannedExceptions).filter((key) => {
      const [file, name] = key.split(': ') as [string, string]
      const rule = banned.find((b) => b.name === name)
      return !existsSync(join(root, file)) || !rule?.what.test(blank(read(file), true))
    })
    expect(unused).toEqual([])
  })
  test('nothing is left for later', () => {
    const later = new RegExp(`\\b(${['TO' + 'DO', 'FIX' + 'ME', 'X' + 'XX'].join('|')})\\b`)
    expect(lines(files.filter((file) => later.test(read(file))))).toBe('')
  })
})

describe('files', () => {
  test('each is reached from an entry point', () => {
    const reached = new Set<string>()
    const visit = (file: string): void => {
      if (reached.has(file)) return
      reached.add(file)
      if (/\.tsx?$/.test(file)) for (const i of importsOf(file).filter(isLocal)) visit(target(i))
    }
    for (const entry of [entryPoints, programEntries, separateEntries].flatMap(Object.values)) visit(entry)
    expect(lines(files.filter((file) => !reached.has(file)))).toBe('')
  })
  test('package.json exports what the build produces', () => {
    const { exports } = JSON.parse(read('package.json')) as {
      exports: Record<string, Record<string, string> | string>
    }
    const exported = Object.values(exports).flatMap((e) =>
      typeof e === 'string' ? [] : ['require', 'bun', 'deno', 'module', 'default'].map((condition) => e[condition]),
    )
    const built = Object.keys(entryPoints).flatMap((name) => [
      `./dist/${name}.cjs`,
      ...Array(3).fill(`./dist/chunks/${name}.js`),
      `./dist/${name}.js`,
    ])
    expect(exported.sort()).toEqual(built.sort())
  })
})
