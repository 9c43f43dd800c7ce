// The rules that keep the library working under Jest, jsdom and fake timers, where the global classes and timers are not Node's own.
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'

const root = join(import.meta.dirname, '..', '..')
/** The command runs in a process of its own. */
const sources = ['src', 'cluster', 'proto']
  .flatMap((folder) => readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' }).map((file) => `${folder}/${file}`))
  .filter((file) => /\.[jt]s$/.test(file) && !file.startsWith('src/cli/') && file !== 'src/base/realms.ts')
  .map((file) => ({ file, code: readFileSync(join(root, file), 'utf8').replace(/^\s*(\/\/|\/?\*).*$/gm, '') }))

test('no value is tested with instanceof against a global class', () => {
  const found = sources.flatMap(({ file, code }) =>
    [...code.matchAll(/\binstanceof (\w+)/g)]
      // Errors such as SyntaxError and RangeError come from the engine, in the realm of the code that catches them.
      .filter(
        ([, name = '']) => name in globalThis && !/.Error$/.test(name) && !new RegExp(`class ${name}\\b|import .*\\b${name}\\b`).test(code),
      )
      .map(([use]) => `${file}: '${use}' fails for values of another realm; use isBytes, isError or the like from src/base/realms.ts`),
  )
  expect(found).toEqual([])
})

test('timers come from node:timers, because a test environment replaces the global ones', () => {
  const usesGlobal = ({ code }: { code: string }): boolean =>
    /(?<![\w.#])set(Timeout|Interval)\(/.test(code) && !code.includes("'node:timers'")
  expect(sources.filter(usesGlobal).map(({ file }) => file)).toEqual([])
})
