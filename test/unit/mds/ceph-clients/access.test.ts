// What a key allows one of Ceph's clients that lies to the MDS.
import { beforeAll, describe, expect, test } from 'vitest'
import { errno } from '../../../../src/base/mod.ts'
import { CapBit, RequestCode as Op, SetattrBit } from '../../../../src/ceph/mod.ts'
import { CephFiles } from '../../../sim/cephfs-client/client.ts'
import { CachedInode } from '../../../sim/cephfs-client/inode.ts'
import { EVERY_BIT, failOver, fs, inoOf, mount, pass, ROOT, run, simulated, startCluster, stateOf } from './fixture.ts'

beforeAll(startCluster)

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
