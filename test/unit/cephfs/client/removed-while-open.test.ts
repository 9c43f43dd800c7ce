// A client opens a file from its cache, without a request. The handle must outlive the file's name, whichever client removes that name.
import { setImmediate as nextTurn } from 'node:timers/promises'
import { describe, expect, onTestFinished, test } from 'vitest'
import { unless } from '../../../../src/base/mod.ts'
import { FileSystem } from '../../../../src/cephfs/mod.ts'
import { MdsHarness } from '../../../support/mds-harness.ts'

const REMOVALS: Record<string, (fs: FileSystem) => Promise<void>> = {
  unlink: (fs) => fs.unlink('/file'),
  rename: (fs) => fs.rename('/next', '/file'),
}

/** The reader keeps its caps on the file, and the MDS knows that it has closed the file. */
async function mounts(): Promise<Record<'reader' | 'other', FileSystem>> {
  const mds = await MdsHarness.create()
  const [reader, other] = [await FileSystem.mountOn(mds.port('client.a')), await FileSystem.mountOn(mds.port('client.b'))]
  onTestFinished(async () => {
    for (const fs of [reader, other]) await fs[Symbol.asyncDispose]()
    await mds.stop()
  })
  await reader.writeFile('/next', 'new')
  await reader.writeFile('/file', 'old')
  await reader.readFile('/file')
  await reader.link('/file', '/link')
  await reader.unlink('/link')
  await reader.stat('/file')
  return { reader, other }
}

/** The MDS purges a file only after its removal is durable. A snapshot is answered when all earlier changes are. */
const untilJournaled = (fs: FileSystem): Promise<unknown> => fs.mkdir('/.snap/later')

describe.each(Object.entries(REMOVALS))('%s', (kind, remove) => {
  describe.each(['reader', 'other'] as const)("by the client '%s'", (remover) => {
    test.each([true, false])('leaves an open file readable (its name is cached: %s)', async (isCached) => {
      const clients = await mounts()
      await using handle = await clients.reader.open('/file')
      if (!isCached) await clients.other.mkdir('/changed')
      await remove(clients[remover])
      await untilJournaled(clients.reader)
      expect(await handle.readFile('utf8')).toBe('old')
    })

    test.each([0, 1, 2, 3, 5])('leaves a file readable that is opened %i turns later', async (turns) => {
      const clients = await mounts()
      const removal = remove(clients[remover])
      for (let turn = 0; turn < turns; turn++) await nextTurn()
      await using handle = await unless(clients.reader.open('/file'), 'ENOENT')
      await removal
      await untilJournaled(clients.reader)
      expect(['old', kind === 'rename' ? 'new' : undefined]).toContain(await handle?.readFile('utf8'))
    })
  })
})
