// A sync does not report the file's size to the MDS. If the writer then dies, every operation that depends on the size waits for its recovery.
import { setTimeout as sleep } from 'node:timers/promises'
import { expect, test } from 'vitest'
import { FileSystem } from '../../../../src/cephfs/mod.ts'
import { MdsHarness } from '../../../support/mds-harness.ts'

const observers: Readonly<Record<string, (fs: FileSystem) => Promise<void>>> = {
  'a stat': async (fs) => expect((await fs.stat('/file')).size).toBe(6),
  'a snapshot': async (fs) => {
    await fs.mkdir('/.snap/s')
    expect(await fs.readFile('/.snap/s/file', 'utf8')).toBe('synced')
  },
  'a change of the layout, which needs an empty file,': (fs) =>
    expect(fs.setxattr('/file', 'ceph.file.layout.stripe_count', '2')).rejects.toMatchObject({ code: 'ENOTEMPTY' }),
}

test.each(Object.entries(observers))('%s sees the data that a dead writer has synced', async (_name, observe) => {
  const mds = await MdsHarness.create()
  try {
    const writer = await FileSystem.mountOn(mds.port('client.writer'))
    await using fs = await FileSystem.mountOn(mds.port())
    const file = await writer.open('/file', 'w')
    await file.write('synced')
    await file.sync()
    Object.assign(mds.life?.memory ?? {}, { delay: ({ kind }: { kind: string }) => (kind === 'read' ? sleep(30) : undefined) })
    mds.end('client.writer', 'said')
    await observe(fs)
  } finally {
    await mds.stop()
  }
})
