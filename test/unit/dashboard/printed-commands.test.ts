// The one function through which the console prints a command, and the rule that nothing bypasses it.
// test/browser/printed-commands.release.test.ts runs the commands of each view.
import { execFileSync } from 'node:child_process'
import { globSync, readFileSync } from 'node:fs'
import { join, relative } from 'node:path'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { printedCommand, withFolder } from '../../../dashboard/contract/printed-commands.ts'
import { root } from '../../support/program.ts'

test.skipIf(process.platform === 'win32')('a shell passes any folder, endpoint, argument and input on unchanged', async () => {
  const text = fc.string({ unit: fc.constantFrom(...'a=-~#!$`\\"\'*?[]{}()<>|&;% \t\n名'), minLength: 1 })
  const cases = await fc.sample(fc.tuple(fc.constantFrom('sepiola', 'aws'), text, fc.array(text), text), { seed: 1, numRuns: 100 })
  const programs = ['sepiola', 'aws'].map((name) => `${name}() { printf '%s\\0' "$@"; cat; printf '\\0'; }`)
  const lines = cases.map(([program, where, words, input]) => printedCommand({ program, words, input }, { dir: where, endpoint: where }))
  const passed = execFileSync('sh', ['-c', [...programs, ...lines].join('\n')], { encoding: 'utf8' })
  const expected = cases.flatMap(([program, where, words, input]) => [
    program === 'aws' ? '--endpoint-url' : '--dir',
    where,
    ...words,
    input,
  ])
  expect(passed.split('\0').slice(0, -1)).toEqual(expected)
})

test('each command that a message quotes gets the folder once', () => {
  expect(withFolder("Run 'sepiola damage ls', “sepiola df” or 'sepiola df --dir x'; sepiola is running", '/srv/data')).toBe(
    "Run 'sepiola --dir /srv/data damage ls', “sepiola --dir /srv/data df” or 'sepiola df --dir x'; sepiola is running",
  )
})

test('only the kit prints a command, and a text that quotes one is completed with the folder', () => {
  const page = join(root, 'dashboard/page')
  const sources = globSync(join(page, '**/*.ts*')).map((file) => ({ name: relative(page, file), text: readFileSync(file, 'utf8') }))
  const printing = sources.filter(({ text }) => /class="command"|<(?:code|pre)>[{`']*(?:sepiola|aws|mc) /.test(text))
  // The laboratory's command replays a simulation, which needs no cluster.
  expect(printing.map(({ name }) => name).sort()).toEqual([join('kit', 'commands.tsx'), join('lab', 'panels', 'verdict.tsx')])
  const all = sources.map(({ text }) => text).join('')
  for (const line of all.split('\n').filter((one) => /“(?:sepiola|aws|mc) [a-z]/.test(one)))
    expect(all.includes(`pasteable(text.${line.trim().split(':')[0]})`), line).toBe(true)
})
