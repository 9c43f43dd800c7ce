// Every S3 operation checks each action that AWS lists for it, on the right resource, and ACLs grant only what AWS maps to them.
import type { S3 } from '@aws-sdk/client-s3'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import type { Example } from '../../../../support/s3-operations/mod.ts'
import { Key, SOURCE } from '../../../../support/s3-operations/row.ts'
import { type Fixture, startFixture } from '../../harness.ts'
import { callsBy } from '../../service-model.ts'
import { exampleOf, newUser, outcomeOf } from './examples.ts'
import { arnOf, createRole, type Statement, sessionWith, setPolicy } from './policies.ts'
import { type Requirement, type Row, resourceOf, rows } from './required-actions.ts'

let fixture: Fixture
let guest: S3
beforeAll(async () => {
  fixture = await startFixture()
  guest = await newUser(fixture, 'guest')
  await newUser(fixture, 'third')
  await fixture.rgw.users.modify('tester', { maxBuckets: 0 })
  await createRole(fixture)
})
afterAll(() => fixture.stop())

/** The gateway refuses to let a caller act as the bucket's owner only after the policies have allowed PutBucketReplication. */
function unlessDelegation(error: Error): Record<string, never> {
  if (!error.message.includes('can configure replication without a Role')) throw error
  return {}
}

async function prepared(row: Row): Promise<{ example: Example; run(caller: S3): Promise<string> }> {
  const example = await exampleOf(fixture, row.name, row)
  const input = { ...example.input, ...(await row.input(example)) }
  return { example, run: (caller) => outcomeOf(callsBy(caller)(row.name, input).catch(unlessDelegation)) }
}

async function expectExactly(row: Row, callerWith: (bucket: string, statements: Statement[]) => Promise<S3>): Promise<void> {
  const { example, run } = await prepared(row)
  const { bucket } = example
  const outcome = async (...statements: Statement[]): Promise<string> => run(await callerWith(bucket, statements))
  const allow = (one: Requirement): Statement => ({ Action: one.action, Resource: resourceOf(one, example) })
  const everything = { Action: 's3:*', Resource: row.name === 'ListBuckets' ? '*' : [arnOf(bucket), arnOf(bucket, '*')] }
  for (const one of row.requires) {
    const others = row.requires.filter((other) => other !== one).map(allow)
    const elsewhere = one.on ? [{ Action: 's3:*', NotResource: resourceOf(one, example) }] : []
    expect.soft(await outcome(...others, ...elsewhere), `without ${one.action}`).toBe('AccessDenied')
    expect.soft(await outcome(everything, { ...allow(one), Effect: 'Deny' }), `denied ${one.action}`).toBe('AccessDenied')
  }
  expect(await outcome(...row.requires.map(allow)), 'with exactly these actions').toBe('ok')
}

const needsNoBucket = ({ name }: Row): boolean => name === 'CreateBucket' || name === 'ListBuckets'
const inBuckets = rows.filter((row) => !needsNoBucket(row))

describe('a bucket policy must allow each required action, and no other', () => {
  test.each(inBuckets)('$title', (row) =>
    expectExactly(row, async (bucket, statements) => {
      await setPolicy(fixture, bucket, ...statements)
      return guest
    }),
  )
})

describe('a session policy must allow each required action, and no other', () => {
  test.each(rows)('$title', (row) => expectExactly(row, (_bucket, statements) => sessionWith(fixture, ...statements)))
})

test("neither policy lets a caller make replication act as the bucket's owner", async () => {
  const { bucket, input } = await exampleOf(fixture, 'PutBucketReplication')
  await setPolicy(fixture, bucket, { Action: 's3:*' })
  for (const caller of [guest, await sessionWith(fixture, { Action: 's3:*' })])
    await expect(callsBy(caller)('PutBucketReplication', input)).rejects.toThrow("Only the bucket's owner, with unrestricted credentials")
})

describe('ACL grants allow only the actions that AWS maps to them', () => {
  /** S3 user guide, "Mapping of ACL permissions and access policy permissions". The attributes of an object are part of reading it. */
  const mapping: Readonly<Record<string, readonly string[]>> = {
    'bucket GrantRead': ['ListBucket', 'ListBucketVersions', 'ListBucketMultipartUploads'],
    'bucket GrantWrite': ['PutObject', 'DeleteObject'],
    'bucket GrantReadACP': ['GetBucketAcl'],
    'bucket GrantWriteACP': ['PutBucketAcl'],
    'object GrantRead': ['GetObject', 'GetObjectVersion', 'GetObjectAttributes', 'GetObjectVersionAttributes'],
    'object GrantWrite': [],
    'object GrantReadACP': ['GetObjectAcl', 'GetObjectVersionAcl'],
    'object GrantWriteACP': ['PutObjectAcl', 'PutObjectVersionAcl'],
  }
  const all = Object.keys(mapping)

  function grantFor({ action }: Requirement, { requires }: Row): string | undefined {
    const creates = requires.some((one) => one.action === 's3:PutObject')
    if (creates && (action === 's3:PutObjectAcl' || action === 's3:PutObjectTagging')) return 'bucket GrantWrite'
    return all.find((grant) => mapping[grant]?.includes(action.slice('s3:'.length)))
  }
  async function grant({ owner }: Example, granted: readonly string[]): Promise<void> {
    const headers = (of: string) => ({
      GrantFullControl: granted.includes(`${of} GrantFullControl`) ? 'id=tester,id=guest' : 'id=tester',
      ...Object.fromEntries(granted.filter((one) => all.includes(one) && one.startsWith(of)).map((one) => [one.split(' ')[1], 'id=guest'])),
    })
    await owner('PutBucketAcl', headers('bucket'))
    const { Contents = [] } = (await owner('ListObjectsV2')) as { Contents?: { Key: string }[] }
    for (const one of Contents)
      if (one.Key === Key || one.Key === SOURCE) await owner('PutObjectAcl', { Key: one.Key, ...headers('object') })
  }

  test.each(inBuckets)('$title', async (row) => {
    const { example, run } = await prepared(row)
    const outcome = async (granted: readonly string[]): Promise<string> => {
      await grant(example, granted)
      return run(guest)
    }
    const needed = row.requires.map((one) => grantFor(one, row))
    // The example's upload is the owner's. access-rules.test.ts covers the grantee's own uploads.
    if (needed.includes(undefined) || /^(UploadPart|CompleteMultipartUpload)/.test(row.name)) {
      expect(await outcome([...all, 'bucket GrantFullControl', 'object GrantFullControl'])).toBe('AccessDenied')
      return
    }
    for (const missing of new Set(needed))
      expect.soft(await outcome(all.filter((one) => one !== missing)), `without ${missing}`).toBe('AccessDenied')
    expect(await outcome(needed as string[])).toBe('ok')
  })
})
