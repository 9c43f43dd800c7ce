// The MDS and Ceph's clients on a simulated cluster: what a key allows a client that lies, and the rules that a random history rarely meets.
import { beforeAll, describe, expect, test } from 'vitest'
import { errno, silentLogger, utf8 } from '../../../src/base/mod.ts'
import { decode, encode, type Input } from '../../../src/ceph/encoding/mod.ts'
import {
  CapBit,
  CLIENT_CAPS,
  CLIENT_SESSION,
  fileLock,
  fscryptFields,
  LISTING_BY_HASH,
  LISTING_END,
  listingPage,
  RequestCode as Op,
  requestArguments,
  SessionCode,
  SetattrBit,
} from '../../../src/ceph/mod.ts'
import { FileSystem, tellMds } from '../../../src/cephfs/mod.ts'
import { cephNameHash } from '../../../src/mds/core/format/frag.ts'
import { cephKeyOf, formatKeyring } from '../../../src/msg/mod.ts'
import { KEY, type SimulatedCluster, startSimulated } from '../../fuzz/cluster/simulated.ts'
import type { Harness } from '../../fuzz/engine/target.ts'
import { CephRados } from '../../sim/ceph-client/rados.ts'
import { CephFiles } from '../../sim/cephfs-client/client.ts'
import { CachedInode } from '../../sim/cephfs-client/inode.ts'
import type { Reply, WireRequest } from '../../sim/cephfs-client/session.ts'

const EVERY_BIT = 0xffff
const ROOT = 1
let simulated: SimulatedCluster
let fs: FileSystem
const run = <T>(work: Promise<T>): Promise<T> => simulated.run(work)
const pass = (ms: number): Promise<void> => simulated.runUntil(() => false, ms)
const inoOf = async (path: string): Promise<number> => (await run(fs.stat(path))).ino

beforeAll(async () => {
  simulated = await startSimulated({ log: silentLogger } as Harness, { hasFiles: true })
  fs = simulated.files as FileSystem
  await run(simulated.admin.monCommand({ prefix: 'config set', who: 'mds', name: 'mds_bal_split_size', value: '100' }))
  await failOver()
})
async function failOver(): Promise<void> {
  simulated.cluster.kill('mds.a')
  simulated.cluster.start('mds.a')
  await run(fs.mkdtemp('/after').then((folder) => fs.rmdir(folder)))
}

type Arguments = { [K in keyof typeof requestArguments]?: Input<(typeof requestArguments)[K]> }
let clients = 0
async function mount(mds = 'allow *') {
  const { cluster, admin } = simulated
  const id = `files${++clients}`
  const setKey = (caps: string) => {
    const keyring = new Map([[`client.${id}` as const, { key: KEY, caps: { mon: 'allow r', osd: 'allow rw', mds: caps } }]])
    return run(admin.monCommand({ prefix: 'auth import' }, utf8(formatKeyring(keyring as never))))
  }
  await setKey(mds)
  const settings = { id, key: cephKeyOf(KEY), monitors: cluster.monEndpoints, secure: false, usesFiles: true, speedup: 1, count() {} }
  const files = new CephFiles(await run(new CephRados(cluster.world.process(`client.${id}`), settings).connect()))
  const { session } = files.caps
  await simulated.runUntil(() => session.hasLease || session.ended !== undefined, 10_000)
  /** Sends a request as it is given, whatever the client's cache says. */
  function ask(
    op: number,
    ino: number,
    text = '',
    more: Arguments & Pick<WireRequest, 'path2' | 'tail'> & { uid?: number } = {},
  ): Promise<Reply> {
    const { path2 = {}, tail = {}, uid = 0, ...given } = more
    const encoded = Object.entries(given).map(([kind, value]) => encode<object>(requestArguments[kind as keyof Arguments], value as object))
    const head = { op, uid, gid: uid, args: Buffer.concat([...encoded, Buffer.alloc(0)], 56) }
    return run(
      new Promise((resolve) =>
        session.request(
          () => ({ head, path: { ino, text }, path2, tail }),
          (reply) => {
            files.caps.takeRealms(reply.realms)
            for (const stat of [reply.inode, reply.dentry?.dir]) if (stat?.cap.capId) files.caps.take(stat)
            resolve(reply)
          },
        ),
      ),
    )
  }
  /** Claims every cap on an inode and flushes new attributes. */
  async function forge(ino: number): Promise<void> {
    const { capId = 0, seq = 0 } = files.caps.inodes.get(ino) ?? {}
    const update = { op: 5, ino, capId, seq, caps: EVERY_BIT, wanted: EVERY_BIT }
    session.send(CLIENT_CAPS, 0, update)
    await pass(200)
    session.send(CLIENT_CAPS, 1e6, { ...update, dirty: EVERY_BIT, size: 999, mode: 0o4777, uid: 77, truncateSeq: 99, timeWarpSeq: 99 })
    await pass(200)
  }
  return { files, session, ask, forge, setKey }
}
const stateOf = async (path: string) => {
  const { size, mode, uid, mtimeMs } = await run(fs.stat(path))
  return { size, mode, uid, mtimeMs }
}

describe('a client that lies', () => {
  let inside: number
  let outside: number
  let secret: number
  beforeAll(async () => {
    for (const dir of ['/inside', '/outside']) await run(fs.mkdir(dir))
    for (const path of ['/inside/file', '/outside/secret']) await run(fs.writeFile(path, 'text'))
    await run(fs.setxattr('/outside/secret', 'user.note', 'hidden'))
    await run(fs.mkdir('/outside/.snap/old'))
    inside = await inoOf('/inside')
    outside = await inoOf('/outside')
    secret = await inoOf('/outside/secret')
  })

  test('cannot use any operation outside its path, by name or by number', async () => {
    const { ask } = await mount('allow rwps path=/inside')
    const before = await stateOf('/outside/secret')
    const targets = [
      [secret, ''],
      [outside, ''],
      [outside, 'secret'],
      [outside, 'absent'],
      [outside, '/old'],
      [outside, '/old/secret'],
      [ROOT, 'outside/secret'],
    ] as const
    for (const op of Object.values(Op)) {
      for (const [ino, text] of targets) {
        const { result, inode, dentry } = await ask(op, ino, text, { path2: { ino: inside, text: 'file' } })
        expect({ op, ino, text, isRefused: result < 0, inode, dentry }).toEqual({ op, ino, text, isRefused: true })
        // The error must not show whether a name exists.
        if (text === 'absent') expect(result).toBe((await ask(op, ino, 'secret', { path2: { ino: inside, text: 'file' } })).result)
      }
    }
    for (const op of [Op.link, Op.rename])
      expect((await ask(op, inside, 'taken', { path2: { ino: outside, text: 'secret' } })).result).toBe(-errno.EACCES)
    expect((await ask(Op.lookup, inside, 'file')).result).toBe(0)
    expect(await stateOf('/outside/secret')).toEqual(before)
  })

  test.each([
    ['allow r', 0],
    ['allow r, allow rw path=/outside', 0],
    ['allow rw uid=1000 gids=1000', 1000],
  ])("with '%s' cannot change a file through requests or flushes", async (caps, uid) => {
    const { ask, forge } = await mount(caps)
    const before = await stateOf('/inside/file')
    const { ino = 0, cap } = (await ask(Op.lookup, inside, 'file', { uid })).inode ?? {}
    expect((cap?.caps ?? 0) & CapBit.fileRd).toBe(CapBit.fileRd)
    for (const claimed of [0, 1000]) {
      expect((await ask(Op.open, ino, '', { uid: claimed, open: { flags: 3 } })).result).toBe(-errno.EACCES)
      expect((await ask(Op.setattr, ino, '', { uid: claimed, setattr: { mask: SetattrBit.mode, mode: 0o777 } })).result).toBe(-errno.EACCES)
    }
    await forge(ino)
    expect(await stateOf('/inside/file')).toEqual(before)
  })

  test("with a key for one user cannot give that user's file another owner", async () => {
    await run(fs.mkdir('/home').then(() => fs.chown('/home', 1000, 1000)))
    const { ask, forge } = await mount('allow rw uid=1000 gids=1000')
    const made = await ask(Op.create, await inoOf('/home'), 'own', { uid: 1000, open: { flags: 2, mode: 0o444 } })
    expect((made.inode?.cap.caps ?? 0) & (CapBit.fileWr | CapBit.authExcl)).toBe(CapBit.fileWr)
    await forge(made.inode?.ino ?? 0)
    expect(await stateOf('/home/own')).toMatchObject({ uid: 1000, mode: 0o100444 })
  })

  test('with a key for one user is bound by a mode that another client has not flushed yet', async () => {
    const [{ files }, { ask }] = [await mount(), await mount('allow rw uid=1000 gids=1000')]
    const file = await run(files.create(inside, 'private'))
    await run(files.chmod(file, 0o600))
    expect(file.dirty & CapBit.authExcl).toBe(CapBit.authExcl)
    expect((await ask(Op.open, inside, 'private', { uid: 1000, open: { flags: 0 } })).result).toBe(-errno.EACCES)
  })

  test('gains nothing from caps and flushes that it invents in a reconnect', async () => {
    const { files } = await mount('allow r path=/inside')
    const paths = ['/inside/file', '/outside/secret']
    const before = await Promise.all([await stateOf('/inside/file'), await stateOf('/outside/secret')])
    for (const path of paths) {
      const inode = Object.assign(new CachedInode(await inoOf(path)), { capId: 5, size: 999, mode: 0o4777, truncateSeq: 99 })
      if (path === '/inside/file') inode.flushing.set(1, EVERY_BIT)
      else inode.implemented = EVERY_BIT
      files.caps.inodes.set(inode.ino, inode)
    }
    await failOver()
    expect(files.caps.inodes.has(secret)).toBe(false)
    expect([await stateOf('/inside/file'), await stateOf('/outside/secret')]).toEqual(before)
  })

  test('needs the flags p and s for layouts, quotas and snapshots', async () => {
    const { ask } = await mount('allow rw')
    expect((await ask(Op.create, inside, 'striped', { open: { flags: 2, stripeCount: 4 } })).result).toBe(-errno.EACCES)
    expect((await ask(Op.setxattr, inside, '', { path2: { text: 'ceph.quota' } })).result).toBe(-errno.EACCES)
    expect((await ask(Op.mkSnap, inside, '/new')).result).toBe(-errno.EACCES)
  })

  test('cannot open a session with a key for another file system, or while it is blocklisted', async () => {
    expect((await mount('allow rw fsname=other')).session.ended).toBeDefined()
    const { files, session } = await mount()
    await run(simulated.admin.blocklistAdd(files.rados.addr))
    await pass(2000)
    expect(session.ended).toBeDefined()
    const again = new CephFiles(files.rados).caps.session
    await run(simulated.admin.monCommand({ prefix: 'fs set', fs_name: 'cephfs', var: 'standby_count_wanted', val: '0' }))
    await pass(2000)
    expect(again.ended).toBeDefined()
  })
})

test('a listing has every name once, in pages of any size, while the directory is split', async () => {
  await run(fs.mkdir('/many'))
  const names = Array.from({ length: 100 }, (_, i) => `name${i}`)
  await run(Promise.all(names.map((name) => fs.writeFile(`/many/${name}`, ''))))
  await run(fs.mkdir('/many/.snap/then'))
  const { ask } = await mount()
  const dir = await inoOf('/many')
  for (const [round, text] of ['', '/then', ''].entries()) {
    const listed: string[] = []
    for (let isEnd = false; !isEnd; ) {
      const page = decode(
        listingPage,
        (await ask(Op.readdir, dir, text, { readdir: { entriesMax: 7 }, path2: { text: listed.at(-1) } })).extra,
      )
      expect(page.entries.length).toBeLessThanOrEqual(7)
      listed.push(...page.entries.map(({ name }) => name))
      isEnd = (page.head.flags & LISTING_END) !== 0
      if (listed.length !== 21) continue
      await run(Promise.all(Array.from({ length: 120 }, (_, i) => fs.writeFile(`/many/added${round}.${i}`, ''))))
      await pass(3000)
    }
    expect(listed.filter((name) => name.startsWith('name')).sort()).toEqual(names.toSorted())
    expect(new Set(listed).size).toBe(listed.length)
  }
})

test('a position in a listing stays valid while entries are removed, dirfrags are merged and the MDS fails', async () => {
  await run(fs.mkdir('/positions'))
  const names = Array.from({ length: 300 }, (_, i) => `name${i}`).sort((a, b) => cephNameHash(a) - cephNameHash(b))
  await run(Promise.all(names.map((name) => fs.writeFile(`/positions/${name}`, ''))))
  await pass(3000)
  const { ask } = await mount()
  const dir = await inoOf('/positions')
  for (let at = 0; at < names.length; ) {
    const readdir = { entriesMax: 40, offsetHash: cephNameHash(names[at] ?? '') }
    const { head, entries } = decode(listingPage, (await ask(Op.readdir, dir, '', { readdir })).extra)
    expect(entries.length).toBeGreaterThan(0)
    expect(entries.map(({ name }) => name)).toEqual(names.slice(at, at + entries.length))
    const removed = names.slice(at, at + entries.length - 1)
    at += entries.length
    expect(head.flags).toBe(LISTING_BY_HASH | (at === names.length ? LISTING_END : 0))
    await run(Promise.all(removed.map((name) => fs.unlink(`/positions/${name}`))))
    await (at % 3 === 0 ? failOver() : pass(3000))
  }
})

test('a directory has the snapshots of the directories above it, unless it came later', async () => {
  await run(fs.mkdir('/top/early', { recursive: true }))
  await run(fs.writeFile('/top/early/file', 'old'))
  await run(fs.mkdir('/moved-in'))
  await run(fs.mkdir('/top/.snap/s'))
  await run(fs.writeFile('/top/early/file', 'new'))
  await run(fs.mkdir('/top/late').then(() => fs.rename('/moved-in', '/top/moved-in')))
  await run(fs.rename('/top/early', '/moved-out'))
  const name = `_s_${await inoOf('/top')}`
  const { ask } = await mount()
  const snapshotsOf = async (path: string) =>
    decode(listingPage, (await ask(Op.lsSnap, await inoOf(path))).extra).entries.map((e) => e.name)
  expect(await snapshotsOf('/moved-out')).toEqual([name])
  expect([await snapshotsOf('/top/late'), await snapshotsOf('/top/moved-in')]).toEqual([[], []])
  expect(await run(fs.readFile(`/moved-out/.snap/${name}/file`, 'utf8'))).toBe('old')
})

test('a subvolume has snapshots only at its top, and no link or rename crosses its edge', async () => {
  await run(fs.mkdir('/volume/below', { recursive: true }))
  await run(fs.writeFile('/volume/below/file', ''))
  await run(fs.setxattr('/volume', 'ceph.dir.subvolume', '1'))
  await expect(run(fs.mkdir('/volume/below/.snap/s'))).rejects.toMatchObject({ code: 'EPERM' })
  await expect(run(fs.setxattr('/volume/below', 'ceph.dir.subvolume', '1'))).rejects.toMatchObject({ code: 'EINVAL' })
  await expect(run(fs.link('/volume/below/file', '/link'))).rejects.toMatchObject({ code: 'EXDEV' })
  await expect(run(fs.rename('/volume/below/file', '/renamed'))).rejects.toMatchObject({ code: 'EXDEV' })
  await run(fs.rename('/volume/below/file', '/volume/file'))
  await run(fs.mkdir('/volume/.snap/s'))
})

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
  for (const name of ['first', 'second']) expect(await lookUp(name)).toEqual({ excludes: true, caches: false })
  expect(await lookUp('first')).toEqual({ excludes: false, caches: false })
  expect(await lookUp('first')).toEqual({ excludes: false, caches: true })
})

test('cancelling a wait for a lock keeps the locks of its owner, whose id has 64 bits', async () => {
  await run(fs.writeFile('/locked', ''))
  const ino = await inoOf('/locked')
  const { ask, session } = await mount()
  const [one, two] = [2n ** 63n + 1n, 2n ** 63n + 2n]
  const lock = async (owner: bigint, start: number, more = {}) =>
    (await ask(Op.setFileLock, ino, '', { lock: { rule: 1, type: 2, owner, start: BigInt(start), length: 1n, ...more } })).result
  expect([await lock(one, 0), await lock(two, 1), await lock(two, 0)]).toEqual([0, 0, -errno.EAGAIN])
  let waited: number | undefined
  const args = Buffer.concat([encode(requestArguments.lock, { rule: 1, type: 2, owner: two, start: 0n, length: 2n, wait: 1 })], 56)
  session.request(
    () => ({ head: { op: Op.setFileLock, args }, path: { ino } }),
    ({ result }) => void (waited = result),
  )
  expect(await lock(two, 0, { rule: 3, type: 4, length: 2n })).toBe(0)
  expect([waited, await lock(one, 1)]).toEqual([-errno.EINTR, -errno.EAGAIN])
})

test.each([0n, 2n ** 53n - 2n, 2n ** 53n, 2n ** 63n - 3n])('a lock at the offset %d covers exactly its bytes', async (start) => {
  await run(fs.writeFile(`/far${start}`, ''))
  const ino = await inoOf(`/far${start}`)
  const { ask } = await mount()
  const lock = (op: number, owner: bigint, at: bigint, length = 1n) =>
    ask(op, ino, '', { lock: { rule: 1, type: 2, owner, start: start + at, length } })
  for (const at of [1n, 2n]) expect((await lock(Op.setFileLock, 1n, at)).result).toBe(0)
  expect(decode(fileLock, (await lock(Op.getFileLock, 2n, 0n, 0n)).extra)).toMatchObject({ start: start + 1n, length: 2n })
  const results = []
  for (const at of [0n, 1n, 2n, 3n]) results.push((await lock(Op.setFileLock, 2n, at)).result)
  expect(results).toEqual([0, -errno.EAGAIN, -errno.EAGAIN, 0])
})

test('the wait for a lock that would complete a cycle fails with EDEADLK', async () => {
  const { ask, session } = await mount()
  const inos: number[] = []
  const lock = (owner: number, wait: number) => ({ rule: 1, type: 2, owner: BigInt(owner), wait })
  for (const owner of [0, 1, 2]) {
    await run(fs.writeFile(`/cycle${owner}`, ''))
    inos.push(await inoOf(`/cycle${owner}`))
    expect((await ask(Op.setFileLock, inos[owner] ?? 0, '', { lock: lock(owner, 0) })).result).toBe(0)
  }
  const results: number[] = []
  for (const owner of [0, 1]) {
    const args = Buffer.concat([encode(requestArguments.lock, lock(owner, 1))], 56)
    session.request(
      () => ({ head: { op: Op.setFileLock, args }, path: { ino: inos[owner + 1] } }),
      ({ result }) => void results.push(result),
    )
  }
  expect((await ask(Op.setFileLock, inos[0] ?? 0, '', { lock: lock(2, 1) })).result).toBe(-errno.EDEADLK)
  await ask(Op.setFileLock, inos[2] ?? 0, '', { lock: { ...lock(2, 0), type: 4 } })
  await pass(200)
  expect(results).toEqual([0])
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

describe('the fields of fscrypt', () => {
  const newer = (auth: string, file: string) => encode(fscryptFields, { auth: utf8(auth), file: utf8(file) })
  const setting = (mask: number, auth: string, file: string) => ({ setattr: { mask }, tail: { newer: newer(auth, file) } })
  const fieldsOf = ({ inode }: Reply) => [inode?.fscryptAuth, inode?.fscryptFile].map((value) => Buffer.from(value ?? []).toString())

  test('are set and removed one by one, and survive a failover', async () => {
    await run(fs.writeFile('/opaque', ''))
    const ino = await inoOf('/opaque')
    const { ask } = await mount()
    expect(fieldsOf(await ask(Op.setattr, ino, '', setting(SetattrBit.fscryptAuth, 'key', 'unused')))).toEqual(['key', ''])
    await ask(Op.setattr, ino, '', setting(SetattrBit.fscryptFile, '', 'size'))
    await failOver()
    expect(fieldsOf(await (await mount()).ask(Op.lookup, ROOT, 'opaque'))).toEqual(['key', 'size'])
    expect(fieldsOf(await ask(Op.setattr, ino, '', setting(SetattrBit.fscryptAuth, '', '')))).toEqual(['', 'size'])
  })

  test('are taken from a flush only under the exclusive caps, and not erased by a client that lacks them', async () => {
    const [writer, other] = [await mount(), await mount()]
    const { ino } = await run(writer.files.create(ROOT, 'flushed'))
    let tid = 1e6
    async function flush({ files, session }: typeof writer, fields: Uint8Array): Promise<void> {
      const { capId = 0, seq = 0 } = files.caps.inodes.get(ino) ?? {}
      const dirty = CapBit.authExcl | CapBit.fileExcl
      session.send(CLIENT_CAPS, tid++, { op: 5, ino, capId, seq, caps: EVERY_BIT, dirty, mode: 0o644, newer: fields })
      await pass(200)
    }
    await flush(writer, newer('key', 'size'))
    await flush(writer, newer('', ''))
    await other.ask(Op.lookup, ROOT, 'flushed')
    await flush(other, newer('forged', 'forged'))
    expect(fieldsOf(await other.ask(Op.getattr, ino))).toEqual(['key', 'size'])
  })

  test('are flushed, with all changes under Fx, before the getattr with which libcephfs reads them', async () => {
    const { files, ask } = await mount()
    const file = await run(files.create(ROOT, 'reread'))
    await run(files.write(file, 0, Buffer.from('new')))
    const sizeAt = async (mask: number) => (await ask(Op.getattr, file.ino, '', { getattr: { mask } })).inode?.size
    expect([await sizeAt(CapBit.authShared), await sizeAt(CapBit.xattrShared)]).toEqual([0, 3])
  })

  test('are refused for a directory, for a new inode, and beyond their limit', async () => {
    await run(fs.writeFile('/limited', ''))
    const { ask } = await mount()
    const replies = [
      await ask(Op.setattr, ROOT, '', setting(SetattrBit.fscryptAuth, 'policy', '')),
      await ask(Op.mkdir, ROOT, 'encrypted', { tail: { newer: newer('policy', '') } }),
      await ask(Op.setattr, await inoOf('/limited'), '', setting(SetattrBit.fscryptFile, '', 'x'.repeat(65_537))),
    ]
    expect(replies.map(({ result }) => -result)).toEqual([errno.EOPNOTSUPP, errno.EOPNOTSUPP, errno.E2BIG])
  })
})

describe("Sepiola's own client", () => {
  async function cachingClient(path: string) {
    const name = `client.own${++clients}` as const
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

test('listings and a scrub are complete although the cache is too small for the directory and its hard links', async () => {
  const names = Array.from({ length: 240 }, (_, i) => `name${i}`)
  for (const dir of ['/mixed', '/store0', '/store1', '/store2']) await run(fs.mkdir(dir))
  const create = (name: string, i: number) =>
    i % 20 > 0
      ? fs.writeFile(`/mixed/${name}`, '')
      : fs.writeFile(`/store${i % 3}/${name}`, '').then(() => fs.link(`/store${i % 3}/${name}`, `/mixed/${name}`))
  await run(fs.unmount())
  for (const [name, value] of Object.entries({ mds_cache_inodes_max: '100', mds_bal_split_size: '10000' }))
    await run(simulated.admin.monCommand({ prefix: 'config set', who: 'mds', name, value }))
  async function remount(): Promise<void> {
    simulated.cluster.kill('mds.a')
    simulated.cluster.start('mds.a')
    fs = await run(FileSystem.mount(simulated.admin))
  }
  await remount()
  await run(Promise.all(names.map(create)))
  await run(fs.unmount())
  await remount()
  expect((await run(fs.readdir('/mixed'))).sort()).toEqual(names.toSorted())
  await run(fs.unmount())
  await remount()
  // Each client leaves, so that the next one lists the directory while it is being evicted.
  for (const { ask, session } of [await mount(), await mount(), await mount()]) {
    const { entries } = decode(listingPage, (await ask(Op.readdir, ROOT, 'mixed')).extra)
    expect(entries.map(({ name }) => name).sort()).toEqual(names.toSorted())
    session.send(CLIENT_SESSION, 0, { op: SessionCode.requestClose })
    await pass(5)
  }
  await run(tellMds(simulated.admin, '0', { prefix: 'scrub start', path: '/mixed' }))
  await pass(2000)
  const { data } = await run(tellMds(simulated.admin, '0', { prefix: 'scrub status' }))
  expect(JSON.parse(Buffer.from(data).toString())).toMatchObject({ running: false, inodes: names.length, errors: [] })
})

test('a writer continues after another client has changed the mode', async () => {
  const { files } = await mount()
  const file = await run(files.create(ROOT, 'chmodded'))
  await run(fs.chmod('/chmodded', 0o600))
  await run(files.write(file, 0, Buffer.from('on')))
  expect([file.mode & 0o777, await run(fs.readFile('/chmodded', 'utf8'))]).toEqual([0o600, 'on'])
})
