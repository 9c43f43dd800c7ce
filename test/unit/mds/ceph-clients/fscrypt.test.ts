// The opaque fields that Ceph's clients store for fscrypt.
import { beforeAll, describe, expect, test } from 'vitest'
import { errno, utf8 } from '../../../../src/base/mod.ts'
import { encode } from '../../../../src/ceph/encoding/mod.ts'
import { CapBit, CLIENT_CAPS, fscryptFields, RequestCode as Op, SetattrBit } from '../../../../src/ceph/mod.ts'
import type { Reply } from '../../../sim/cephfs-client/session.ts'
import { EVERY_BIT, failOver, fs, inoOf, mount, pass, ROOT, run, startCluster } from './fixture.ts'

beforeAll(startCluster)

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
