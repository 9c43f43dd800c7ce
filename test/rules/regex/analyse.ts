// Decides whether a regular expression takes linear time on every text, with recheck.
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { check, type Parameters } from 'recheck'
import { findPatterns, type Occurrence, type Pattern } from './find.ts'

const root = join(import.meta.dirname, '..', '..', '..')
/** Expressions that were found linear before. Analysing all of them takes a minute, so only the release run does. */
export const VERDICTS_FILE = join(import.meta.dirname, 'linear.txt')

/** Without time limits, the verdict does not depend on the machine's load. */
const PARAMETERS: Parameters = {
  timeout: null,
  attackTimeout: null,
  incubationTimeout: null,
  seedingTimeout: null,
  recallTimeout: -1,
  randomSeed: 0,
}

export const literalOf = ({ source, flags }: Pattern): string => String(new RegExp(source, flags))

/** Without `*`, `+` or a range of counts, the work at each position of the text is constant. */
export const repeats = ({ source }: Pattern): boolean => /[*+]|\{\d+,/.test(source.replace(/\\./g, ''))

export function patternsOfProduct(): (Occurrence & { readonly file: string })[] {
  return ['src', 'cluster', 'dashboard', 'proto']
    .flatMap((folder) => readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' }).map((file) => `${folder}/${file}`))
    .filter((file) => /(?<!\.d)\.(tsx?|js)$/.test(file))
    .flatMap((file) => findPatterns(file, readFileSync(join(root, file), 'utf8')).map((found) => ({ file, ...found })))
}

/** @returns why the expression is not linear, or undefined. */
export async function problemOf({ source, flags }: Pattern): Promise<string | undefined> {
  const verdict = await check(source, flags, PARAMETERS)
  if (verdict.status === 'safe') return undefined
  if (verdict.status === 'unknown') return `cannot be analysed (${JSON.stringify(verdict.error)}): simplify it`
  return `takes ${verdict.complexity.summary} time on ${verdict.attack.pattern}`
}

/** @param known the literals of expressions that need no analysis. */
export async function problemsOf(occurrences: ReturnType<typeof patternsOfProduct>, known: readonly string[]): Promise<string[]> {
  const linear = new Set(known)
  const problems: string[] = []
  for (const { file, line, pattern } of occurrences) {
    if (!pattern) problems.push(`${file}:${line} builds a regular expression at run time: use string methods or a constant expression`)
    if (!pattern || !repeats(pattern) || linear.has(literalOf(pattern))) continue
    const problem = await problemOf(pattern)
    if (problem) problems.push(`${file}:${line} ${literalOf(pattern)} ${problem}`)
    else linear.add(literalOf(pattern))
  }
  return problems
}
