// The forms of lifecycle rules and CORS rules never drop what they cannot show. An SDK stores a generated document, the console's code edits
// one field of one rule and saves it, and the SDK must read the same document with exactly that change.
import { type CORSRule, type LifecycleRule, S3 } from '@aws-sdk/client-s3'
import * as fc from 'fast-check'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { corsForm, editedRule, lifecycleForm, type Rule, type RuleForm } from '../../../dashboard/contract/rule-forms.ts'
import { Cluster } from '../../../src/entry/library.ts'
import { type ApiCaller, apiCaller } from '../../support/dashboard.ts'
import { seedsFor } from '../../support/seeds.ts'

const Bucket = 'rules'
const DOCUMENTS_PER_SEED = 20

let cluster: Cluster
let admin: ApiCaller
let s3: S3

beforeAll(async () => {
  cluster = await Cluster.start({ osds: 1, buckets: [Bucket], dashboard: true })
  admin = await apiCaller(cluster.dashboard)
  s3 = new S3(cluster.s3.client)
})
afterAll(async () => {
  s3?.destroy()
  await cluster?.stop()
})

/** Opens the form of a rule, types into some fields, and saves it. */
async function submit(name: string, list: string, form: RuleForm<string>, at: number, typed: Record<string, string>): Promise<void> {
  const path = `browse/buckets/${name}?bucket=${Bucket}`
  const replaces = (await (await admin(path)).json()) as string
  const rules: Rule[] = JSON.parse(replaces)[list]
  const shown = Object.fromEntries(Object.entries(form).map(([field, { read }]) => [field, read(rules[at]!)]))
  const document = JSON.stringify({ [list]: rules.with(at, editedRule(form, rules[at]!, { ...shown, ...typed })) })
  const response = await admin(path, { method: 'PUT', body: JSON.stringify({ document, replaces }) })
  expect(response.status, `${await response.text()} ${document}`).toBe(200)
}

const some = <T extends Record<string, fc.Arbitrary<unknown>>>(members: T) =>
  fc.record(members, { requiredKeys: [], noNullPrototype: true })
const text = fc.constantFrom('logs/', ' a b ', '<&>"\'', '名/', '007', 'true')
const count = fc.integer({ min: 1, max: 90 })
const tag = (Key: string) => text.map((Value) => ({ Key, Value }))
const sizes = { ObjectSizeGreaterThan: fc.integer({ min: 0, max: 99 }), ObjectSizeLessThan: fc.integer({ min: 100, max: 2 ** 31 - 1 }) }
const wideScope = fc.oneof(
  fc.constant({ Filter: {} }),
  text.map((Prefix) => ({ Prefix })),
  text.map((Prefix) => ({ Filter: { Prefix } })),
)
const narrowScope = fc
  .oneof(
    fc.record({ Tag: tag('a') }),
    fc.record({ ObjectSizeLessThan: sizes.ObjectSizeLessThan }),
    fc
      .tuple(some({ Prefix: text, ...sizes }), tag('a'), tag('b'), fc.constantFrom(1, 2))
      .map(([others, a, b, tags]) => ({ And: { ...others, Tags: [a, b].slice(0, tags) } })),
  )
  .map((Filter) => ({ Filter }))
const StorageClass = fc.constant('GLACIER')
const byDays = some({ Expiration: fc.record({ Days: count }), Transitions: fc.tuple(fc.record({ Days: count, StorageClass })) })
const date = count.map((days) => new Date(Date.UTC(2100, 0, days)))
const byDate = some({ Expiration: fc.record({ Date: date }), Transitions: fc.tuple(fc.record({ Date: date, StorageClass })) })
const old = { NoncurrentDays: count, NewerNoncurrentVersions: count }
const always = fc.record(
  {
    Status: fc.constantFrom('Enabled', 'Disabled'),
    NoncurrentVersionExpiration: fc.record(old, { requiredKeys: ['NoncurrentDays'] }),
    NoncurrentVersionTransitions: fc.tuple(fc.record({ ...old, StorageClass })),
  },
  { requiredKeys: ['Status', 'NoncurrentVersionExpiration'] },
)
const markers = fc.record({ Expiration: fc.record({ ExpiredObjectDeleteMarker: fc.boolean() }) })
const uploads = some({ AbortIncompleteMultipartUpload: fc.record({ DaysAfterInitiation: count }) })
const lifecycleRules = fc.array(
  fc
    .oneof(fc.tuple(always, narrowScope, fc.oneof(byDays, byDate)), fc.tuple(always, wideScope, fc.oneof(byDays, byDate, markers), uploads))
    .map((parts): LifecycleRule => Object.assign({}, ...parts)),
  { minLength: 1, maxLength: 3 },
)

/** Writes a rule's conditions in one of their several equivalent ways. */
function normal({ Prefix, Filter, ...rule }: LifecycleRule) {
  const { And, Tag, ...single } = Filter ?? {}
  return { ...rule, conditions: { Prefix: Prefix ?? '', ...single, ...(Tag && { Tags: [Tag] }), ...And } }
}
type Normal = ReturnType<typeof normal>

/** What is typed, and the rule that must result. Undefined if S3 forbids the combination. */
const lifecycleEdits: readonly (readonly [Record<string, string>, (rule: Normal) => object | undefined])[] = [
  [{}, (rule) => rule],
  ...['new <&>/', ''].map(
    (Prefix) => [{ prefix: Prefix }, (rule: Normal) => ({ ...rule, conditions: { ...rule.conditions, Prefix } })] as const,
  ),
  [{ isEnabled: '' }, (rule) => ({ ...rule, Status: 'Disabled' })],
  [{ days: '400' }, (rule) => (rule.Expiration?.Days ? { ...rule, Expiration: { Days: 400 } } : undefined)],
  [{ days: '' }, (rule) => (rule.Expiration?.Days ? { ...rule, Expiration: undefined } : rule)],
  [{ oldDays: '400' }, (rule) => ({ ...rule, NoncurrentVersionExpiration: { ...rule.NoncurrentVersionExpiration, NoncurrentDays: 400 } })],
  [
    { oldKept: '' },
    (rule) => ({ ...rule, NoncurrentVersionExpiration: { NoncurrentDays: rule.NoncurrentVersionExpiration?.NoncurrentDays } }),
  ],
  [{ uploadDays: '' }, (rule) => ({ ...rule, AbortIncompleteMultipartUpload: undefined })],
]

test.for(seedsFor({ short: 2, release: 30 }))('a lifecycle rule keeps all that was not edited (seed %i)', async (seed) => {
  const cases = fc.tuple(lifecycleRules, fc.nat(), fc.constantFrom(...lifecycleEdits))
  for (const [generated, choice, [typed, expected]] of await fc.sample(cases, { seed, numRuns: DOCUMENTS_PER_SEED })) {
    const Rules = generated.map((rule, n) => ({ ID: `<rule ${n}>`, ...rule }))
    const at = choice % Rules.length
    const edited = expected(normal(Rules[at]!))
    const minimum = { TransitionDefaultMinimumObjectSize: 'varies_by_storage_class' } as const
    await s3.putBucketLifecycleConfiguration({ Bucket, LifecycleConfiguration: { Rules }, ...minimum })
    await submit('lifecycle', 'Rules', lifecycleForm, at, edited ? typed : {})
    const stored = await s3.getBucketLifecycleConfiguration({ Bucket })
    expect(stored.Rules?.map(normal)).toEqual(Rules.map((rule, n) => (n === at && edited) || normal(rule)))
    expect(stored.Rules?.toSpliced(at, 1)).toEqual(Rules.toSpliced(at, 1))
    expect(stored).toMatchObject(minimum)
  }
})

const listOf = (...items: string[]) => fc.shuffledSubarray(items, { minLength: 1 })
const corsRules = fc.array(
  fc.record(
    {
      ID: text,
      AllowedOrigins: listOf('*', 'https://*.example', 'http://a.example:8080'),
      AllowedMethods: listOf('GET', 'PUT', 'DELETE', 'HEAD', 'POST'),
      AllowedHeaders: listOf('*', 'x-amz-*', 'Content-Type'),
      ExposeHeaders: listOf('ETag', 'x-amz-version-id'),
      MaxAgeSeconds: fc.nat(9999),
    },
    { requiredKeys: ['AllowedOrigins', 'AllowedMethods'] },
  ),
  { minLength: 1, maxLength: 3 },
)
const corsEdits: readonly (readonly [Record<string, string>, Partial<CORSRule>])[] = [
  [{}, {}],
  [{ origins: ' https://b.example \n\nhttps://c.example\n' }, { AllowedOrigins: ['https://b.example', 'https://c.example'] }],
  [{ methods: 'GET' }, { AllowedMethods: ['GET'] }],
  [{ headers: '' }, { AllowedHeaders: undefined }],
  [{ exposed: 'Date' }, { ExposeHeaders: ['Date'] }],
  [{ seconds: '0' }, { MaxAgeSeconds: 0 }],
]

test.for(seedsFor({ short: 1, release: 10 }))('a CORS rule keeps all that was not edited (seed %i)', async (seed) => {
  const cases = fc.tuple(corsRules, fc.nat(), fc.constantFrom(...corsEdits))
  for (const [CORSRules, choice, [typed, changes]] of await fc.sample(cases, { seed, numRuns: DOCUMENTS_PER_SEED })) {
    const at = choice % CORSRules.length
    await s3.putBucketCors({ Bucket, CORSConfiguration: { CORSRules } })
    await submit('cors', 'CORSRules', corsForm, at, typed)
    expect((await s3.getBucketCors({ Bucket })).CORSRules).toEqual(CORSRules.map((rule, n) => (n === at ? { ...rule, ...changes } : rule)))
  }
})

test('a form keeps members that no release knows', () => {
  const rule = { Later: [1], Filter: { And: { Prefix: 'a', Later: 2 } }, Expiration: { Days: 1, Later: 3 } }
  const values = { prefix: 'b', days: '', oldDays: '', oldKept: '', uploadDays: '', isEnabled: 'on' }
  expect(editedRule(lifecycleForm, rule, values)).toEqual({
    Later: [1],
    Filter: { And: { Prefix: 'b', Later: 2 } },
    Expiration: { Later: 3 },
  })
})
