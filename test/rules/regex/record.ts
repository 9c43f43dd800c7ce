// `npm run gen -- regex`: records which of the product's regular expressions are linear, so that the rule need not analyse them again.
import { readFileSync, writeFileSync } from 'node:fs'
import { literalOf, patternsOfProduct, problemOf, repeats, VERDICTS_FILE } from './analyse.ts'

const known = new Set(readFileSync(VERDICTS_FILE, 'utf8').split('\n'))
const linear = new Set<string>()
for (const { file, line, pattern } of patternsOfProduct()) {
  if (!pattern || !repeats(pattern)) continue
  const literal = literalOf(pattern)
  const problem = known.has(literal) || linear.has(literal) ? undefined : await problemOf(pattern)
  if (problem) console.error(`${file}:${line} ${literal} ${problem}`)
  else linear.add(literal)
}
writeFileSync(VERDICTS_FILE, `${[...linear].sort().join('\n')}\n`)
