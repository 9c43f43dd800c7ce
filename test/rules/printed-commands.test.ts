// A command that a message suggests can be pasted into a shell: each name or path in it is quoted.
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'

const root = join(import.meta.dirname, '..', '..')
const files = ['src', 'cluster', 'dashboard/server']
  .flatMap((folder) => readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' }).map((file) => `${folder}/${file}`))
  .filter((file) => file.endsWith('.ts'))

const QUOTED = /^(commandWord|shellWord)\(/
/** Expressions that hold the program's own command words, a number, a daemon's name, or flags that are already quoted. */
const NEEDS_NO_QUOTES = /^(verb|words|name|daemon|id|at|running\.id|layout\.mons\.length \+ 1|tool\.name .*|full\(tool, .*)$/

/** The expressions that are interpolated into a command between single quotes. */
const unquotedIn = (source: string): string[] =>
  [...source.matchAll(/'(?:sepiola|ceph) [^'\n]*/g)]
    .flatMap(([command]) => [...command.matchAll(/\$\{([^}]*)/g)].map(([, expression = '']) => expression))
    .filter((expression) => !QUOTED.test(expression) && !NEEDS_NO_QUOTES.test(expression))

test('suggested commands quote the names and paths in them', () => {
  expect(unquotedIn(`\`create it with 'sepiola osd pool create \${pool}'\``)).toEqual(['pool'])
  const offenders = files.flatMap((file) =>
    unquotedIn(readFileSync(join(root, file), 'utf8')).map((expression) => `${file}: pass ${expression} through commandWord or shellWord`),
  )
  expect(offenders).toEqual([])
})
