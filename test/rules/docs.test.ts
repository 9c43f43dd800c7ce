// Rules over the manual: links are valid, and every page is listed. test/samples runs the samples.
import { readdirSync, readFileSync } from 'node:fs'
import { dirname, join, relative } from 'node:path'
import { expect, test } from 'vitest'
import { GROUPS } from '../../scripts/tasks.ts'
import { HEALTH_CODES, isHealthCode } from '../../src/base/commands/health-codes.ts'
import { anchorsOf, brokenLinks, isAsShown, pages, promisedLines, readPage, root, samplesOf } from '../support/pages.ts'

test('every link and every file name on a page refers to something that exists', () => {
  expect(pages.flatMap(brokenLinks)).toEqual([])
})

test('every page is listed in the nearest index', () => {
  const indexAbove = (path: string): string => {
    const index = `${dirname(path)}/README.md`
    return index !== path && pages.includes(index) ? index : indexAbove(dirname(path))
  }
  const missing = pages
    .filter((page) => page.startsWith('docs/') && page !== 'docs/README.md')
    .filter((page) => !readPage(indexAbove(page)).includes(`](${relative(dirname(indexAbove(page)), page)})`))
  expect(missing).toEqual([])
})

test('every npm script that a page names exists', () => {
  const { scripts } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as { scripts: Record<string, string> }
  const named = pages.flatMap((page) =>
    [...readPage(page).matchAll(/npm run (?:--silent )?([\w:-]+)/g)].map(([, script]) => `${page}: ${script}`),
  )
  expect(named.filter((one) => !((one.split(': ')[1] as string) in scripts))).toEqual([])
})

test('every task that a page names exists', () => {
  const named = pages.flatMap((page) => [...readPage(page).matchAll(/npm run (check|gen|bench|tool) -- ([a-z][\w-]*)/g)])
  expect(named.filter(([, group, name]) => !GROUPS[group!]?.tasks[name!]).map(([command]) => command)).toEqual([])
})

test('the table of health codes lists exactly the declared codes, and a daemon raises each code', () => {
  const sources = ['src/mon', 'src/mds']
    .flatMap((dir) => readdirSync(join(root, dir), { recursive: true, encoding: 'utf8' }).map((file) => join(root, dir, file)))
    .filter((file) => file.endsWith('.ts'))
    .map((file) => readFileSync(file, 'utf8'))
    .join('\n')
  expect(HEALTH_CODES.filter((code) => !new RegExp(`['\`]${code}[':]`).test(sources))).toEqual([])
  const rows = readPage('docs/reference/health-codes.md')
    .split('\n')
    .filter((line) => /^\| `[A-Z]+_/.test(line))
  const listed = rows.flatMap((line) => [...(line.split('|')[1] as string).matchAll(/`([A-Z_]+)`/g)].map(([, code]) => code as string))
  expect(HEALTH_CODES.filter((code) => !listed.includes(code))).toEqual([])
  expect(listed.filter((code) => !isHealthCode(code))).toEqual([])
})

test('samples are read with their notes and their expected output', () => {
  const page = [
    '<!-- needs: qemu-img -->',
    '<!-- given: mkdir a -->',
    '```sh',
    'ls',
    '```',
    '',
    '```text',
    'a',
    '```',
    'Then:',
    '```ts',
    'f()',
    '```',
    '',
  ]
  expect(samplesOf(page.join('\n'))).toEqual([
    { line: 3, language: 'sh', text: 'ls\n', notes: { given: 'mkdir a', needs: 'qemu-img' }, prints: 'a\n' },
    { line: 11, language: 'ts', text: 'f()\n', notes: {}, prints: undefined },
  ])
  expect(promisedLines('console.log(a) // 1\nf() // 2\n')).toEqual(['1'])
})

test('output must match the page, except for ellipses and column widths', () => {
  expect(isAsShown('ID  UP\n0    3\n', 'ID UP\n0  3\n')).toBe(true)
  expect(isAsShown('ID  UP\n0    4\n', 'ID UP\n0  3\n')).toBe(false)
  expect(isAsShown('ID  UP\n0    4\n', 'ID UP\n0  3\n', { numbers: 'differ' })).toBe(true)
  expect(isAsShown('a\nb\nc in 3 s\n', 'a\n...\nc in ... s\n')).toBe(true)
  expect(isAsShown('a\nb\n', 'a\n')).toBe(false)
})

test('headings have the anchors that GitHub gives them', () => {
  expect([...anchorsOf('# A, `b` & c\n## X\n## X\n```sh\n# no\n```\n## [l](m.md) 10,000')]).toEqual(['a-b--c', 'x', 'x-1', 'l-10000'])
})
