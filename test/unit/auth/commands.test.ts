// `sepiola auth ...` on real monitors: output and errors.
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import { entity, utf8 } from '../../../src/base/mod.ts'
import { parseKey } from '../../../src/msg/mod.ts'
import { FAST, MonCluster, until } from '../mon/support.ts'

let cluster: MonCluster
beforeAll(async () => {
  cluster = new MonCluster(1)
  await cluster.mkfs()
  await cluster.startAll()
  await until('a leader', () => cluster.leader())
})
afterAll(() => cluster?.close())

const run = (prefix: string, args: object = {}, data?: string) =>
  cluster.run({ prefix, ...args }, undefined, data === undefined ? undefined : new TextEncoder().encode(data))
const json = async (prefix: string, args: object = {}) => JSON.parse((await run(prefix, { ...args, format: 'json' })).text)
const key64 = /^AQ[A-Za-z0-9+/]{36}==$/

const aes256k = /^Ag[A-Za-z0-9+/]{57}=$/

describe('keys of the type aes256k', () => {
  const keyOf = async (name: string): Promise<string> => (await run('auth get-key', { entity: name })).text
  const KEYRING = '[client.from20]\n\tkey = AgB05jFrfWTELiAAGZmmqvxfMMDulaCLzovzAL9ImipzrckDAkkfpRPCv4U=\n\tcaps mon = "allow r"\n'

  it.each(['auth add', 'auth get-or-create', 'auth get-or-create-key'])('are created by %s on request', async (prefix) => {
    const name = `client.${prefix.slice(5)}`
    expect(await run(prefix, { entity: name, key_type: 'des' })).toMatchObject({
      rc: -22,
      outs: expect.stringContaining('invalid key type'),
    })
    expect((await run(prefix, { entity: name, key_type: 'aes256k' })).rc).toBe(0)
    expect(await keyOf(name)).toMatch(aes256k)
    expect((await run(prefix, { entity: name, key_type: 'aes' })).outs).toContain('has the type aes256k, not aes')
  })
  it('keep their type when they are replaced, unless another type is requested', async () => {
    await run('auth add', { entity: 'client.typed' })
    for (const [keyType, form] of [
      [undefined, key64],
      ['aes256k', aes256k],
      [undefined, aes256k],
      ['preferred', aes256k],
      ['aes', key64],
    ] as const) {
      await run('auth rotate', { entity: 'client.typed', key_type: keyType })
      expect(await keyOf('client.typed')).toMatch(form)
    }
  })
  it("are imported unchanged, and authenticate Sepiola's clients", async () => {
    expect((await run('auth import', {}, KEYRING)).rc).toBe(0)
    expect((await run('auth get', { entity: 'client.from20' })).text).toBe(KEYRING)
    const client = cluster.client(entity('client.from20'), parseKey(await keyOf('client.from20')))
    onTestFinished(() => client.messenger.close())
    client.connect('a')
    expect((await client.command({ prefix: 'status' })).rc).toBe(0)
  })
  it('wait for the upgrade to be finalized, as do capabilities that the previous release cannot read', async () => {
    const older = new MonCluster(1, { ...FAST, mon_initial_format: 2 })
    onTestFinished(() => older.close())
    await older.mkfs()
    await older.startAll()
    await until('the first OSD map', async () => (await older.run({ prefix: 'osd dump' })).rc === 0)
    const add = { prefix: 'auth add', entity: 'client.from20' }
    const refusals = [
      await older.run({ ...add, key_type: 'aes256k' }),
      await older.run(add, undefined, utf8(KEYRING)),
      await older.run({ prefix: 'auth import' }, undefined, utf8(KEYRING)),
      await older.run({ ...add, caps: ['mon', 'allow r fsname=a'] }),
      await older.run({ ...add, caps: ['mon', 'profile read-only'] }),
    ]
    for (const { outs } of refusals) expect(outs).toContain('upgrade finalize')
    await older.run({ prefix: 'fs volume create', name: 'a' })
    const { text } = await older.run({ prefix: 'fs authorize', filesystem: 'a', entity: 'client.fs', caps: ['/', 'rw'] })
    expect(text).toContain('caps mon = "allow r"')
  })
})

describe('auth', () => {
  it('makes, shows, changes and removes entities', async () => {
    const caps = ['osd', 'allow rw pool=p', 'mon', 'profile rbd']
    const made = await run('auth get-or-create', { entity: 'client.x', caps })
    expect(made.text).toMatch(/^\[client\.x\]\n\tkey = AQ[A-Za-z0-9+/]{36}==\n$/)
    const [shown] = await json('auth get', { entity: 'client.x' })
    expect(shown).toEqual({ entity: 'client.x', key: expect.stringMatching(key64), caps: { mon: 'profile rbd', osd: 'allow rw pool=p' } })
    expect((await run('auth get', { entity: 'client.x' })).text).toBe(
      `[client.x]\n\tkey = ${shown.key}\n\tcaps mon = "profile rbd"\n\tcaps osd = "allow rw pool=p"\n`,
    )
    expect(await run('auth get', { entity: 'client.x' })).toMatchObject({ rc: 0, outs: 'exported keyring for client.x' })
    expect((await run('auth get-key', { entity: 'client.x' })).text).toBe(shown.key)
    expect(await json('auth get-key', { entity: 'client.x' })).toEqual({ key: shown.key })
    expect(await json('auth get-or-create', { entity: 'client.x' })).toEqual([shown])
    expect(await run('auth get-or-create', { entity: 'client.x', caps: ['mon', 'allow r'] })).toMatchObject({
      rc: -22,
      outs: 'key for client.x exists but cap mon does not match',
    })
    expect(await run('auth caps', { entity: 'client.x', caps: ['mon', 'allow r'] })).toMatchObject({
      rc: 0,
      outs: 'updated caps for client.x',
    })
    expect((await json('auth get', { entity: 'client.x' }))[0].caps).toEqual({ mon: 'allow r' })
    const list = (await run('auth ls')).text
    expect(list).toContain(`client.x\n\tkey: ${shown.key}\n\tcaps: [mon] allow r`)
    expect(await run('auth rm', { entity: 'client.x' })).toMatchObject({ rc: 0, outs: 'updated' })
    expect(await run('auth rm', { entity: 'client.x' })).toMatchObject({ rc: 0, outs: 'entity client.x does not exist' })
    expect(await run('auth get', { entity: 'client.x' })).toMatchObject({ rc: -2, outs: 'failed to find client.x in keyring' })
    expect(await run('auth get-key', { entity: 'client.x' })).toMatchObject({ rc: -2, outs: "don't have client.x" })
    expect(await run('auth caps', { entity: 'client.x', caps: ['mon', 'allow r'] })).toMatchObject({
      rc: -2,
      outs: "couldn't find entry client.x",
    })
  })
  it.each([
    [['osd', 'allow nonsense'], "osd capability parse failed, stopped at 'nonsense' of 'allow nonsense'"],
    [['mon', 'allow r pool=x'], "mon capability parse failed, stopped at 'pool=x' of 'allow r pool=x'"],
    [['mds', 'allow w'], "mds capability parse failed, stopped at 'w' of 'allow w'"],
    [['disk', 'allow *'], "unknown cap type 'disk'"],
    [['mon'], "each service must be followed by a capability, but one is missing; use pairs such as mon 'allow r'"],
    [[], "no capabilities given; to revoke all access, remove the entity with 'auth rm'"],
  ])('refuses caps %j and leaves what there was', async (caps, outs) => {
    await run('auth add', { entity: 'client.kept', caps: ['mon', 'allow r'] })
    expect(await run('auth caps', { entity: 'client.kept', caps })).toMatchObject({ rc: -22, outs })
    expect((await json('auth get', { entity: 'client.kept' }))[0].caps).toEqual({ mon: 'allow r' })
  })
  it('makes keys for parts of a file system, and adds to what they allow', async () => {
    await run('fs volume create', { name: 'a' })
    const authorize = (...caps: string[]) => run('fs authorize', { filesystem: 'a', entity: 'client.fs', caps })
    const mds = async (): Promise<string> => (await json('auth get', { entity: 'client.fs' }))[0].caps.mds
    expect((await authorize('/', 'r', '/bar', 'rw')).text).toMatch(/^\[client\.fs\]\n\tkey = /)
    expect((await json('auth get', { entity: 'client.fs' }))[0].caps).toEqual({
      mds: 'allow r fsname=a, allow rw fsname=a path=/bar',
      mon: 'allow r fsname=a',
      osd: 'allow rw tag cephfs data=a',
    })
    expect(await authorize('/', 'r')).toMatchObject({ rc: 0, outs: 'no update for caps of client.fs' })
    expect(await authorize('/bar', 'rwps', '/volumes', 'rw', 'root_squash')).toMatchObject({ rc: 0, outs: 'updated caps for client.fs' })
    expect(await mds()).toBe('allow r fsname=a, allow rwps fsname=a path=/bar, allow rw fsname=a path=/volumes root_squash')
    await authorize('/volumes', 'r')
    expect(await mds()).toMatch(/, allow r fsname=a path=\/volumes root_squash$/)
    for (const caps of [[], ['/'], ['bar', 'rw'], ['/', 'w'], ['/a b', 'r'], ['/', 'rwsp']]) expect((await authorize(...caps)).rc).toBe(-22)
    expect(await run('fs authorize', { filesystem: 'b', entity: 'client.fs', caps: ['/', 'r'] })).toMatchObject({
      rc: -22,
      outs: 'filesystem b does not exist.',
    })
  })
  it('exports and imports keyrings, and takes none of it when a part is wrong', async () => {
    await run('auth add', { entity: 'client.moved', caps: ['osd', 'allow rw pool=p namespace=n*'] })
    const before = await json('auth get', { entity: 'client.moved' })
    const exported = (await run('auth export', { entity: 'client.moved' })).text
    expect((await run('auth export')).text).toContain(exported)
    await run('auth rm', { entity: 'client.moved' })
    const wrong = `${exported}[client.wrong]\n\tkey = ${before[0].key}\n\tcaps osd = "allow everything"\n`
    expect((await run('auth import', {}, wrong)).rc).toBe(-22)
    expect((await run('auth get', { entity: 'client.moved' })).rc).toBe(-2)
    expect(await run('auth import', {}, exported)).toMatchObject({ rc: 0, outs: 'imported keyring' })
    expect(await json('auth get', { entity: 'client.moved' })).toEqual(before)
  })
  it('replaces keys immediately, or as soon as the new key is used', async () => {
    await run('auth add', { entity: 'client.r', caps: ['mon', 'allow r'] })
    const old = (await json('auth get', { entity: 'client.r' }))[0].key as string
    const rotated = (await json('auth rotate', { entity: 'client.r' }))[0]
    expect(rotated.key).not.toBe(old)
    expect((await json('auth get', { entity: 'client.r' }))[0]).toEqual(rotated)
    const secretOf = (key: string): Uint8Array => Uint8Array.from(Buffer.from(key, 'base64'))
    const refused = cluster.client(entity('client.r'), secretOf(old))
    refused.connect('a')
    await until('the old key is refused', () => refused.resets.includes('auth'))
    const using = cluster.client(entity('client.r'), secretOf(rotated.key))
    using.connect('a')
    expect((await using.command({ prefix: 'mon dump' })).rc).toBe(0)

    const pending = (await json('auth get-or-create-pending', { entity: 'client.r' }))[0]
    expect((await json('auth get-or-create-pending', { entity: 'client.r' }))[0]).toEqual(pending)
    expect((await run('auth get-or-create-pending', { entity: 'client.r' })).text).toContain(`key = ${pending.pending_key}`)
    await run('auth clear-pending', { entity: 'client.r' })
    expect((await json('auth get', { entity: 'client.r' }))[0]).toEqual(rotated)
    const next = (await json('auth get-or-create-pending', { entity: 'client.r' }))[0].pending_key as string
    expect(next).not.toBe(pending.pending_key)
    expect((await using.command({ prefix: 'mon dump' })).rc).toBe(0)
    const fresh = cluster.client(entity('client.r'), secretOf(next))
    fresh.connect('a')
    expect((await fresh.command({ prefix: 'mon dump' })).rc).toBe(0)
    await until('the session of the old key ends', () => using.resets.includes('closed'))
    expect((await json('auth get', { entity: 'client.r' }))[0]).toEqual({ ...rotated, key: next })
    await run('auth get-or-create-pending', { entity: 'client.r' })
    await run('auth commit-pending', { entity: 'client.r' })
    await until('a committed key ends them too', () => fresh.resets.includes('closed'))
    for (const prefix of ['rotate', 'get-or-create-pending', 'clear-pending', 'commit-pending']) {
      expect((await run(`auth ${prefix}`, { entity: 'client.nobody' })).rc).toBe(-2)
      expect((await run(`auth ${prefix}`, { entity: 'mon.' })).rc).toBe(-22)
    }
    for (const c of [refused, using, fresh]) await c.messenger.close()
  })
  it('ends the sessions of who is removed, and looks capabilities up for each command', async () => {
    const made = (await json('auth get-or-create-key', { entity: 'client.s', caps: ['mon', 'allow r'] })).key as string
    const client = cluster.client(entity('client.s'), Uint8Array.from(Buffer.from(made, 'base64')))
    client.connect('a')
    expect((await client.command({ prefix: 'mon dump' })).rc).toBe(0)
    await run('auth caps', { entity: 'client.s', caps: ['mon', 'allow command "mon stat"'] })
    expect((await client.command({ prefix: 'mon dump' })).rc).toBe(-13)
    await run('auth rm', { entity: 'client.s' })
    await until('its session ends', () => client.resets.includes('closed'))
    await client.messenger.close()
  })
})
