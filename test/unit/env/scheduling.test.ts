// The tools for waiting and for ordering work, on virtual time.
import { expect, test } from 'vitest'
import { type Deadline, Lock, NamedLocks, sleep, Worker, withDeadline } from '../../../src/env/mod.ts'
import { SimWorld } from '../../../src/env/sim/mod.ts'

function setUp() {
  const world = new SimWorld({ seed: 1 })
  const env = world.process('tools')
  const pending = new Set<object>()
  /** Counts the timers that have neither fired nor been cancelled. */
  const timers = {
    after(ms: number, callback: () => void) {
      const timer = env.timers.after(ms, () => pending.delete(timer) && callback())
      pending.add(timer)
      return { cancel: () => void pending.delete(timer) }
    },
  }
  return { world, env, timers, pending }
}

const hang = (): Promise<never> => new Promise(() => {})
const fail = (message: string): never => {
  throw new Error(message)
}

test.each<{ name: string; deadline: Deadline<string>; work: () => Promise<string>; outcome: string | undefined }>([
  { name: 'a result', deadline: { ms: 10 }, work: async () => 'done', outcome: 'done' },
  { name: 'a failure', deadline: { ms: 10 }, work: async () => fail('failed'), outcome: 'Error: failed' },
  { name: 'a result without a timeout', deadline: { ms: undefined }, work: async () => 'done', outcome: 'done' },
  { name: 'a timeout', deadline: { ms: 10 }, work: hang, outcome: undefined },
  { name: 'a timeout with a result', deadline: { ms: 10, late: () => 'late' }, work: hang, outcome: 'late' },
  { name: 'a timeout with an error', deadline: { ms: 10, late: () => fail('late') }, work: hang, outcome: 'Error: late' },
  { name: 'an abort', deadline: { ms: 10, signal: AbortSignal.abort('aborted') }, work: hang, outcome: 'aborted' },
])('a deadline ends with $name, and leaves no timer', async ({ deadline, work, outcome }) => {
  const { world, timers, pending } = setUp()
  expect(await world.run(withDeadline(timers, deadline, work()).catch(String))).toBe(outcome)
  expect(pending.size).toBe(0)
})

test('a lock runs its actions in order, also after a failure, and different names do not wait for each other', async () => {
  const { world, env } = setUp()
  const lock = new Lock()
  const locks = new NamedLocks()
  const ended: string[] = []
  const action = (name: string, ms: number) => async (): Promise<void> => {
    await sleep(env.timers, ms)
    ended.push(name)
    if (name === 'slow') fail(name)
  }
  const failed = lock.run(action('slow', 30)).catch(String)
  void lock.run(action('fast', 1))
  await world.run(lock.idle)
  expect([await failed, ...ended.splice(0)]).toEqual(['Error: slow', 'slow', 'fast'])

  void locks.run('a', action('slow', 30))
  void locks.run('a', action('fast', 1))
  void locks.run('b', action('other', 10))
  expect(locks.size).toBe(2)
  await world.run(locks.idle)
  expect([locks.size, ...ended]).toEqual([0, 'other', 'slow', 'fast'])
})

test.each<{ name: string; ask: (worker: Worker) => void; results?: (number | 'fail')[]; again?: boolean; starts: number[] }>([
  { name: 'a wake', ask: (worker) => worker.wake(), starts: [0] },
  { name: 'a wake during a round', ask: (worker) => worker.wake(), again: true, starts: [0, 30] },
  { name: 'two delays', ask: (worker) => worker.wakeAfter(50), again: true, starts: [50] },
  { name: 'the delay that a round returns', ask: (worker) => worker.wake(), results: [100], starts: [0, 130] },
  { name: 'a failed round', ask: (worker) => worker.wake(), results: ['fail'], starts: [0, 100] },
  { name: 'a repetition that is faster than its rounds', ask: (worker) => worker.repeat(20), again: true, starts: [20, 60, 100, 140, 180] },
])('a worker runs one round at a time after $name, and none after its stop', async ({ ask, results = [], again, starts }) => {
  const { world, env } = setUp()
  const zeroMs = env.clock.monotonic()
  const started: number[] = []
  let ended = 0
  const round = async (): Promise<number | undefined> => {
    started.push(Math.round(env.clock.monotonic() - zeroMs))
    await sleep(env.timers, 30)
    const result = results[ended++]
    return result === 'fail' ? fail('failed') : result
  }
  const worker = new Worker(env, round, () => 70)
  ask(worker)
  if (again) ask(worker)
  await world.run(190)
  await world.run(worker.stop())
  expect([ended, worker.isIdle]).toEqual([starts.length, true])
  ask(worker)
  await world.run(1000)
  expect(started).toEqual(starts)
})

test('a delay that is asked for during a round begins at the end of the round', async () => {
  const { world, env } = setUp()
  let rounds = 0
  const worker = new Worker(env, () => sleep(env.timers, 30).then(() => void rounds++))
  worker.wake()
  worker.wakeAfter(10)
  await world.run(worker.finished())
  expect([rounds, worker.isIdle]).toEqual([1, false])
  await world.run(1000)
  expect([rounds, worker.isIdle]).toEqual([2, true])
})
