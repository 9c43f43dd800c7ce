// Clients whose processes have exited lose what they held. Clients that have only lost their connection keep it.
import { setTimeout as sleep } from 'node:timers/promises'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { FileSystem } from '../../../../src/cephfs/mod.ts'
import { MdsHarness } from '../../../support/mds-harness.ts'

let mds: MdsHarness
beforeEach(async () => {
  mds = await MdsHarness.create()
})
afterEach(async () => {
  expect(mds.failures).toEqual([])
  await mds.stop()
})
/** A client that holds a directory, a file that it writes to, and a lock on it; its port tells whether the OSDs take anything from it. */
async function holder(name: string): Promise<{ radosAddr: string; write(text: string): Promise<unknown>; unmount(): Promise<void> }> {
  const port = mds.port(name)
  const fs = await FileSystem.mountOn(port)
  await fs.mkdir('/d', { recursive: true })
  const handle = await fs.open('/d/f', 'w')
  await handle.lock('exclusive')
  await handle.write('held')
  await mds.safe()
  return { radosAddr: port.radosAddr, write: (text) => handle.write(text), unmount: () => fs.unmount() }
}
/** Takes all that the holder has: it resolves when that has been given up. */
async function taker(): Promise<string> {
  await using fs = await FileSystem.mountOn(mds.port('client.next'))
  await fs.writeFile('/d/new', 'x')
  const handle = await fs.open('/d/f', 'r+')
  await handle.lock('exclusive')
  const text = await handle.readFile('utf8')
  await handle.close()
  return text
}

test.each(['seen', 'said'] as const)('the end of a process that is %s gives up what it held, behind a fence', async (how) => {
  const dead = await holder('client.dead')
  mds.end('client.dead', how)
  expect(await taker()).toBe('held')
  expect(mds.isBlocklisted(dead.radosAddr)).toBe(true)
})

test('a process that ended while there was no MDS is not waited for by the next one', async () => {
  await holder('client.dead')
  mds.kill()
  mds.end('client.dead', 'seen')
  await mds.start()
  expect(await taker()).toBe('held')
})

test('a client that has lost its connection and lives keeps everything', async () => {
  const alive = await holder('client.alive')
  mds.interrupt('client.alive')
  for (let i = 0; i < 3; i++) mds.tick()
  const taken = taker()
  await alive.write(' on')
  expect(await Promise.race([taken, new Promise((resolve) => setTimeout(resolve, 100, 'waits'))])).toBe('waits')
  expect(mds.isBlocklisted(alive.radosAddr)).toBe(false)
  await alive.unmount()
  expect(await taken).toBe('held on')
})

test('a waiting client learns which client blocks it, and may report a process exit that the MDS cannot see', async () => {
  await holder('client.dead')
  mds.end('client.dead', 'unseen')
  const told: string[] = []
  const port = { ...mds.port('client.next'), onWait: (what: string) => told.push(what) }
  await using fs = await FileSystem.mountOn(port)
  const handle = await fs.open('/d/f', 'r')
  const given = new AbortController()
  const locked = expect(handle.lock('shared', { signal: given.signal })).rejects.toMatchObject({
    name: 'AbortError',
    message: expect.stringMatching(
      /^The operation was aborted while waiting for the lock on \/d\/f that client\.dead \(pid 7 on .*, session 1\) holds$/,
    ),
  })
  const read = handle.readFile('utf8')
  await mds.until(() => told.length === 2)
  expect(told.sort()).toEqual([
    expect.stringMatching(/^client\.dead \(pid 7 on .*, session 1\) to let go of \/d\/f$/),
    expect.stringMatching(/^the lock on \/d\/f that client\.dead/),
  ])
  given.abort()
  await locked
  // Another program with that key is on the machine of the dead one.
  const near = mds.port('client.dead', 'near')
  const processes = { self: '', pid: 8, isGone: (name: string) => name === 'client.dead', onExit: () => () => {} }
  await using neighbour = await FileSystem.mountOn({ ...near, env: { ...near.env, processes } })
  expect(await neighbour.readFile('/d/f', 'utf8')).toBe('held')
  expect(await read).toBe('held')
})

test('the health of the MDS names who keeps others waiting, and who has waited for long', async () => {
  await holder('client.deaf')
  mds.end('client.deaf', 'unseen')
  const taken = taker()
  const { core } = mds
  await mds.until(() => core.caps.revoking.size > 0)
  expect(core.waits.health()).toEqual([])
  mds.elapse(31_000)
  expect(core.waits.health()).toEqual([
    expect.stringMatching(/^MDS_CLIENT_LATE_RELEASE: Client client\.deaf \(.*\) failing to respond to capability release client_id: 1$/),
    expect.stringMatching(/^MDS_SLOW_REQUEST: 1 slow requests are blocked > 30 secs, the oldest of client\.next \(/),
  ])
  mds.end('client.deaf', 'seen')
  expect(await taken).toBe('held')
})

test('a client whose computer has slept believes nothing that it held before it has asked', async () => {
  let sleptMs = 0
  const port = mds.port('client.laptop')
  const { clock } = port.env
  const env = { ...port.env, clock: { now: () => clock.now() + sleptMs, monotonic: () => clock.monotonic() } }
  await using fs = await FileSystem.mountOn({ ...port, env })
  await fs.writeFile('/f', 'x')
  let asked = 0
  mds.trace = (line) => {
    if (/^-> \d+ ClientRequest/.test(line)) asked++
  }
  await fs.stat('/f')
  expect(asked).toBe(0)
  sleptMs = 11_000
  await fs.stat('/f')
  expect(asked).toBeGreaterThan(0)
  // The next renewal makes it believe again.
  do {
    await sleep(20)
    asked = 0
    await fs.stat('/f')
  } while (asked > 0)
})

test('a client that waits for an MDS is notified of that', async () => {
  const told: string[] = []
  await using fs = await FileSystem.mountOn({ ...mds.port(), onWait: (what) => told.push(what) })
  mds.kill()
  const made = fs.mkdir('/x')
  await mds.until(() => told.length > 0)
  expect(told).toEqual(['an active metadata server for file system cephfs (mds.a is not responding)'])
  await mds.start()
  await made
})
