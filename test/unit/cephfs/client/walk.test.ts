// Path resolution while a component of the path is being replaced.
import { expect, test } from 'vitest'
import { MdsOp } from '../../../../proto/mod.ts'
import type { ClusterPort } from '../../../../src/cephfs/client/cluster-port.ts'
import { FileSystem } from '../../../../src/cephfs/mod.ts'
import { MdsHarness } from '../../../support/mds-harness.ts'

/** A client that is slow to change what it has found: `before` happens in between. */
function slowToChange(port: ClusterPort, before: () => Promise<void>): ClusterPort {
  return {
    ...port,
    createMessenger: (dispatcher) => {
      const messenger = port.createMessenger(dispatcher)
      const connect: typeof messenger.connect = (to) => {
        const session = messenger.connect(to)
        const send = session.send.bind(session)
        const slowly: typeof session.send = (type, body) => {
          if (type === 'ClientRequest' && 'op' in body && body.op === MdsOp.mkdir) void before().then(() => send(type, body))
          else send(type, body)
        }
        return Object.assign(session, { send: slowly })
      }
      return { ...messenger, connect }
    },
  }
}

test('a directory that others replace again and again is found all the same', async () => {
  const mds = await MdsHarness.create()
  const other = await FileSystem.mountOn(mds.port('client.other'))
  await other.mkdir('/d')
  let left = 10
  const port = slowToChange(mds.port('client.slow'), async () => {
    if (left === 0) return
    left--
    await other.rmdir('/d')
    await other.mkdir('/d')
  })
  const slow = await FileSystem.mountOn(port)
  await slow.mkdir('/d/x')
  expect(left).toBe(0)
  expect(await other.readdir('/d')).toEqual(['x'])
  for (const fs of [slow, other]) await fs.unmount()
  expect(mds.failures).toEqual([])
  await mds.stop()
})

test('a mount whose own directory is gone says so', async () => {
  const mds = await MdsHarness.create()
  const fs = await FileSystem.mountOn(mds.port())
  await fs.mkdir('/part')
  const part = await FileSystem.mountOn(mds.port('client.part'), { root: '/part' })
  await fs.rmdir('/part')
  await expect(part.readdir('/')).rejects.toMatchObject({ code: expect.stringMatching(/^(?:ESTALE|ENOENT)$/) })
  await expect(part.stat('/x')).rejects.toMatchObject({ code: expect.stringMatching(/^(?:ESTALE|ENOENT)$/) })
  for (const client of [part, fs]) await client.unmount()
  await mds.stop()
})
