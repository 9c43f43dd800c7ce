// The plan and the summary of `npm test` and `npm run test:long`.
import { resolve } from 'node:path'
import { expect, test } from 'vitest'
import { longRun, releaseRun, shortRun, testFiles } from '../../../scripts/test-plan.ts'
import { stepResult, summaryOf } from '../../../scripts/test-summary.ts'

test('the runs together include every test file, and name no missing file', () => {
  const planned = new Set([...shortRun(), ...longRun(), ...releaseRun()].flatMap(({ files = [] }) => files))
  expect([...planned].sort()).toEqual(testFiles())
})

test('the summary counts failed tests, files that fail to load, and steps that fail without a test', () => {
  const file = (name: string, status: string, ...tests: string[]) => ({
    name: resolve(name),
    status,
    assertionResults: tests.map((result) => ({ fullName: `a ${result} test`, status: result })),
  })
  const testResults = [file('a.test.ts', 'failed', 'passed', 'failed', 'skipped'), file('b.test.ts', 'failed')]
  const results = [
    stepResult('lint', false, 2, undefined),
    stepResult('build', true, 3, undefined),
    stepResult('test:inside', false, 10, { testResults }),
  ]
  expect(summaryOf(results).split('\n')).toEqual([
    '== Summary',
    'FAILED lint              2 s',
    'ok     build             3 s',
    'FAILED test:inside      10 s',
    '       total            15 s',
    'failed: npm run lint',
    'failed: a.test.ts: a failed test',
    'failed: b.test.ts',
    '1 passed, 3 failed, 1 skipped',
  ])
})

test('the summary gives the place and the message of a failure', () => {
  const failureMessages = ['Error: expected\n  \u001b[31m29\u001b[39m to be 36\n    at poll (/lib/poll.js:1:2)\n    at /test/a.test.ts:7:3']
  const assertionResults = [{ fullName: 'refills', status: 'failed', failureMessages }]
  const result = stepResult('test:inside', false, 1, { testResults: [{ name: resolve('a.test.ts'), status: 'failed', assertionResults }] })
  expect(summaryOf([result])).toContain('failed: a.test.ts: refills\n  a.test.ts:7: Error: expected 29 to be 36\n')
})

test('the summary gives the message of a file that fails outside its tests', () => {
  const testResults = [{ name: resolve('a.test.ts'), status: 'failed', message: 'Hook timed out in 900000ms.', assertionResults: [] }]
  expect(stepResult('test:cluster', false, 1, { testResults }).failures).toEqual(['a.test.ts\n  Hook timed out in 900000ms.'])
})

test('the summary keeps the end of a long message', () => {
  const failureMessages = [`It printed: ${'progress '.repeat(500)}Error EBUSY`]
  const assertionResults = [{ fullName: 'runs', status: 'failed', failureMessages }]
  const { failures } = stepResult('test:inside', false, 1, { testResults: [{ name: 'a.test.ts', status: 'failed', assertionResults }] })
  expect(failures[0]).toMatch(/It printed: .{500,600}Error EBUSY$/)
})
