// The declarations of the S3 operations agree with each other, with the lists that signatures and stored policies rely on, and with the SDK.
import { afterAll, beforeAll, expect, test } from 'vitest'
import { knownActions } from '../../../../../src/rgw/access/policies/known-actions.ts'
import { declarations, operationName, route } from '../../../../../src/rgw/api/s3/mod.ts'
import { subResources } from '../../../../../src/rgw/common/sub-resources.ts'
import { Query } from '../../../../../src/rgw/http/request.ts'
import { actionFor } from '../../../../../src/rgw/service/calls/actions.ts'
import { operationRows } from '../../../../support/s3-operations/mod.ts'
import { type Fixture, startFixture } from '../../harness.ts'
import { implemented, serialize } from '../../service-model.ts'
import { exampleOf } from './examples.ts'

const routed = declarations.filter((one) => one.run !== undefined)

let fixture: Fixture
beforeAll(async () => {
  fixture = await startFixture()
})
afterAll(() => fixture.stop())

test('every sub-resource is in the list that routing and signatures share', () => {
  const declared = declarations.flatMap(({ request }) => request.split('?')[1] ?? [])
  expect(declared.filter((name) => !subResources.has(name))).toEqual([])
})

test('policies can name every action', () => {
  const actions = routed.flatMap(({ action }) => [action, actionFor(action, 'null')])
  expect(actions.filter((action) => !knownActions.includes(action))).toEqual([])
})

test('each request has exactly one operation without a condition', () => {
  const plain = declarations.filter(({ when }) => !when).map(({ request }) => request)
  expect(plain.sort()).toEqual([...new Set(declarations.map(({ request }) => request))].sort())
})

test('every operation has one row, except the operations that no SDK can call successfully, which have tests of their own', () => {
  const withoutRow = [
    'DeleteBucketNotificationConfiguration',
    'GET /?replication',
    'GetObjectTorrent',
    'GetUsage',
    'PostBucketLogging',
    'ReplicateObject',
  ]
  expect(routed.map(({ name, request }) => name ?? request).sort()).toEqual([...Object.keys(operationRows), ...withoutRow].sort())
})

test.each(implemented)("the SDK's $name reaches the operation of that name", async ({ name }) => {
  const { method, path, query, headers } = await serialize(fixture.s3, name, (await exampleOf(fixture, name)).input)
  const [, bucket = '', key = ''] = path.split('/')
  const request = [method, bucket, key, new Query(query), new Map(Object.entries(headers))] as const
  const { run, reservedBytes } = route(...request)
  expect(operationName(...request)).toBe(name)
  expect(run).toBe(routed.find((one) => one.name === name)?.run)
  expect(reservedBytes > 0, 'a listing reserves memory').toBe(name.startsWith('List'))
})
