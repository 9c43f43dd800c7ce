// Large replies: the limit on reads in flight, and no large read for a client that does not consume its replies.
import { expect, test } from 'vitest'
import { OpCode } from '../../../../proto/mod.ts'
import { bytesToRead, LargeReadThrottle } from '../../../../src/osd/throttling/large-reads.ts'
import { FakeTimers } from '../../librados/fake-cluster.ts'

const MIB = 1 << 20
class Client {
  closed = false
  pendingBytes = 0
  close(): void {
    this.closed = true
  }
}
function start() {
  const timers = new FakeTimers()
  const answers = new LargeReadThrottle({ timers, clock: { monotonic: () => timers.nowMs } } as never)
  const begun: string[] = []
  const ask = async (name: string, client: Client, bytes: number): Promise<void> => {
    await answers.enter(client, bytes)
    begun.push(name)
  }
  const settled = async (ms = 0): Promise<string[]> => {
    timers.advance(ms)
    await new Promise((resolve) => setImmediate(resolve))
    return begun.splice(0)
  }
  return { answers, ask, settled }
}

test('what is read at a time has a bound; one larger than that goes alone; small ones pass', async () => {
  const { answers, ask, settled } = start()
  const client = new Client()
  for (const [i, bytes] of [40 * MIB, 20 * MIB, 100 * MIB, 1000].entries()) ask(`${i}`, client, bytes)
  expect(await settled(100)).toEqual(['0', '1', '3'])
  answers.leave(40 * MIB)
  expect(await settled()).toEqual([])
  answers.leave(20 * MIB)
  expect(await settled()).toEqual(['2'])
})

test('a client with many unread replies waits and blocks no other; a client that reads nothing for a minute loses its session', async () => {
  const { answers, ask, settled } = start()
  const [slow, other] = [new Client(), new Client()]
  slow.pendingBytes = 200 * MIB
  ask('slow', slow, MIB)
  ask('other', other, MIB)
  expect(await settled(50)).toEqual(['other'])
  slow.pendingBytes = MIB
  expect(await settled(50)).toEqual(['slow'])
  slow.pendingBytes = 200 * MIB
  ask('stuck', slow, MIB)
  expect(await settled(59_000)).toEqual([])
  expect(slow.closed).toBe(false)
  expect(await settled(2000)).toEqual(['stuck'])
  expect(slow.closed).toBe(true)
  answers.leave(MIB)
})

test('what steps read is told from the size of the object', () => {
  const steps = [
    { code: OpCode.read },
    { code: OpCode.read, offset: 90, length: 50 },
    { code: OpCode.sparseRead, offset: 200 },
    { code: OpCode.checksum, length: 5 },
    { code: OpCode.stat },
  ]
  expect(bytesToRead(steps, 100)).toBe(100 + 10 + 0 + 5)
})
