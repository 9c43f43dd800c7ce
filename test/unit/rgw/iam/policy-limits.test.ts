// Policies that are costly or ambiguous are refused, or fail closed within a bounded amount of work.
import { expect, test } from 'vitest'
import { duplicateKeys } from '../../../../src/rgw/access/policies/duplicate-keys.ts'
import { parsePolicy } from '../../../../src/rgw/access/policies/parse-policy.ts'
import { findStatement } from '../../../../src/rgw/access/policies/policy.ts'
import { PolicyError } from '../../../../src/rgw/access/policies/policy-error.ts'
import { startFixture } from '../harness.ts'
import { allow, policy, variable } from './harness.ts'

const parse = (text: string) => parsePolicy(text, { kind: 'identity' }, 'the policy')
const withCondition = (Condition: object): string => policy({ ...allow('s3:*'), Condition })

test.each([
  ['an open variable and many blanks', policy(allow('s3:*', `arn:aws:s3:::b/\${${' '.repeat(19_000)}x`))],
  ['a number of 19,000 digits', withCondition({ NumericEquals: { 's3:max-keys': `${'1'.repeat(19_000)}x` } })],
  ['an address of 19,000 characters', withCondition({ IpAddress: { 'aws:SourceIp': '%:'.repeat(9500) } })],
  ['two prefix lengths', withCondition({ IpAddress: { 'aws:SourceIp': '192.0.2.0/24/8' } })],
  ['an unknown operator without keys', withCondition({ StringSimilar: {} })],
  ['a list as a variable', withCondition({ StringEquals: { 's3:prefix': variable('aws:TagKeys') } })],
  ['an effect that is deeply nested', `{"Statement":{"Effect":${'['.repeat(9000)}${']'.repeat(9000)}}}`],
  ['an effect that is an object', '{"Statement":{"Effect":{"toString":1}}}'],
  ['two effects', '{"Statement":{"Effect":"Deny","Effect":"Allow","Action":"*","Resource":"*"}}'],
])('a policy with %s is refused, with a short message', (_what, text) => {
  expect(() => parse(text)).toThrow(PolicyError)
  expect(() => parse(text)).toThrow(/^.{1,300}$/)
})

test('a statement about other services may use their keys', () => {
  expect(
    parse(policy({ ...allow(['kms:Decrypt', 'iam:PassRole']), Condition: { StringEquals: { 'kms:ViaService': 's3' } } })).statements,
  ).toHaveLength(1)
})

test('repeated keys are found at any depth, however they are spelled', () => {
  expect(duplicateKeys(String.raw`{"a":[{"b":"b"},{"c":{"d":["d","d"],"x":"\"d\":{","\u0064":2}}],"e":{},"a":1}`)).toEqual([
    { name: 'd', path: ['a', 1, 'c'] },
    { name: 'a', path: [] },
  ])
})

/** Whether an Allow and a Deny with this condition apply to a request. */
function applies(Condition: object, values: readonly string[]): boolean[] {
  const question = {
    who: { uid: 'a', admin: false, policies: [] },
    action: 's3:GetObject',
    resource: 'arn:aws:s3:::b/k',
    keys: () => values,
  }
  return (['Allow', 'Deny'] as const).map(
    (Effect) => findStatement([parse(policy({ ...allow('s3:*'), Effect, Condition }))], Effect, question) !== undefined,
  )
}

test.each([
  ['a long pattern that almost matches everywhere', `*${'a'.repeat(8000)}b*`],
  ['many patterns', Array.from({ length: 2000 }, (_, n) => `*${n}*`)],
  ['many variables', variable('aws:Referer').repeat(1300)],
])('a condition with %s is not evaluated to its end, and fails closed', (_what, value) => {
  for (const operator of ['StringLike', 'StringNotLike'])
    expect(applies({ [operator]: { 'aws:Referer': value } }, ['a'.repeat(16_000)])).toEqual([false, true])
})

test('the largest ordinary policies are within the limit', () => {
  const agents = Array.from({ length: 500 }, (_, n) => `*Crawler${n}*`)
  expect(applies({ StringLike: { 'aws:UserAgent': agents } }, ['Mozilla/5.0 '.repeat(20)])).toEqual([false, false])
  const ranges = Array.from({ length: 1200 }, (_, n) => `10.${n >> 8}.${n & 255}.0/24`)
  expect(applies({ NotIpAddress: { 'aws:SourceIp': ranges } }, ['192.0.2.1'])).toEqual([true, true])
})

test('the keys of one DeleteObjects share a limit, which a large ordinary policy does not reach', async () => {
  const fixture = await startFixture()
  const Objects = Array.from({ length: 1000 }, (_, n) => ({ Key: `${'a'.repeat(900)}${n}` }))
  const refusedUnder = async (count: number, pattern: (n: number) => string): Promise<number> => {
    const Resource = Array.from({ length: count }, (_, n) => `arn:aws:s3:::bulk/${pattern(n)}`)
    await fixture.s3.putBucketPolicy({ Bucket: 'bulk', Policy: policy({ Effect: 'Deny', Principal: '*', Action: 's3:Delete*', Resource }) })
    return (await fixture.s3.deleteObjects({ Bucket: 'bulk', Delete: { Objects, Quiet: true } })).Errors?.length ?? 0
  }
  try {
    await fixture.s3.createBucket({ Bucket: 'bulk' })
    expect(await refusedUnder(200, (n) => `${'a'.repeat(70)}/${n}/*`)).toBe(0)
    expect(await refusedUnder(200, (n) => `*x${n}*`)).toBeGreaterThan(800)
  } finally {
    await fixture.stop()
  }
})

test('a variable with several values fails closed', () => {
  expect(applies({ StringEquals: { 'aws:Referer': variable('example.org:aud') } }, ['a', 'b'])).toEqual([false, true])
})

test.each([
  ['NumericGreaterThan', '10', `${'0'.repeat(100)}11`],
  ['DateNotEquals', '2026-01-01', 'soon'],
  ['NotIpAddress', '192.0.2.0/24', '192.0.2.1:80'],
])('%s fails closed for a value of another type', (operator, wanted, given) => {
  expect(applies({ [operator]: { 'aws:Referer': wanted } }, [given])).toEqual([false, true])
})

test('binary values are compared as bytes', () => {
  const Condition = { BinaryEquals: { 'aws:UserAgent': Buffer.from('tests').toString('base64') } }
  expect([applies(Condition, ['tests']), applies(Condition, ['other'])].flat()).toEqual([true, true, false, false])
})
