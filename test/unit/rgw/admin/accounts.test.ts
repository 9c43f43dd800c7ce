// radosgw-admin's commands for accounts, tenants, quotas and usage, and the commands on users that own no buckets themselves.
import { expect, test } from 'vitest'
import { commandLine } from '../command-line.ts'
import { openTestStore } from '../harness.ts'

const ID = '111122223333'
const trust = JSON.stringify({ Version: '2012-10-17', Statement: { Effect: 'Allow', Action: 'sts:AssumeRole', Principal: { AWS: '*' } } })

/** An account with a root user and the bucket `team`, and a standalone user `bob` with the bucket `own`. Each bucket has one object. */
async function setUp() {
  const line = commandLine()
  const { run, rados, files } = line
  await run(`account create --account-id ${ID} --account-name acme --email a@example.com`)
  await run(`user create --uid root --display-name Root --account-id ${ID} --account-root`)
  await run('user create --uid bob --display-name Bob')
  const store = await openTestStore(rados)
  files.set('f', Buffer.from('data'))
  for (const [bucket, owner] of Object.entries({ team: ID, own: 'bob' })) {
    await store.buckets.create(bucket, owner, 0)
    await run(`object put --bucket ${bucket} --object a --infile f`)
  }
  return { ...line, store, fails: (command: string, message: RegExp) => expect(run(command), command).rejects.toThrow(message) }
}

test("a member's commands concern the account's buckets, and removing the member never deletes them", async () => {
  const { run, fails, said, store } = await setUp()
  expect(await run('bucket list --uid root')).toEqual(['team'])
  for (const command of ['user stats --uid root', 'account stats --account-name acme'])
    expect(await run(command)).toMatchObject({ stats: { size: 4, num_objects: 1 } })
  for (const command of [
    'bucket link --bucket own',
    'bucket chown --bucket own',
    'bucket unlink --bucket team',
    'quota enable --quota-scope user',
  ])
    await fails(`${command} --uid root`, /its buckets belong to account '111122223333'/)
  await run(`bucket unlink --bucket team --account-id ${ID}`)
  await run('user check --uid root --fix')
  expect(said).toEqual(["bucket 'team' is not listed: fixed"])
  await run('user rename --uid root --new-uid boss')
  expect(await run(`user list --account-id ${ID}`)).toEqual(['boss'])
  await fails('account rm --account-name acme', /still has users, such as 'boss'/)
  await run('user rm --uid boss --purge-data')
  expect(await run('policy --bucket team --object a')).toMatchObject({ owner: { id: ID } })
  await run(`bucket unlink --bucket team --account-id ${ID}`)
  await fails('account rm --account-name acme', /still has buckets, such as 'team'/)
  await run('bucket chown --bucket team --uid bob')
  await run('role', 'create', '--role-name', 'r', '--account-id', ID, '--assume-role-policy-doc', trust)
  expect(await run('role list')).toEqual([])
  await fails('account rm --email a@example.com', /still has roles, such as 'r'/)
  await run(`role rm --role-name r --account-id ${ID}`)
  await store.events.topics.put(`${ID}:t`, ID, new Map())
  expect((await run(`topic list --account-id ${ID}`)).topics).toHaveLength(1)
  await fails(`account rm --account-id ${ID}`, /still has topics/)
  await run(`topic rm --topic t --account-id ${ID}`)
  await run(`account rm --account-id ${ID}`)
  expect(await run('account list')).toEqual([])
})

test('a user that joins an account passes on its buckets and objects, even if the first attempt crashes at any point', async () => {
  for (let n = 1; ; n++) {
    const { run, rados } = await setUp()
    const join = (): Promise<unknown> => run(`user modify --uid bob --account-id ${ID}`)
    rados.crashAtWrite(n, n % 2 === 0)
    const done = await join().catch(() => undefined)
    rados.fault = undefined
    expect(done ?? (await join())).toMatchObject({ account_id: ID })
    expect(await run(`bucket list --account-id ${ID}`)).toEqual(['own', 'team'])
    expect(await run('policy --bucket own --object a')).toMatchObject({ owner: { id: ID } })
    if (done) return expect(n).toBeGreaterThan(4)
  }
})

test('a standalone user keeps its IAM users and roles in a rename, and is not purged while it has any', async () => {
  const { run, fails, store } = await setUp()
  await store.users.create({ uid: 'app', displayName: 'app', rootUid: 'bob' })
  await store.roles.create({ name: 'r', trust, rootUid: 'bob' })
  await run('user rename --uid bob --new-uid rob')
  expect(await run('bucket list --uid app')).toEqual(['own'])
  await fails('user rm --uid rob --purge-data', /still has IAM users, such as 'app'/)
  await run('user rm --uid app --purge-data')
  for (const command of ['user rm --uid rob --purge-data', `user modify --uid rob --account-id ${ID}`])
    await fails(command, /still has roles/)
  expect(await run('policy --bucket own --object a')).toMatchObject({ owner: { id: 'rob' } })
})

test("a bucket moves to its owner's tenant, where commands find it by each of its names", async () => {
  const { run, fails, store } = await setUp()
  expect(await run('user create --tenant t --uid bob --display-name Bob')).toMatchObject({ user_id: 't$bob' })
  await run('bucket link --bucket /own --uid t$bob')
  for (const names of ['--bucket t/own', '--bucket own --tenant t'])
    expect(await run(`bucket stats ${names}`)).toMatchObject({ bucket: 'own', tenant: 't', owner: 't$bob' })
  expect([await run('bucket list'), await run('bucket list --uid bob --tenant t'), await run('user list --tenant t')]).toEqual([
    ['t/own', 'team'],
    ['own'],
    ['t$bob'],
  ])
  await store.buckets.create('own', 'bob', 0)
  await fails('bucket link --bucket t/own --uid bob', /bucket 'own' already exists/)
  await fails('user info --uid t$bob --tenant u', /is not in tenant 'u'/)
  await run('user rename --tenant t --uid bob --new-uid rob')
  await run('user rm --uid t$rob --purge-data')
  expect(await run('bucket list')).toEqual(['own', 'team'])
})

test.each([
  ['--uid bob --quota-scope user', 'user info --uid bob', 'user_quota'],
  ['--uid bob --quota-scope bucket', 'user info --uid bob', 'bucket_quota'],
  [`--account-id ${ID} --quota-scope account`, `account get --account-id ${ID}`, 'quota'],
  [`--account-id ${ID} --quota-scope bucket`, `account get --account-id ${ID}`, 'bucket_quota'],
  ['--bucket own', 'bucket stats --bucket own', 'bucket_quota'],
])('each quota command with %s changes only what it names', async (holder, show, field) => {
  const { run } = await setUp()
  for (const command of ['set --max-size 1K --max-objects 5', 'enable', 'set --max-objects -1']) await run(`quota ${command} ${holder}`)
  expect((await run(show))[field]).toMatchObject({ enabled: true, max_size: 1024, max_objects: -1 })
  await run(`quota disable ${holder}`)
  expect((await run(show))[field]).toMatchObject({ enabled: false, max_size: 1024 })
})

test('the usage log is summed and trimmed by owner and period', async () => {
  const { run, fails, rados } = await setUp()
  for (const day of ['2030-01-01', '2030-01-02']) {
    const store = await openTestStore(rados, { now: () => Date.parse(day) })
    const { log } = store.usage
    for (const owner of ['bob', ID]) log.add({ log, owner, bucket: 'own', operation: 'GetObject' }, true, 10, 1)
    await store.stop()
  }
  const totals = async (flags = ''): Promise<unknown> =>
    (await run(`usage show --show-log-entries false ${flags}`.trim())).summary.map(
      ({ total }: { total: { bytes_sent: number } }) => total.bytes_sent,
    )
  expect([await totals(), await totals('--uid bob --start-date 2030-01-02'), await totals('--categories put_obj')]).toEqual([
    [20, 20],
    [10],
    [],
  ])
  await fails('usage trim', /confirm with --yes-i-really-mean-it/)
  await fails('usage trim --end-date 2030-02-30', /invalid date/)
  await run(`usage trim --account-id ${ID} --end-date 2030-01-02`)
  expect(await totals()).toEqual([10, 20])
})
