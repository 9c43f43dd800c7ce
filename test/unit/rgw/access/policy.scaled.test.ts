// The access evaluator in isolation: the meaning of policies, and the invariants that hold for any policy.
import { describe, expect, test } from 'vitest'
import { SimRandom } from '../../../../src/env/sim/mod.ts'
import { type BucketAccess, decide } from '../../../../src/rgw/access/decide.ts'
import { parsePolicy } from '../../../../src/rgw/access/policies/parse-policy.ts'
import { Pattern } from '../../../../src/rgw/access/policies/pattern.ts'
import type { Requester } from '../../../../src/rgw/access/policies/policy.ts'
import { type AccessQuery, mismatch, type Policy } from '../../../../src/rgw/access/policies/policy.ts'
import { isPublicPolicy } from '../../../../src/rgw/access/policies/public.ts'
import { seedsFor } from '../../../support/seeds.ts'

const named = (uid: string | undefined, more: Partial<Requester> = {}): Requester => ({ uid, admin: false, policies: [], ...more })
/** A variable of a policy. */
const v = (name: string): string => `\${${name}}`
const ask = (keys: Record<string, string | string[]> = {}, more: Partial<AccessQuery> = {}): AccessQuery => ({
  who: named('alice'),
  action: 's3:GetObject',
  resource: 'arn:aws:s3:::photos/a',
  keys: (name) => (keys[name] === undefined ? undefined : [keys[name]].flat()),
  ...more,
})
const read = (...rules: object[]): Policy => {
  const Statement = rules.map((rule) => ({ Effect: 'Allow', Principal: '*', Action: '*', Resource: '*', ...rule }))
  return parsePolicy(JSON.stringify({ Version: '2012-10-17', Statement }), { kind: 'bucket' }, 'the policy')
}
const applies = (rule: object, question: AccessQuery): boolean => {
  const [statement] = read(rule).statements
  return statement !== undefined && mismatch(statement, question) === undefined
}
const holds = (operator: string, wanted: Record<string, unknown>, keys: Record<string, string | string[]>): boolean =>
  applies({ Condition: { [operator]: wanted } }, ask(keys))

describe('conditions', () => {
  test.each([
    ['StringEquals', 'a', 'a', 'A'],
    ['StringEqualsIgnoreCase', 'Ab', 'aB', 'a'],
    ['StringLike', 'a*c?', 'abcd', 'abc'],
    ['NumericEquals', '10', '10.0', '11'],
    ['NumericLessThan', 10, '9', '10'],
    ['NumericLessThanEquals', '10', '10', '11'],
    ['NumericGreaterThan', '-1', '0', '-1'],
    ['NumericGreaterThanEquals', '1e2', '100', '99'],
    ['DateEquals', '2026-01-01T00:00:00Z', '1767225600', '2026-01-02'],
    ['DateLessThan', '2026-01-01T00:00:00Z', '2025-12-31T23:59:59Z', '2026-01-01T00:00:00Z'],
    ['DateGreaterThan', '1767225600', '2026-01-01T00:00:01Z', '2026-01-01T00:00:00Z'],
    ['Bool', true, 'true', 'false'],
    ['IpAddress', '192.0.2.0/24', '192.0.2.200', '192.0.3.1'],
    ['IpAddress', '2001:db8::/32', '2001:db8:1::7', '2001:db9::1'],
    ['IpAddress', '198.51.100.7', '::ffff:198.51.100.7', '::1'],
    ['ArnLike', 'arn:aws:iam:::user/a*', 'arn:aws:iam:::user/alice', 'arn:aws:sts:::user/alice'],
    ['ArnEquals', 'arn:aws:s3:::photos', 'arn:aws:s3:::photos', 'arn:aws:s3:::other'],
  ])('%s %s: %s, and not %s', (operator, value, yes, no) => {
    const one = (given: string, name = operator): boolean => holds(name, { 's3:x-amz-key': value }, { 's3:x-amz-key': given })
    expect([one(yes), one(no)]).toEqual([true, false])
    const opposite = operator === 'IpAddress' ? 'NotIpAddress' : operator.replace(/(Equals|Like)/, 'Not$1')
    if (opposite !== operator && !/Than/.test(operator)) expect([one(yes, opposite), one(no, opposite)]).toEqual([false, true])
    expect(holds(operator, { 's3:x-amz-key': value }, {})).toBe(false)
    expect(holds(`${operator}IfExists`, { 's3:x-amz-key': value }, {})).toBe(true)
  })
  test('missing keys, several values, and quantifiers', () => {
    expect(holds('StringNotEquals', { 's3:x-amz-k': 'x' }, {})).toBe(true)
    expect([holds('Null', { 's3:x-amz-k': 'true' }, {}), holds('Null', { 's3:x-amz-k': 'true' }, { 's3:x-amz-k': 'x' })]).toEqual([
      true,
      false,
    ])
    expect([holds('Null', { 's3:x-amz-k': false }, {}), holds('Null', { 's3:x-amz-k': false }, { 's3:x-amz-k': 'x' })]).toEqual([
      false,
      true,
    ])
    expect([
      holds('StringEquals', { 's3:x-amz-k': ['x', 'y'] }, { 's3:x-amz-k': 'y' }),
      holds('StringNotEquals', { 's3:x-amz-k': ['x', 'y'] }, { 's3:x-amz-k': 'y' }),
    ]).toEqual([true, false])
    const tags = (operator: string, ...given: string[]): boolean => holds(operator, { 's3:x-amz-k': ['x', 'y'] }, { 's3:x-amz-k': given })
    expect([tags('ForAllValues:StringEquals', 'x', 'y'), tags('ForAllValues:StringEquals', 'x', 'z')]).toEqual([true, false])
    expect([tags('ForAnyValue:StringEquals', 'z', 'y'), tags('ForAnyValue:StringEquals', 'z')]).toEqual([true, false])
    expect([tags('ForAllValues:StringEquals'), tags('ForAnyValue:StringEquals')]).toEqual([true, false])
    expect([tags('ForAllValues:StringNotEquals', 'x', 'z'), tags('ForAnyValue:StringNotEquals', 'x', 'z')]).toEqual([false, true])
    // Keys and operators in whatever case; all conditions of a statement must hold.
    expect(holds('stringequals', { 'S3:X-AMZ-K': 'x' }, { 's3:x-amz-k': 'x' })).toBe(true)
    const both = { Condition: { StringEquals: { 's3:x-amz-k': 'x', 's3:x-amz-l': 'y' }, Bool: { 's3:x-amz-m': 'true' } } }
    expect(applies(both, ask({ 's3:x-amz-k': 'x', 's3:x-amz-l': 'y', 's3:x-amz-m': 'true' }))).toBe(true)
    expect(applies(both, ask({ 's3:x-amz-k': 'x', 's3:x-amz-l': 'y' }))).toBe(false)
  })
  test('variables stand for what the request says, and their letters for themselves', () => {
    const home = { Resource: `arn:aws:s3:::photos/${v('aws:username')}/*` }
    const at = (uid: string, key: string): boolean =>
      applies(home, ask({ 'aws:username': uid }, { resource: `arn:aws:s3:::photos/${key}` }))
    expect([at('alice', 'alice/a'), at('alice', 'bob/a'), at('*', 'bob/a'), at('*', '*/a')]).toEqual([true, false, false, true])
    expect(applies(home, ask({}, { resource: 'arn:aws:s3:::photos//a' }))).toBe(false)
    expect(holds('StringLike', { 's3:prefix': `${v("aws:username, 'anybody'")}/*` }, { 's3:prefix': 'anybody/x' })).toBe(true)
    expect(holds('StringLike', { 's3:prefix': `a${v('*')}c` }, { 's3:prefix': 'abc' })).toBe(false)
    expect(holds('StringLike', { 's3:prefix': `a${v('*')}${v('?')}${v('$')}` }, { 's3:prefix': 'a*?$' })).toBe(true)
    const old = parsePolicy(
      JSON.stringify({
        Statement: { Effect: 'Allow', Principal: '*', Action: 's3:*', Resource: `arn:aws:s3:::photos/${v('aws:username')}` },
      }),
      { kind: 'bucket' },
      '',
    )
    expect(mismatch(old.statements[0]!, ask({}, { resource: `arn:aws:s3:::photos/${v('aws:username')}` }))).toBeUndefined()
  })
})

describe('principals', () => {
  const speaksOf = (Principal: unknown, who: Requester): boolean => applies({ Principal }, ask({}, { who, hasOwnAllow: true }))
  const [alice, nobody] = [named('alice'), named(undefined)]
  const session = named('alice', { role: { name: 'reader', id: 'AROA1', session: 's1' } })
  test.each([
    ['*', [true, true, true]],
    [{ AWS: '*' }, [true, true, true]],
    [{ AWS: 'arn:aws:iam:::user/alice' }, [true, false, false]],
    [{ AWS: ['arn:aws:iam:::user/bob', 'arn:aws:iam::alice:user/alice'] }, [true, false, false]],
    [{ AWS: 'arn:aws:iam::123456789012:user/alice' }, [false, false, false]],
    [{ AWS: 'alice' }, [true, true, false]],
    [{ AWS: 'arn:aws:iam:::root' }, [true, true, false]],
    [{ CanonicalUser: 'alice' }, [true, false, false]],
    [{ AWS: 'arn:aws:iam:::role/reader' }, [false, true, false]],
    [{ AWS: 'arn:aws:sts:::assumed-role/reader/s1' }, [false, true, false]],
    [{ AWS: 'arn:aws:sts:::assumed-role/reader/s2' }, [false, false, false]],
    [{ Service: 's3.amazonaws.com' }, [false, false, false]],
  ])('%j', (principal, expected) => {
    expect([alice, session, nobody].map((who) => speaksOf(principal, who))).toEqual(expected)
    const [statement] = parsePolicy(
      JSON.stringify({ Statement: { Effect: 'Deny', NotPrincipal: principal, Action: '*', Resource: '*' } }),
      { kind: 'bucket' },
      '',
    ).statements
    expect([alice, session, nobody].map((who) => mismatch(statement!, ask({}, { who })) === undefined)).toEqual(expected.map((one) => !one))
  })
})

test('a policy is public when it lets in people whom nothing names', () => {
  const isPublic = (rule: object): boolean => isPublicPolicy(read({ Action: 's3:GetObject', ...rule }))
  const from = (address: string) => ({ Condition: { IpAddress: { 'aws:SourceIp': address } } })
  expect([isPublic({}), isPublic({ Effect: 'Deny' }), isPublic({ Principal: { AWS: 'alice' } })]).toEqual([true, false, false])
  expect([isPublic(from('192.0.2.0/24')), isPublic(from('0.0.0.0/0')), isPublic(from('::/0'))]).toEqual([false, true, true])
  const like = (value: string) => ({ Condition: { StringLike: { 'aws:PrincipalArn': value } } })
  expect([isPublic(like('arn:aws:iam:::user/alice')), isPublic(like('arn:*'))]).toEqual([false, true])
  expect(isPublic({ Condition: { StringEquals: { 'aws:Referer': 'http://a.example/' } } })).toBe(true)
})

describe('whatever policies say', () => {
  test('patterns match as the same pattern of a regular expression', () => {
    const seeds = seedsFor({ short: 1000, long: 6000 })
    for (const seed of seeds) {
      const random = new SimRandom(seed, 'patterns')
      const text = (letters: string, max: number): string =>
        Array.from({ length: random.below(max) }, () => random.pick([...letters])).join('')
      const [pattern, given] = seed % 2 ? [text('ab*?/', 8), text('ab/', 10)] : [text('a😀**??', 7), text('a😀😁', 6)]
      const expression = new RegExp(`^${pattern.replaceAll('*', '[^]*').replaceAll('?', '[^]')}$`, 'u')
      expect(new Pattern(pattern).matches(given), `seed ${seed}: ${pattern} ${given}`).toBe(expression.test(given))
    }
  })

  test('a denial wins, in any order; more denials refuse more, and more permissions allow more', () => {
    const actions = ['s3:GetObject', 's3:PutObject', 's3:ListBucket', 's3:GetBucketAcl', 's3:PutObjectAcl', 's3:DeleteBucket']
    const seeds = seedsFor({ short: 200, long: 2000 })
    let allowed = 0
    for (const seed of seeds) {
      const random = new SimRandom(seed, 'policies')
      const rule = (Effect = random.pick(['Allow', 'Deny', 'Allow'])): object => ({
        Effect,
        [Effect === 'Deny' && random.chance(0.4) ? 'NotPrincipal' : 'Principal']: random.pick([
          '*',
          { AWS: 'alice' },
          { AWS: 'bob' },
          { AWS: ['bob', 'carol'] },
        ]),
        [random.pick(['Action', 'NotAction'])]: random.pick(['s3:*', 's3:Get*', 's3:PutObject*', 's3:ListBucket']),
        [random.pick(['Resource', 'NotResource'])]: random.pick([
          '*',
          'arn:aws:s3:::photos/*',
          'arn:aws:s3:::photos',
          'arn:aws:s3:::photos/a?',
        ]),
        ...(random.chance(0.3)
          ? { Condition: { [random.pick(['StringEquals', 'StringNotEquals'])]: { 's3:x-amz-k': random.pick(['x', 'y']) } } }
          : {}),
      })
      const rules = Array.from({ length: 1 + random.below(4) }, () => rule())
      const who = named(random.pick(['alice', 'bob', 'carol', undefined]), { admin: random.chance(0.1) })
      const action = random.pick(actions)
      const question = ask(random.chance(0.5) ? { 's3:x-amz-k': 'x' } : {}, {
        who,
        action,
        resource: /Object/.test(action) ? `arn:aws:s3:::photos/${random.pick(['a', 'ab', 'b'])}` : 'arn:aws:s3:::photos',
      })
      const acl = random.pick([
        undefined,
        [],
        [{ id: 'bob', permission: 'READ' as const }],
        [{ group: 'AllUsers' as const, permission: 'READ' as const }],
      ])
      const object = /Object/.test(action) ? { owner: random.pick(['alice', 'bob']), acl } : undefined
      const may = (list: readonly object[], more: Partial<BucketAccess> = {}): boolean => {
        const Statement = list
        const policy = parsePolicy(JSON.stringify({ Version: '2012-10-17', Statement }), { kind: 'bucket' }, '')
        const bucket: BucketAccess = {
          owner: 'alice',
          policy,
          isPolicyPublic: isPublicPolicy(policy),
          acl,
          ownership: 'ObjectWriter',
          ignorePublicAcls: false,
          restrictPublicBuckets: false,
          ...more,
        }
        return decide(question, bucket, object).allowed
      }
      const label = `seed ${seed}: ${JSON.stringify({ rules, who, action })}`
      const before = may(rules)
      if (before) allowed++
      expect(may([...rules].reverse()), label).toBe(before)
      expect(may([...rules, rule('Deny')]) && !before, label).toBe(false)
      expect(!may([...rules, rule('Allow')]) && before, label).toBe(false)
      expect(may(rules, { restrictPublicBuckets: true, ignorePublicAcls: true }) && !before, label).toBe(false)
      const denyAll = { Effect: 'Deny', Principal: '*', Action: '*', Resource: '*' }
      expect(may([...rules, denyAll]), label).toBe(false)
      if (who.uid === undefined || who.uid === 'carol') {
        const denied = rules.some((one) => (one as { Effect: string }).Effect === 'Allow')
        if (!denied && !acl?.length && !who.admin) expect(before, label).toBe(false)
      }
    }
    expect(allowed).toBeGreaterThan(0.1 * seeds.length)
    expect(allowed).toBeLessThan(0.9 * seeds.length)
  })
})
