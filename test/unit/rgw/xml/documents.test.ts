// Every element that S3's service model names in a request's document is kept or refused, never dropped. An element that a newer SDK adds fails here
// until its operation's row has it.
import { afterAll, beforeAll, expect, test } from 'vitest'
import { operationRows } from '../../../support/s3-operations/mod.ts'
import { type Call, type Fields, StorageClass, Tag } from '../../../support/s3-operations/row.ts'
import { type Fixture, refusal, startFixture } from '../harness.ts'
import { callsBy, implemented } from '../service-model.ts'

const rows = Object.entries(operationRows)
/** The documents that come back as they were set, by what follows Put and Get. */
const kept = rows.flatMap(([name, { documents, obeyed }]) => (documents && !obeyed ? [[name.slice('Put'.length), documents] as const] : []))
const hasIds = ([name]: (typeof kept)[number]): boolean => `List${name}s` in operationRows
const refused = rows.flatMap(([name, row]) => Object.entries(row.refused ?? {}).map((entry) => [name, ...entry] as const))

let fixture: Fixture
const call: Call = (operation, input) =>
  callsBy(fixture.s3)(operation, { Bucket: 'documents', ...(/Object(?!LockConf)/.test(operation) ? { Key: 'k' } : {}), ...input })
beforeAll(async () => {
  fixture = await startFixture({ rgw: { buckets: ['logs'] } })
  await fixture.rgw.store.events.topics.put('news', 'tester', new Map())
  await call('CreateBucket', { ObjectLockEnabledForBucket: true })
  await call('PutObject', { Body: 'x', StorageClass })
})
afterAll(() => fixture.stop())

const memberOf = (operation: string): string => implemented.find(({ name }) => name === operation)?.elements[0]?.split('.')[0] ?? ''
const has = (value: unknown, [name, ...rest]: readonly string[]): boolean =>
  name === undefined ? value !== undefined : [value ?? []].flat().some((one) => has((one as Fields)[name], rest))

test("each element of the model is in its operation's row", () => {
  function hasRow(operation: string, path: readonly string[]): boolean {
    const { documents, refused = {}, obeyed } = operationRows[operation] ?? {}
    return path.some((element) => element in refused) || (obeyed ? obeyed.test(path.join('.')) : has(documents, path))
  }
  const all = implemented.flatMap(({ name, elements }) => elements.map((element) => ({ name, element })))
  expect(all.length).toBeGreaterThan(150)
  expect(all.filter(({ name, element }) => !hasRow(name, element.split('.').slice(1)))).toEqual([])
})

test.each(kept.filter((one) => !hasIds(one)))('%s comes back as it was set', async (name, documents) => {
  const member = memberOf(`Put${name}`)
  for (const document of documents) {
    await call(`Put${name}`, { [member]: document })
    const answer = await call(`Get${name}`)
    expect(answer[member] ?? answer).toMatchObject(document)
  }
})

test.each(kept.filter(hasIds))('%s comes back as it was set, alone and in a list', async (name, documents) => {
  const member = memberOf(`Put${name}`)
  for (const document of documents) {
    await call(`Put${name}`, { Id: 'a', [member]: document })
    expect((await call(`Get${name}`, { Id: 'a' }))[member]).toEqual(document)
    expect((await call(`List${name}s`, {}))[`${member}List`]).toEqual([document])
  }
})

test.each(refused)('%s refuses %s', async (operation, _element, document) => {
  expect((await refusal(call(operation, { [memberOf(operation)]: document }))).name).toBeOneOf(['NotImplemented', 'InvalidArgument'])
})

test('a bucket has the tags that it is made with', async () => {
  await call('CreateBucket', { Bucket: 'tagged', CreateBucketConfiguration: { Tags: [Tag] } })
  expect(await call('GetBucketTagging', { Bucket: 'tagged' })).toMatchObject({ TagSet: [Tag] })
})
