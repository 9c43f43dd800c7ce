// Usage: node output-matches.ts OUTPUT_FILE PATTERN_FILE. Exits with 0 if a sample's output matches the pattern of its page.
import { readFileSync } from 'node:fs'
import { matchesPattern } from '../support/pages.ts'

const [output = '', pattern = ''] = process.argv.slice(2).map((file) => readFileSync(file, 'utf8'))
process.exitCode = matchesPattern(output, pattern) ? 0 : 1
