// The short run trusts the recorded verdicts on regular expressions. This test analyses every expression again.
import { expect, test } from 'vitest'
import { patternsOfProduct, problemsOf } from './regex/analyse.ts'

test('every regular expression takes linear time, whatever is recorded', async () => {
  expect(await problemsOf(patternsOfProduct(), [])).toEqual([])
})
