// The user store and the user commands.
import { expect, test } from 'vitest'
import { silentLogger } from '../../../../src/base/mod.ts'
import { UsageError } from '../../../../src/cli/common/io.ts'
import { createNodeEnv } from '../../../../src/env/node/mod.ts'
import { SimRandom } from '../../../../src/env/sim/mod.ts'
import { startRgw } from '../../../../src/rgw/mod.ts'
import { testRados } from '../cluster-rados.ts'
import { commandLine } from '../command-line.ts'
import { openTestStore } from '../harness.ts'

test('user create, info, ls, modify, key, rm', async () => {
  const { run } = commandLine()
  const user = (line: string) => run(`user ${line}`)
  const made = await user('create --uid alice --display-name Alice --access-key AK --secret-key SK')
  expect(made).toMatchObject({
    user_id: 'alice',
    display_name: 'Alice',
    suspended: 0,
    max_buckets: 1000,
    keys: [{ user: 'alice', access_key: 'AK', secret_key: 'SK' }],
  })
  expect(await user('info --uid alice')).toEqual(made)
  const bob = (await user('create --uid bob --display-name Bob')) as { keys: { access_key: string; secret_key: string }[] }
  expect(bob.keys[0]?.access_key).toMatch(/^[A-Z0-9]{20}$/)
  expect(bob.keys[0]?.secret_key).toMatch(/^[A-Za-z0-9]{40}$/)
  expect(await user('ls')).toEqual(['alice', 'bob'])
  expect(await user('modify --uid alice --display-name A --max-buckets 3 --admin')).toMatchObject({
    display_name: 'A',
    max_buckets: 3,
    admin: 'true',
  })
  expect(await user('suspend --uid alice')).toMatchObject({ suspended: 1 })
  expect(await user('key create --uid alice --access-key AK2 --secret-key S2')).toMatchObject({
    keys: [{ access_key: 'AK' }, { access_key: 'AK2' }],
  })
  expect(await user('key rm --uid alice --access-key AK')).toMatchObject({ keys: [{ access_key: 'AK2' }] })
  await expect(user('create --uid alice --display-name X')).rejects.toMatchObject({ code: 'EEXIST' })
  await expect(user('create --uid carol --display-name C --access-key AK2')).rejects.toMatchObject({ code: 'EEXIST' })
  await expect(user('info --uid carol')).rejects.toMatchObject({ code: 'ENOENT' })
  await expect(user('create --uid a/b --display-name X')).rejects.toMatchObject({ code: 'EINVAL' })
  await expect(user('create --uid x')).rejects.toBeInstanceOf(UsageError)
  await expect(user('nonsense --uid x')).rejects.toBeInstanceOf(UsageError)
  await user('rm --uid alice')
  expect(await user('ls')).toEqual(['bob'])
  expect(await user('create --uid dave --display-name D --access-key AK2')).toMatchObject({ user_id: 'dave' })
})

test('bucket list and stats; a user with buckets stays', async () => {
  const { run, rados } = commandLine()
  const user = (line: string) => run(`user ${line}`)
  const bucket = (line: string) => run(`bucket ${line}`)
  await user('create --uid alice --display-name Alice')
  const store = await openTestStore(rados)
  await store.buckets.create('photos', 'alice', 0)
  await store.stop()
  expect(await bucket('list')).toEqual(['photos'])
  expect(await bucket('list --uid alice')).toEqual(['photos'])
  expect(await bucket('stats --bucket photos')).toMatchObject({ bucket: 'photos', owner: 'alice', num_shards: 1, usage: {} })
  await expect(bucket('stats --bucket none')).rejects.toMatchObject({ code: 'ENOENT' })
  await expect(user('rm --uid alice')).rejects.toMatchObject({ code: 'ENOTEMPTY' })
})

test('a key whose user never came to be is free again', async () => {
  const { run, rados } = commandLine()
  const user = (line: string) => run(`user ${line}`)
  await user('ls')
  rados.crashAtWrite(2, false)
  await expect(user('create --uid alice --display-name A --access-key AK --secret-key S')).rejects.toThrow()
  rados.fault = undefined
  expect(await user('create --uid bob --display-name B --access-key AK --secret-key S')).toMatchObject({ user_id: 'bob' })
})

test('gateways that start together give one user one new key', async () => {
  const env = createNodeEnv()
  for (let seed = 1; seed <= 40; seed++) {
    const random = new SimRandom(seed, 'gateways')
    const first = testRados()
    const start = async (accessKey: string): Promise<void> => {
      const initialUser = { uid: 'admin', displayName: 'Administrator', accessKey, secretKey: 'S' }
      const gateways = await Promise.all(
        [first.another(), first.another()].map((rados) => {
          rados.delay = async () => {
            for (let turns = random.below(6); turns > 0; turns--) await Promise.resolve()
          }
          return startRgw({ env, rados, host: '127.0.0.1', port: 0, log: silentLogger, initialUser })
        }),
      )
      for (const gateway of gateways) expect((await gateway.users.byAccessKey(accessKey))?.uid).toBe('admin')
      await Promise.all(gateways.map((gateway) => gateway.stop()))
    }
    await start('FIRST')
    await start('SECOND')
  }
})

test('a user is found by a key, and a key without its user', async () => {
  const { run } = commandLine()
  await run('user create --uid alice --display-name Alice --access-key AK --secret-key SK')
  expect(await run('user info --access-key AK')).toMatchObject({ user_id: 'alice' })
  expect(await run('key create --uid alice --access_key AK2 --secret S2 --key-type s3')).toMatchObject({ keys: [{}, { secret_key: 'S2' }] })
  expect(await run('key rm --access-key AK')).toMatchObject({ keys: [{ access_key: 'AK2' }] })
  await expect(run('key rm --access-key AK')).rejects.toMatchObject({ code: 'ENOENT' })
})

test('a user gets another id with keys, buckets and objects, whenever a crash comes', async () => {
  for (let n = 1; ; n++) {
    const { run, rados, files } = commandLine()
    files.set('f', Buffer.from('data'))
    await run('user create --uid alice --display-name Alice --access-key AK --secret-key SK')
    await run('user create --uid carol --display-name Carol')
    const store = await openTestStore(rados)
    await store.buckets.create('photos', 'alice', 0)
    await store.stop()
    await run('object put --bucket photos --object a --infile f')
    await expect(run('user rename --uid alice --new-uid carol')).rejects.toMatchObject({ code: 'EEXIST' })
    rados.crashAtWrite(n, n % 2 === 0)
    const renamed = await run('user rename --uid alice --new-uid bob').then(
      () => true,
      () => false,
    )
    rados.fault = undefined
    if (!renamed && (await run('user ls')).includes('alice')) await run('user rename --uid alice --new-uid bob')
    expect(await run('user ls')).toEqual(['bob', 'carol'])
    expect(await run('user info --access-key AK')).toMatchObject({ user_id: 'bob', display_name: 'Alice' })
    expect(await run('bucket list --uid bob')).toEqual(['photos'])
    expect(await run('bucket stats --bucket photos')).toMatchObject({ owner: 'bob' })
    expect(await run('object stat --bucket photos --object a')).toMatchObject({ policy: { owner: { id: 'bob', display_name: 'Alice' } } })
    if (renamed) return expect(n).toBeGreaterThan(5)
  }
})

test("a gateway that starts again takes its first user as it is now: renamed, or with another's key", async () => {
  const { run, rados } = commandLine()
  const env = createNodeEnv()
  const initialUser = { uid: 'admin', displayName: 'Administrator', accessKey: 'AK', secretKey: 'S' }
  const startAndStop = async (secretKey: string): Promise<string | undefined> => {
    const gateway = await startRgw({
      env,
      rados,
      host: '127.0.0.1',
      port: 0,
      log: silentLogger,
      initialUser: { ...initialUser, secretKey },
    })
    const user = await gateway.users.byAccessKey('AK')
    await gateway.stop()
    expect(user?.keys).toMatchObject([{ accessKey: 'AK', secretKey }])
    return user?.uid
  }
  expect(await startAndStop('S')).toBe('admin')
  await run('user rename --uid admin --new-uid root')
  expect(await startAndStop('S')).toBe('root')
  expect(await startAndStop('S2')).toBe('root')
  expect(await run('user ls')).toEqual(['root'])
})

test.each([1, 2, 3, 4, 5])("an account's user keeps the name in its record if a rename dies at write %i", async (write) => {
  const rados = testRados()
  const dying = rados.another()
  const [{ users, accounts }, other] = [await openTestStore(rados), await openTestStore(dying)]
  const { id: accountId } = await accounts.create({ name: 'team' })
  await users.create({ uid: 'u1', displayName: 'old', accountId })
  dying.crashAtWrite(write, false)
  await Promise.allSettled([other.users.setName('u1', 'new')])
  const { displayName } = await users.info('u1')
  expect(await users.byName(accountId, displayName)).toMatchObject({ uid: 'u1' })
  await expect(users.create({ uid: 'u2', displayName, accountId })).rejects.toThrow('already exists')
  await users.setName('u1', 'new')
  expect(await users.byName(accountId, 'old')).toBeUndefined()
  await users.create({ uid: 'u2', displayName: 'old', accountId })
})

test('modify() refuses changes that are not an object', async () => {
  const { users } = await openTestStore(testRados())
  await expect(users.modify('alice', null as never)).rejects.toMatchObject({ code: 'EINVAL' })
})
