// fs.glob compared with Node's: the same paths for the same patterns, and the same matches for a pattern of a single name.
import { matchesGlob } from 'node:path'
import { pathToFileURL } from 'node:url'
import { describe, expect, test } from 'vitest'
import { FileSystem } from '../../../../src/cephfs/node/file-system.ts'
import { expandBraces, parseGlob } from '../../../../src/cephfs/node/glob-pattern.ts'
import { any, compareWithNode, type Fs, type Step } from '../../../support/fs-differential.ts'
import { MdsHarness } from '../../../support/mds-harness.ts'

async function tree(fs: Fs, at: (name: string) => string): Promise<void> {
  for (const path of [
    'a/b/c/d.ts',
    'a/b/x.js',
    'a/x.ts',
    'a/.hidden/y.ts',
    '.dot/z.ts',
    'n/node_modules/p/i.js',
    'n/i.js',
    'top.ts',
    '[x].ts',
    'b.{c}',
    'lib/deep/er/i.ts',
  ]) {
    await fs.mkdir(at(path.replace(/\/?[^/]*$/, '')), { recursive: true })
    await fs.writeFile(at(path), '')
  }
  await fs.symlink('../a', at('lib/to-a'))
  await fs.symlink('..', at('lib/deep/ring'))
}
const all = async (found: AsyncIterable<unknown>, base: string): Promise<unknown[]> => {
  const paths: unknown[] = []
  for await (const one of found) {
    const { name, parentPath } = one as { name?: string; parentPath?: string }
    paths.push(typeof one === 'string' ? one.replace(base, '<base>') : `${parentPath?.replace(base, '<base>')}/${name}`)
  }
  return paths.sort()
}
const patterns = [
  ...[
    '*',
    '*.ts',
    '**',
    '**/*.ts',
    'a/**',
    'a/**/*.ts',
    '**/b/**',
    '**/x.*',
    'a/b/*',
    'a/*/x.js',
    '*/',
    'a/',
    '**/',
    'a/b/x.js',
    'nothing',
    'nothing/*',
  ],
  ...['./*', './a/*', './**/*.js', '.', './', 'a/../top.ts', 'a/./b/*', 'a//b/*.js', '*/../top.ts'],
  ...[
    '{a,lib}/**/*.ts',
    '{top,none}.ts',
    '**/{x,y}.{ts,js}',
    'a/{b,.hidden}/*',
    '[[]x].ts',
    '[!a]*.ts',
    '+(t|o|p).ts',
    '!(a|n|lib)',
    '@(a|n)/*',
    '?.{c}',
  ],
  ...['.*', '.*/*', '**/.*', '**/.hidden/*', 'a/.hidden/**', 'lib/to-a/*', 'lib/*/x.ts', 'lib/**', 'lib/to-a/**/*.js', 'a\\b\\x.js'],
]
const options: Record<string, object> = {
  'exclude a directory': { exclude: ['**/node_modules/**', 'lib/**'] },
  'exclude names': { exclude: ['**/*.js', 'a/b'] },
  'exclude by a function': { exclude: (name: string) => name === 'node_modules' || name === 'a' },
  'exclude by a path': { exclude: (path: string) => path === 'a/b' },
  'with types': { withFileTypes: true },
  'exclude an entry': { withFileTypes: true, exclude: (entry: { name: string }) => entry.name === 'b' },
  'follow links': { followSymlinks: true },
}
const glob =
  (pattern: unknown, more: object = {}): Step =>
  async (fs, at) => {
    await tree(fs, at)
    return all(fs.glob(any(pattern), { cwd: at(''), ...more }), at('').slice(0, -1))
  }

describe('beside node:fs/promises', () => {
  const compare = compareWithNode()
  test.concurrent.for(patterns)('%s', (pattern, context) => compare(context, glob(pattern)))
  test.concurrent.for(Object.entries(options))('%s', ([, more], context) => compare(context, glob('**/*.[jt]s', more)))
  // Node 24 descends into links here, and later versions do not.
  test('**/* gives links, and nothing below them', async () => {
    const fs = await FileSystem.mountOn((await MdsHarness.create()).port())
    await fs.mkdir('/t/a/b', { recursive: true })
    await fs.symlink('a', '/t/link')
    expect(await all(fs.glob('**/*', { cwd: '/t' }), '-')).toEqual(['a', 'a/b', 'link'])
    expect(await all(fs.glob('**/*', { cwd: '/t', followSymlinks: true }), '-')).toEqual(['a', 'a/b', 'link', 'link/b'])
    expect(await all(fs.glob('**/*', { cwd: '/t', maxDepth: 1 }), '-')).toEqual(['a', 'link'])
    expect(await all(fs.glob('**/link/b', { cwd: '/t' }), '-')).toEqual(['link/b'])
    expect(await all(fs.glob('*', { cwd: '/t', exclude: (name) => name === 'link' }), '-')).toEqual(['a'])
    await fs.unmount()
  })
  test('several patterns, a URL, an absolute pattern', async (context) => {
    await compare(context, glob(['*.ts', '**/*.ts', 'a/**']))
    await compare(context, async (fs, at) => all(fs.glob('../f*', { cwd: at('dir') }), ''))
    await compare(context, async (fs, at) => all(fs.glob('*', any({ cwd: pathToFileURL(at('dir')) })), at('')))
    await compare(context, async (fs, at) => all(fs.glob(`${at('dir')}/**`), at('')))
    await compare(context, async (fs, at) => all(fs.glob('*', { cwd: at('missing') }), at('')))
  })
  test('wrong arguments', async (context) => {
    const wrong: [unknown, object?][] = [
      [5],
      [['a', 5]],
      [undefined],
      ['a', { exclude: 5 }],
      ['a', { exclude: [5] }],
      ['a', { followSymlinks: 1 }],
    ]
    for (const [pattern, more] of wrong) await compare(context, async (fs) => all(fs.glob(any(pattern), any(more)), ''))
  })
})

/** Undefined where Node makes an expression of the pattern that is none. */
function nodeMatches(name: string, pattern: string): boolean | undefined {
  try {
    return matchesGlob(name, pattern)
  } catch {
    return undefined
  }
}
test('a pattern matches the names that Node lets it match', () => {
  const names = [
    'a',
    'b',
    'ab',
    'abc',
    '.a',
    'a.txt',
    '.txt',
    'a]',
    '[',
    '-',
    'a-b',
    '12',
    'x{a}',
    'aa',
    'aaa',
    'A',
    'Ü',
    'a b',
    '!a',
    'a|b',
    '02',
  ]
  const pieces = [
    'a',
    'b',
    '*',
    '?',
    '.',
    '[ab]',
    '[!a]',
    '[a-c]',
    '[]a]',
    '[a-]',
    '[[:alpha:]]',
    '[',
    '+(a|b)',
    '*(a|b)',
    '?(a)',
    '@(a|bc)',
    '.txt',
    '{a,b}',
    '{1..3}',
    '{01..03}',
    '{a}',
    '{,a}',
    '!',
    '-',
    '+(a|b*)',
  ]
  let state = 1
  const pick = <T>(list: readonly T[]): T => {
    state = (Math.imul(state, 1103515245) + 12345) & 0x7fffffff
    return list[(state >> 8) % list.length] as T
  }
  for (let i = 0; i < 4000; i++) {
    const pattern = Array.from({ length: 1 + (i % 4) }, () => pick(pieces)).join('')
    const name = pick(names)
    // Node lets a group that may be empty hide a dot at the beginning.
    if (/\*\*/.test(pattern) || (name.startsWith('.') && /[?*]\(/.test(pattern))) continue
    const matches = parseGlob(pattern).some(
      ([part, ...rest]) => rest.length === 0 && (typeof part === 'function' ? part(name) : part === name),
    )
    expect(matches, `${pattern} ${name}`).toBe(nodeMatches(name, pattern) ?? matches)
  }
})

test('a pattern that bash would take forever to match or expand returns immediately', () => {
  const [[part] = []] = parseGlob('+(+(a|aa)|*(a*))*a*a*a*ab')
  expect((part as (name: string) => boolean)('a'.repeat(250))).toBe(false)
  expect(expandBraces('{1..9}{a..j}')).toHaveLength(90)
  expect(() => parseGlob('{1..99999}{1..99999}')).toThrow('more than 100,000 patterns')
})
