// Runs the gateway's behavioural suites again for each kind of owner. On their own they run as an admin.
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { atLeast } from '../../../support/size.ts'
import { actAs, KINDS, type KindName, tester } from './tester.ts'

/** The features in which the owner or the tenant matters most. */
const SHORT = ['s3/cors', 's3/website', 's3/logging', 'post/post', 'swift/auth', 'events/events']
const LONG = [
  's3/s3',
  's3/object-lock',
  's3/encryption',
  'lifecycle/lifecycle',
  'select/operation',
  'swift/containers',
  'swift/objects',
  'swift/rules',
  'swift/versions',
  'swift/same-guards',
  'events/ceph-extensions',
  'replication/replication.long',
  'usage/quotas',
]

const kinds: KindName[] = atLeast('long')
  ? (Object.keys(KINDS) as KindName[]).filter((kind) => kind !== 'an admin')
  : ["an account's IAM user"]

/** The long run has all suites for these kinds, which cover an account, a tenant and a foreign caller. The release run has all kinds. */
const KINDS_OF_LONG_RUN: readonly KindName[] = ["an account's IAM user", 'a user in a tenant', 'a caller from another account']

function suitesFor(kind: KindName): string[] {
  const suites = atLeast('release') || (atLeast('long') && KINDS_OF_LONG_RUN.includes(kind)) ? [...SHORT, ...LONG] : SHORT
  // A guest cannot configure replication, as boundaries.test.ts shows.
  return suites.filter((suite) => !('isGuest' in KINDS[kind] && suite.startsWith('replication/')))
}

describe.each(kinds)('as %s', (kind) => {
  beforeAll(() => actAs(kind))
  afterAll(() => actAs('an admin'))

  describe.each(suitesFor(kind))('%s', async (suite) => {
    actAs(kind)
    // The query makes Node evaluate the file again.
    await import(`../${suite}.test.ts?${encodeURIComponent(kind)}`)
  })
})

// Vitest collects nested suites after their file is loaded, so the last kind stays in force until here.
describe('afterwards', () => {
  actAs('an admin')
  test('the files that share this process run as an admin', () => expect(tester.isAdmin).toBe(true))
})
