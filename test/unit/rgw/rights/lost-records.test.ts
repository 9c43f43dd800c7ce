// A lost group or policy may have had a Deny, so its holder is refused until the loss is settled. A listing that lost records may have
// shortened is refused until the bucket repair has run.
import { expect, onTestFinished, test, vi } from 'vitest'
import { repairBuckets } from '../../../../src/rgw/service/admin/repair.ts'
import { policyArn } from '../../../../src/rgw/storage/identities/managed-policies.ts'
import { MemoryRados } from '../../../support/memory-ioctx.ts'
import { commandLine } from '../command-line.ts'
import { startFixture } from '../harness.ts'
import { call, must } from '../iam/harness.ts'
import { Admin } from '../minio/harness.ts'

const documentOf = (Effect: string, Action: string): string =>
  JSON.stringify({ Version: '2012-10-17', Statement: { Effect, Action, Resource: '*' } })
const outcomeOf = (request: Promise<unknown>): Promise<string> => request.then(() => 'ok', String)

/** Ann may do everything except delete objects. The Deny is in a managed policy of her group. */
async function restrictedUser() {
  const fixture = await startFixture()
  onTestFinished(() => fixture.stop())
  const { users, groups, policies, context } = fixture.rgw.store
  const deny = { name: 'keep', document: documentOf('Deny', 's3:DeleteObject') }
  const group = await groups.create({ name: 'staff', attached: [policyArn(await policies.create(deny))] })
  await users.create({ uid: 'ann', displayName: 'ann', accessKey: 'ann', secretKey: 'ann-secret' })
  await users.update('ann', (user) => ({ ...user, groups: [group.id] }))
  const s3 = fixture.client({ credentials: { accessKeyId: 'ann', secretAccessKey: 'ann-secret' } })
  await s3.createBucket({ Bucket: 'photos' })
  const remove = (): Promise<string> => {
    users.forget()
    return outcomeOf(s3.deleteObject({ Bucket: 'photos', Key: 'a' }))
  }
  expect(await remove()).toContain('explicit deny')
  const lose = (table: string, ...keys: string[]) => context.pools.iam.operate(`${table}/`, (op) => op.omapRmKeys(keys))
  const refused = async () => (await repairBuckets(fixture.rgw.store, {})).refused_identities
  return { fixture, group, deny, remove, lose, refused }
}

test.each(['table', 'record'])('a member is refused after the loss of the %s of its group, until it leaves that group', async (what) => {
  const { fixture, group, remove, lose, refused } = await restrictedUser()
  await (what === 'table' ? fixture.rgw.store.context.pools.iam.remove('groups/') : lose('groups', 'nstaff'))
  await must(call(fixture, 'CreateGroup', { GroupName: 'staff' }))
  await must(call(fixture, 'AddUserToGroup', { GroupName: 'staff', UserName: 'ann' }))
  const cause = new RegExp(`group ${group.id} of user ann no longer exists.*user group forget --uid ann`)
  expect(await remove()).toMatch(cause)
  expect(await refused()).toEqual([expect.stringMatching(cause)])
  expect((await commandLine(fixture.rados).run('user group forget --uid ann')).group_ids).toHaveLength(1)
  expect([await remove(), await refused()]).toEqual(['ok', undefined])
})

test('a group whose record survives still applies after the loss of its ID', async () => {
  const { group, remove, lose } = await restrictedUser()
  await lose('groups', `i${group.id}`)
  expect(await remove()).toContain('explicit deny')
})

test('the holder of a lost policy is refused until the policy is created again', async () => {
  const { fixture, deny, remove, lose, refused } = await restrictedUser()
  await lose('policies', 'nkeep')
  const cause = /policy keep of group staff no longer exists.*create arn:aws:iam:::policy\/keep again/
  expect(await remove()).toMatch(cause)
  expect(await refused()).toEqual([expect.stringMatching(cause)])
  await fixture.rgw.store.policies.create(deny)
  expect(await remove()).toContain('explicit deny')
})

test('the repair names a key whose mapping is lost', async () => {
  const { fixture, remove, refused } = await restrictedUser()
  await fixture.rgw.store.context.pools.keys.remove('ann')
  expect(await remove()).toContain('InvalidAccessKeyId')
  expect(await refused()).toEqual([expect.stringContaining('key create --uid ann --access-key ann')])
})

/** A connection to one OSD, which reports a loss after `restart(true)`. */
function withOsd(size: number) {
  const osd = { id: 0, up: true, upFrom: 1 }
  const state = { lostIn: undefined as number | undefined, questions: 0 }
  const rados = Object.assign(new MemoryRados(), {
    osdMap: { format: 4, osds: [osd], poolByName: () => ({ type: 1, flags: 0, application: {}, size }) },
    async tellOsd() {
      state.questions++
      return { text: '', json: { lost_in_epoch: state.lostIn } }
    },
  })
  const restart = (hasLoss: boolean): void => {
    state.lostIn = hasLoss ? osd.upFrom : state.lostIn
    osd.upFrom++
  }
  return { rados, state, restart }
}
const UNREPAIRED = expect.stringMatching(/an OSD has lost records.*bucket check --check-objects --fix/)

test('after each loss of records, listings, sizes and changes of buckets are refused until the repair', async () => {
  const { rados, state, restart } = withOsd(1)
  const fixture = await startFixture({ rados })
  onTestFinished(() => fixture.stop())
  const [s3, cli, Bucket] = [fixture.client({ maxAttempts: 1 }), commandLine(rados), 'photos']
  vi.spyOn(rados, 'monCommand').mockResolvedValue({ rc: 0, outs: '', out: Buffer.from('{"nodes":[]}') })
  await s3.createBucket({ Bucket })
  await s3.putObject({ Bucket, Key: 'a', Body: 'data' })
  await s3.listObjectsV2({ Bucket })
  expect(state.questions).toBe(1)
  for (const other of ['first', 'second']) {
    restart(true)
    const requests = [
      ...[s3.listObjectsV2({ Bucket }), s3.listObjectVersions({ Bucket }), s3.listBuckets(), s3.createBucket({ Bucket: other })],
      ...[s3.deleteBucket({ Bucket }), cli.run('bucket stats --bucket photos'), cli.run('bucket list')],
    ]
    expect(await Promise.all(requests.map(outcomeOf))).toEqual(requests.map(() => UNREPAIRED))
    expect((await new Admin(fixture).send('GET info')).json).toMatchObject({ mode: 'online', objects: { error: UNREPAIRED } })
    expect(await (await s3.getObject({ Bucket, Key: 'a' })).Body?.transformToString()).toBe('data')
    await cli.run('bucket check --bucket photos --check-objects --fix')
    expect((await s3.listObjectsV2({ Bucket })).KeyCount).toBe(1)
    expect(await outcomeOf(s3.listBuckets())).toEqual(UNREPAIRED)
    await cli.run('bucket check --check-objects --fix')
    restart(false)
    await s3.createBucket({ Bucket: other })
    expect((await s3.listObjectsV2({ Bucket: other })).KeyCount).toBe(0)
  }
})

test.each([
  [1, false],
  [3, true],
])('with %i copies, a start after a loss creates the declared users and buckets: %s', async (size, isCreated) => {
  const { rados, restart } = withOsd(size)
  restart(true)
  const users = [{ uid: 'app', displayName: 'app', accessKey: 'app', secretKey: 'app-secret' }]
  const fixture = await startFixture({ rados, rgw: { users, buckets: ['photos'] } })
  onTestFinished(() => fixture.stop())
  const { store } = fixture.rgw
  expect([await store.users.find('app'), await store.buckets.find('photos')].map(Boolean)).toEqual([isCreated, isCreated])
})
