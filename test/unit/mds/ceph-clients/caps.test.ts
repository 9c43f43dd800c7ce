// The rules of capabilities that a random history rarely meets.
import { beforeAll, describe, expect, test, vi } from 'vitest'
import { CapBit, CLIENT_CAP_RELEASE, RequestCode as Op, SetattrBit } from '../../../../src/ceph/mod.ts'
import { FileSystem, tellMds } from '../../../../src/cephfs/mod.ts'
import { BATCH_FILES_MAX, WAITS_PER_BATCH } from '../../../../src/mds/core/clients/revoke-ahead.ts'
import type { CachedInode } from '../../../sim/cephfs-client/inode.ts'
import { fs, inoOf, mount, pass, ROOT, run, simulated, startCluster, stateOf } from './fixture.ts'

beforeAll(startCluster)

test('a client that has cached a file loses its cache before it writes beside a reader', async () => {
  await run(fs.writeFile('/cached', 'old'))
  const [writer, reader] = [(await mount()).files, (await mount()).files]
  const [own, other] = [
    (await run(writer.lookup(ROOT, 'cached'))) as CachedInode,
    (await run(reader.lookup(ROOT, 'cached'))) as CachedInode,
  ]
  await run(writer.open(own, false).then(() => reader.open(other, false)))
  expect(String(await run(writer.read(own)))).toBe('old')
  await run(writer.open(own, true).then(() => writer.write(own, 0, Buffer.from('new'))))
  expect(String(await run(writer.read(own)))).toBe('new')
})

test('a release that crosses a revoke answers it', async () => {
  await run(fs.writeFile('/crossed', ''))
  const clients = [(await mount()).files, (await mount()).files]
  const inodes: CachedInode[] = []
  for (const files of clients) inodes.push((await run(files.lookup(ROOT, 'crossed'))) as CachedInode)
  // Each request releases `As`, and the first to arrive revokes it from the other client.
  let finished = 0
  for (const [n, files] of clients.entries()) void files.chmod(inodes[n]!, 0o600).then(() => finished++)
  await pass(2000)
  expect(finished).toBe(2)
})

test('a client keeps a directory to itself until another client looks a name up twice', async () => {
  const [{ files }, { ask }] = [await mount(), await mount()]
  await run(fs.mkdir('/busy'))
  const dir = await inoOf('/busy')
  await run(files.create(dir, 'first').then(() => files.create(dir, 'second')))
  const lookUp = async (name: string) => {
    const { dentry } = await ask(Op.lookup, dir, name)
    await pass(100)
    return {
      excludes: !!((files.caps.inodes.get(dir)?.issued ?? 0) & CapBit.fileExcl),
      caches: !!((dentry?.dir.cap.caps ?? 0) & CapBit.fileShared),
    }
  }
  await ask(Op.lookup, ROOT, 'busy', { getattr: { mask: CapBit.authShared } })
  for (const name of ['first', 'second']) expect(await lookUp(name)).toEqual({ excludes: true, caches: false })
  expect(await lookUp('first')).toEqual({ excludes: false, caches: false })
  expect(await lookUp('first')).toEqual({ excludes: false, caches: true })
})

test('a lookup that asks for the times of a directory ends its exclusion', async () => {
  const [{ files }, { ask }] = [await mount(), await mount()]
  await run(fs.mkdir('/timed'))
  const dir = await inoOf('/timed')
  await run(files.create(dir, 'first').then(() => files.create(dir, 'second')))
  const lookUp = async (mask: number) =>
    ((await ask(Op.lookup, ROOT, 'timed', { getattr: { mask } })).inode?.cap.caps ?? 0) & CapBit.fileShared
  expect([await lookUp(CapBit.authShared), await lookUp(CapBit.fileShared)]).toEqual([0, CapBit.fileShared])
})

test("a client that examines another client's new files has them revoked in batches, and sees their unflushed modes", async () => {
  const [{ files }, { ask }] = [await mount(), await mount()]
  await run(fs.mkdir('/built'))
  const dir = await inoOf('/built')
  const created: CachedInode[] = []
  for (let i = 0; i < WAITS_PER_BATCH + BATCH_FILES_MAX + 10; i++) {
    const file = await run(files.create(dir, `f${i}`))
    await run(files.chmod(file, i))
    created.push(file)
  }
  const holding = (bit: number): number => created.filter(({ issued }) => issued & bit).length
  const modeOf = async (i: number): Promise<number> => ((await ask(Op.lookup, dir, `f${i}`)).inode?.mode ?? 0) & 0o777
  for (let i = 0; i < WAITS_PER_BATCH - 1; i++) expect(await modeOf(i)).toBe(i)
  expect(holding(CapBit.authExcl)).toBe(BATCH_FILES_MAX + 11)
  await modeOf(WAITS_PER_BATCH - 1)
  await pass(200)
  expect([holding(CapBit.authExcl), holding(CapBit.fileBuffer)]).toEqual([11, created.length])
  for (const i of created.keys()) expect(await modeOf(i)).toBe(i)
})

// The client has forgotten an inode, and looks it up again before its release arrives. It answers no revoke, as if it lacked the inode.
test.for([
  { order: 'before', releaseOf: 'the earlier reply', skipped: 0, isAnswered: true },
  { order: 'before', releaseOf: 'the revoke', skipped: 1, isAnswered: true },
  { order: 'after', releaseOf: 'the earlier reply', skipped: 0, isAnswered: false },
])('a revoke $order a reply that crosses a release with the seq of $releaseOf is answered: $isAnswered', async (crossing) => {
  const name = `forgotten ${crossing.order} ${crossing.skipped}`
  await run(fs.writeFile(`/${name}`, ''))
  const { files, session, ask } = await mount()
  const { ino, capId, issueSeq } = (await run(files.lookup(ROOT, name))) as CachedInode
  files.caps.inodes.delete(ino)
  using _deaf = vi.spyOn(files.caps, 'onMessage').mockReturnValue()
  if (crossing.order === 'after') await ask(Op.lookup, ROOT, name)
  let isChanged = false
  const change = fs.chmod(`/${name}`, 0o600).then(() => (isChanged = true))
  await pass(200)
  if (crossing.order === 'before') await ask(Op.lookup, ROOT, name)
  expect(isChanged).toBe(false)

  session.send(CLIENT_CAP_RELEASE, 0, { caps: [{ ino, capId, issueSeq: issueSeq + crossing.skipped }] })
  await pass(200)
  expect(isChanged).toBe(crossing.isAnswered)
  session.send(CLIENT_CAP_RELEASE, 0, { caps: [files.caps.inodes.get(ino) as CachedInode] })
  await run(change)
})

test('a truncation sets the mtime even if the size stays the same', async () => {
  await run(fs.writeFile('/stamp', ''))
  const ino = await inoOf('/stamp')
  const { ask } = await mount()
  for (const truncate of [
    () => ask(Op.setattr, ino, '', { setattr: { mask: SetattrBit.size, size: 0 } }),
    () => run(fs.truncate('/stamp', 0)),
    () => run(fs.open('/stamp', 'w').then((file) => file.close())),
    () => ask(Op.open, ino, '', { open: { flags: 0o1001 } }),
  ]) {
    await run(fs.utimes('/stamp', 1, 1))
    await truncate()
    expect((await stateOf('/stamp')).mtimeMs).toBeGreaterThan(1000)
  }
})

test('the size that a lost writer reached is recovered while another writer keeps the file open', async () => {
  const [stays, lost] = [(await mount()).files, (await mount()).files]
  const kept = await run(stays.create(ROOT, 'shared'))
  const other = (await run(lost.lookup(ROOT, 'shared'))) as CachedInode
  await run(lost.open(other, true).then(() => lost.write(other, 100, Buffer.from('end'))))
  lost.caps.session.deafen()
  expect((await run(stays.stat(kept))).size).toBe(103)
  await run(stays.write(kept, 103, Buffer.from('!')))
  expect((await run(fs.readFile('/shared', 'utf8'))).slice(100)).toBe('end!')
})

test('a writer continues after another client has changed the mode', async () => {
  const { files } = await mount()
  const file = await run(files.create(ROOT, 'chmodded'))
  await run(fs.chmod('/chmodded', 0o600))
  await run(files.write(file, 0, Buffer.from('on')))
  expect([file.mode & 0o777, await run(fs.readFile('/chmodded', 'utf8'))]).toEqual([0o600, 'on'])
})

test('an evicted client that answers holds no other client up', async () => {
  await run(fs.writeFile('/cached', 'old'))
  const { files, session } = await mount()
  await run(files.lookup(ROOT, 'cached'))
  const { data } = await run(tellMds(simulated.admin, '0', { prefix: 'session ls' }))
  const json = JSON.parse(Buffer.from(data).toString())
  const { id } = json.find((listed: { global_id?: number }) => listed.global_id === files.rados.globalId)
  const startedMs = simulated.cluster.world.nowMs
  await run(tellMds(simulated.admin, '0', { prefix: 'session evict', id }))
  await run(fs.writeFile('/cached', 'new'))
  expect(session.hasLease).toBe(false)
  expect(simulated.cluster.world.nowMs - startedMs).toBeLessThan(10_000)
})

describe("Sepiola's own client", () => {
  async function cachingClient(path: string) {
    const name = `client.${path.slice(1)}` as const
    const rados = await run(simulated.cluster.connect(name))
    const files = await run(FileSystem.mount(rados))
    await run(fs.writeFile(path, 'old'))
    await run(files.stat(path))
    return { name, rados, files }
  }

  test('reads nothing stale after it was evicted while it was cut off', async () => {
    const { name, files } = await cachingClient('/held')
    const { world } = simulated.cluster
    const { data } = await run(tellMds(simulated.admin, '0', { prefix: 'session ls' }))
    const { id } = JSON.parse(Buffer.from(data).toString()).at(-1)
    world.partition([[name], ['mds.a', 'mon.a']])
    await run(tellMds(simulated.admin, '0', { prefix: 'session evict', id }))
    await run(fs.writeFile('/held', 'longer'))
    const seen = files.stat('/held').catch(({ code }) => code)
    await pass(100)
    world.heal()
    expect(await run(seen)).toBe('ESHUTDOWN')
  })

  test('can change nothing once it is blocklisted, and holds no other client up', async () => {
    const { rados, files } = await cachingClient('/fenced')
    await run(simulated.admin.blocklistAdd(rados.addr))
    await pass(2000)
    await expect(run(files.unlink('/fenced'))).rejects.toMatchObject({ code: 'ESHUTDOWN' })
    await expect(run(FileSystem.mount(rados))).rejects.toMatchObject({ code: 'ESHUTDOWN' })
    await simulated.run(fs.unlink('/fenced'), 2000)
  })
})
