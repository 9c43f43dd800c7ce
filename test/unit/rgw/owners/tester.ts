// The tester is the user that signs a fixture's requests. Its kind decides who owns its buckets, and in which tenant they are.
import { test } from 'vitest'
import { accountIdOf, bucketArn, type Membership, ownerOf, storedBucketName } from '../../../../src/rgw/access/accounts.ts'
import type { Store } from '../../../../src/rgw/service/store.ts'
import type { Bucket } from '../../../../src/rgw/storage/buckets/layout.ts'
import { settingOf, withSetting } from '../../../../src/rgw/storage/buckets/settings.ts'
import { ACCOUNT, type Kind, kindNamed } from './kinds.ts'

const HOST = '900000000002'
const EVERYTHING = { Effect: 'Allow', Action: ['s3:*', 'sns:*', 'iam:PassRole'], Resource: '*' }

class Tester {
  readonly #kind: Kind
  readonly tenant: string
  readonly uid: string
  readonly isAdmin: boolean
  readonly isGuest: boolean
  /** Whether it needs no policy in its own account. */
  readonly isRoot: boolean
  readonly accountId: string | undefined
  /** The owner of its objects. */
  readonly ownId: string
  /** The owner of its buckets. */
  readonly bucketOwner: string

  constructor(kind: Kind) {
    this.#kind = kind
    this.tenant = kind.tenant ?? ''
    this.uid = kind.rootUid ? 'tester' : this.neighbour('tester')
    this.isAdmin = kind.admin ?? false
    this.isGuest = kind.isGuest ?? false
    this.accountId = kind.accountId
    this.ownId = ownerOf({ ...kind, uid: this.uid })
    this.isRoot = kind.accountRoot ?? this.ownId === this.uid
    this.bucketOwner = this.isGuest ? HOST : this.ownId
  }

  /** The ID of a standalone user in the same tenant. */
  neighbour = (name: string): string => (this.tenant === '' ? name : `${this.tenant}$${name}`)
  /** The name of a bucket in the store and in commands. */
  stored = (bucket: string): string => storedBucketName(this.tenant, bucket)
  /** The name of a bucket for a sender without a tenant. */
  addressed = (bucket: string): string => this.stored(bucket).replace('/', ':')
  bucketArn = (bucket: string): string => bucketArn(this.stored(bucket))
  /** The ARN of an IAM entity of its account, such as role/NAME. */
  iamArn = (resource: string): string => `arn:aws:iam::${accountIdOf(this.ownId)}:${resource}`
  topicArn = (name: string): string => `arn:aws:sns:${this.accountId ? `us-east-1:${this.accountId}` : 'default:'}:${name}`
  get membership(): Membership {
    return this.accountId ? { accountId: this.accountId } : { rootUid: this.ownId }
  }

  /** Creates the user with its account, unless an earlier gateway on the same pools has done so. */
  async create({ users, accounts }: Store, key: { accessKey: string; secretKey: string }): Promise<void> {
    const { accountId, accountRoot, rootUid } = this.#kind
    if (await users.find(this.uid)) return
    if (accountId) await accounts.create({ id: accountId, tenant: this.tenant })
    if (this.isGuest) await accounts.create({ id: HOST })
    if (rootUid) await users.create({ uid: rootUid, displayName: 'Parent' })
    await users.create({ uid: this.uid, displayName: 'Tester', accountId, accountRoot, rootUid, ...key })
    const policies = [{ name: 'everything', value: JSON.stringify({ Statement: EVERYTHING }) }]
    if (!this.isRoot) await users.update(this.uid, (user) => ({ ...user, policies }))
  }

  /** Hands a guest's buckets to their host, and keeps its grant in every policy that a test sets there. */
  async host({ buckets }: Store): Promise<void> {
    const [create, update] = [buckets.create.bind(buckets), buckets.update.bind(buckets)]
    const handOver = (name: string) => buckets.give(name, HOST).then(() => update(name, withGrant))
    buckets.update = (name, change) => update(name, async (bucket) => withGrant(await change(bucket)))
    buckets.create = async (name, owner, ...more) => {
      const created = await create(name, owner, ...more)
      return owner === this.ownId ? handOver(name) : created
    }
    for (const { name } of await buckets.list(this.ownId)) await handOver(name)
  }
}

function withGrant(bucket: Bucket): Bucket {
  if (bucket.owner !== HOST) return bucket
  const Resource = [bucketArn(bucket.name), bucketArn(bucket.name, '*')]
  const grant = { Sid: 'Guest', Effect: 'Allow', Principal: { AWS: ACCOUNT }, Action: 's3:*', Resource }
  const policy = JSON.parse(Buffer.from(settingOf(bucket, 'policy') ?? '{"Statement":[]}').toString())
  const others = [policy.Statement].flat().filter(({ Sid }) => Sid !== grant.Sid)
  return withSetting(bucket, 'policy', Buffer.from(JSON.stringify({ ...policy, Statement: [...others, grant] })))
}

/** An admin, unless a variant of the run names another kind (test/runner/variants.ts). */
export const tester = new Tester(kindNamed(process.env['SEPIOLA_TEST_OWNER'] || 'an admin'))

/** Declares a test only for some testers. If a feature does not apply to the others, add a test of their refusal. */
export const testIf = (applies: boolean): ((name: string, body: () => Promise<void>) => void) => (applies ? test : () => {})
