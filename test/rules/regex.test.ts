// The rule that no text can stall a daemon in a regular expression: each takes linear time. There are no exceptions.
import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { literalOf, patternsOfProduct, problemOf, problemsOf, repeats, VERDICTS_FILE } from './regex/analyse.ts'
import { findPatterns } from './regex/find.ts'

test('every regular expression is constant and takes linear time', async () => {
  const occurrences = patternsOfProduct()
  expect(occurrences.length).toBeGreaterThan(300)
  expect(await problemsOf(occurrences, readFileSync(VERDICTS_FILE, 'utf8').split('\n'))).toEqual([])
})

test.each([/(a+)+$/, /\/+$/, /^\d+\.?\d*$/, /<a>(.*?)<\/a>/gs, /\s*,(?=x)/])('the analyser refuses %s', async (pattern) => {
  expect(repeats(pattern)).toBe(true)
  expect(await problemOf(pattern)).toMatch(/^takes/)
})

test('expressions are found in literals, RegExp calls and the string methods that compile their argument', () => {
  const text = ["const A = 'a+'", "new RegExp(A + '$', 'i')", 'RegExp(given)', "text.match('b*')", 'text.search(given)', 'text.match(/c/g)']
  expect(findPatterns('sample.ts', text.join('\n')).map(({ line, pattern }) => [line, pattern && literalOf(pattern)])).toEqual([
    [2, '/a+$/i'],
    [3, undefined],
    [4, '/b*/'],
    [5, undefined],
    [6, '/c/g'],
  ])
})
