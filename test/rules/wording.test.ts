// The manual, messages, help, dashboard texts and comments use the field's standard terms. CONTRIBUTING.md describes the style.
import { expect, test } from 'vitest'
import { pages } from '../support/pages.ts'
import { blank, files, filesIn, lines, read } from './sources/reader.ts'

type Replacements = readonly (readonly [pattern: string, use: string])[]

/** Words that the project does not use in any text or comment. */
const RETIRED: Replacements = [
  ['doors?', 'interface, protocol or listener'],
  ['rooms?', 'module, or free space'],
  ['mend(?:s|ed|ing)?', 'fix or repair'],
  ['anew', 'again'],
  ['heed(?:s|ed|ing)?', 'honour'],
  ['amiss', 'wrong'],
  ['lies?', 'is stored'],
  ['(?:go|goes|going|went) on', 'continue'],
  ['work(?:s|ed|ing)? out', 'apply or compute'],
  ['travelled', 'wire bytes, or sent'],
  ['under way', 'in flight, or in progress'],
  ['(?:gives?|given|giving|gave) back', 'release'],
  ['at once', 'immediately, or concurrently'],
  ['for good', 'permanently'],
  ['whoever|somebody|one that|those that', 'a noun: the caller, the client, the monitor'],
]

/** Words that have legitimate uses in comments, but that made text for users vague. */
const RETIRED_FOR_USERS: Replacements = [
  ['tells|told|says', 'reports, returns or prints'],
  ['(?:process|daemon|program|command|cluster) (?:ends|ended)', 'exits or stops'],
  ['(?:last|first|later|it) counts', 'applies'],
  ['the page(?! cache)', 'the dashboard, or this page'],
  ['the way', 'the path, or how'],
]

/** Texts that contain a retired word, but that must not change. */
const FIXED_TEXTS: readonly string[] = [
  // A CRUSH bucket type, and Ceph's output of `osd pool stats`.
  "'room'",
  '`room`',
  'nothing is going on',
  // A deprecated export.
  '`Travelled`',
  // An earlier release wrote this line into ceph.conf.
  'Sepiola writes this part anew',
  // The trace hashes of simulated runs cover these texts.
  'damaged, is made anew from the others',
  'its log goes on to',
  'starts one that adds itself',
  'osd.context read anew',
]

const withoutFixedTexts = (file: string): string => FIXED_TEXTS.reduce((rest, text) => rest.replaceAll(text, ''), read(file))

/** Returns a problem for each retired word in the text. */
function findRetired(where: string, text: string, replacements: Replacements): string[] {
  const pattern = new RegExp(`(?<![\\w-])(?:${replacements.map(([words]) => `(${words})`).join('|')})(?![\\w-])`, 'gi')
  return [...text.matchAll(pattern)].map(({ 0: word, index, ...groups }) => {
    const use = replacements.find((_, i) => groups[i + 1] !== undefined)?.[1]
    return `${where}:${text.slice(0, index).split('\n').length}: replace '${word}' with: ${use}`
  })
}

/** Returns the strings of a source file, and optionally its comments. All other characters become spaces. */
function textOf(source: string, { withComments = false, isJsx = false } = {}): string {
  // `blank` cannot read JSX. Its user-facing texts are in plain TypeScript files, so an approximation is enough.
  if (isJsx)
    return source.replace(/(^ *(?:\/\/|\/?\*).*)|('.*?')|./gm, (all, comment, text) => (text || (comment && withComments) ? all : ' '))
  const code = blank(source, true)
  const text = withComments ? source : blank(source, false)
  return text.replace(/[^\n]/g, (character, index: number) => (code[index] === character ? ' ' : character))
}

function findInSource(file: string, replacements: Replacements, withComments: boolean): string[] {
  const source = withoutFixedTexts(file)
  // Separating text from code is slow, and most files have no match at all.
  if (findRetired(file, source, replacements).length === 0) return []
  return findRetired(file, textOf(source, { withComments, isJsx: file.endsWith('.tsx') }), replacements)
}

const manual = [...pages, ...['go', 'jest', 'node-test', 'pytest', 'vitest'].map((name) => `examples/${name}/README.md`)]
const isForUsers = (page: string): boolean => !/^(docs\/internals\/|proto\/|CONTRIBUTING)/.test(page)

test('retired words are found in prose and in strings, as whole words', () => {
  expect(findRetired('a', 'An outdoor headroom amendment.\nIt begins with no Door.', RETIRED)).toEqual([
    "a:2: replace 'Door' with: interface, protocol or listener",
  ])
  expect(findRetired('a', textOf("const says = 1 // it says\nthrow new Error('the map says so')"), RETIRED_FOR_USERS)).toEqual([
    "a:2: replace 'says' with: reports, returns or prints",
  ])
})

test('the manual uses no retired words', () => {
  const problems = manual.flatMap((page) =>
    findRetired(page, withoutFixedTexts(page), isForUsers(page) ? [...RETIRED, ...RETIRED_FOR_USERS] : RETIRED),
  )
  expect(lines(problems)).toBe('')
})

test('messages, help and dashboard texts use no vague words', () => {
  const problems = files.flatMap((file) => findInSource(file, RETIRED_FOR_USERS, false))
  expect(lines(problems)).toBe('')
})

test('the strings and comments of the sources use no retired words', () => {
  const problems = [
    ...[...files, ...filesIn('scripts')].flatMap((file) => findInSource(file, RETIRED, true)),
    ...['action.yml', 'Dockerfile', 'deploy/compose.yaml', 'deploy/kubernetes.yaml'].flatMap((file) =>
      findRetired(file, read(file), RETIRED),
    ),
  ]
  expect(lines(problems)).toBe('')
})

test('every fixed text is still in use', () => {
  const sources = [...files, ...manual].map(read)
  expect(FIXED_TEXTS.filter((text) => !sources.some((source) => source.includes(text)))).toEqual([])
})
