// File locks against a model of Linux's open file description locks (fcntl(2)) and of flock(2), through real clients and a real MDS.
import * as fc from 'fast-check'
import { afterAll, beforeAll, expect, test } from 'vitest'
import type { FileHandle, FileSystem } from '../../../../src/cephfs/mod.ts'
import { MountHarness } from '../../../support/mount-harness.ts'
import { atLeast, sized } from '../../../support/size.ts'

type Type = 'shared' | 'exclusive' | 'unlock'
interface Call {
  readonly owner: number
  readonly type: Type
  readonly start: number
  readonly length: number
}

const OWNERS = 3
/** The last cell stands for all bytes from there on. */
const CELLS = 8

/** Keeps the type of every byte for every owner, and knows nothing of ranges. */
class Model {
  readonly cells: Type[][] = Array.from({ length: OWNERS }, () => Array<Type>(CELLS).fill('unlock'))
  readonly outcomes: string[] = []
  waiting: { readonly call: Call; readonly n: number }[] = []

  /** The other owners' locks that conflict, each as its longest run of bytes. */
  blockers({ owner, type, start, length }: Call): object[] {
    return this.cells.flatMap((cells, other) =>
      cells.flatMap((held, at) => {
        const isAsked = at >= start && (length === 0 || at < start + length)
        if (other === owner || !isAsked || held === 'unlock' || (held !== 'exclusive' && type !== 'exclusive') || type === 'unlock')
          return []
        const from = cells.findLastIndex((cell, n) => n < at && cell !== held) + 1
        const to = cells.findIndex((cell, n) => n > at && cell !== held)
        return { type: held, start: from, length: to < 0 ? 0 : to - from }
      }),
    )
  }
  apply({ owner, type, start, length }: Call): void {
    this.cells[owner]?.fill(type, start, length === 0 ? CELLS : start + length)
  }
  lock(call: Call, nonBlocking: boolean, isFlock: boolean): void {
    if (isFlock && this.blockers(call).length > 0) this.apply({ ...call, type: 'unlock' })
    this.wake()
    const isBlocked = this.blockers(call).length > 0
    const n = this.outcomes.push(!isBlocked ? 'granted' : nonBlocking ? 'EAGAIN' : 'waiting') - 1
    if (!isBlocked) this.apply(call)
    else if (!nonBlocking) this.waiting.push({ call, n })
    this.wake()
  }
  wake(): void {
    for (let count = -1; count !== this.waiting.length; ) {
      count = this.waiting.length
      this.waiting = this.waiting.filter(({ call, n }) => {
        if (this.blockers(call).length > 0) return true
        this.apply(call)
        this.outcomes[n] = 'granted'
        return false
      })
    }
  }
}

let cluster: MountHarness
let mounts: FileSystem[]
let files = 0
beforeAll(async () => {
  cluster = await MountHarness.create()
  mounts = [await cluster.mount(), await cluster.mount()]
})
afterAll(() => cluster.end())

/** Two of the handles belong to one client. */
async function openHandles(): Promise<FileHandle[]> {
  const path = `/file-${files++}`
  await mounts[0]?.writeFile(path, '')
  return Promise.all(Array.from({ length: OWNERS }, (_, n) => (mounts[n % 2] as FileSystem).open(path, 'r')))
}

const steps = fc.array(
  fc.record({
    action: fc.constantFrom('wait', 'wait', 'wait', 'try', 'try', 'abort', 'close'),
    owner: fc.nat(OWNERS - 1),
    type: fc.constantFrom<Type>('shared', 'shared', 'exclusive', 'exclusive', 'unlock'),
    start: fc.nat(4),
    length: fc.nat(3),
  }),
  { maxLength: 16, size: 'max' },
)

test.each(['lock', 'flock'] as const)('%s agrees with the model after every call', async (method) => {
  const isFlock = method === 'flock'
  const property = fc.asyncProperty(steps, async (all) => {
    const handles = await openHandles()
    const path = `/file-${files - 1}`
    const model = new Model()
    const outcomes: string[] = []
    const calls: { readonly done: Promise<unknown>; readonly controller: AbortController }[] = []
    try {
      for (const { action, ...given } of all) {
        const call = isFlock ? { ...given, start: 0, length: 0 } : given
        const { owner, type, start, length } = call
        const handle = handles[owner] as FileHandle
        const own = model.waiting.find((waiting) => waiting.call.owner === owner)
        if (action === 'abort') {
          if (!own) continue
          calls[own.n]?.controller.abort()
          model.waiting = model.waiting.filter((waiting) => waiting !== own)
          model.outcomes[own.n] = 'ABORT_ERR'
        } else if (action === 'close') {
          // Closing waits for calls in flight.
          if (own) continue
          await handle.close()
          handles[owner] = await (mounts[owner % 2] as FileSystem).open(path, 'r')
          model.apply({ owner, type: 'unlock', start: 0, length: 0 })
          model.wake()
        } else {
          const controller = new AbortController()
          const options = { nonBlocking: action === 'try', signal: controller.signal }
          const n = outcomes.push('waiting') - 1
          const done = (isFlock ? handle.flock(type, options) : handle.lock(type, { start, length, ...options })).then(
            () => (outcomes[n] = 'granted'),
            ({ code }) => (outcomes[n] = code),
          )
          calls.push({ done, controller })
          model.lock(call, options.nonBlocking, isFlock)
        }
        // A call takes at most three requests, and replies come in order. After these round trips, every call that can end has ended.
        for (let trip = 0; trip < 3; trip++) await handles[owner]?.testLock('shared')
        const blocking = await Promise.all(handles.map((one) => one.testLock('exclusive', { start, length })))
        expect(outcomes).toEqual(model.outcomes)
        if (isFlock) continue
        for (const [asker, found] of blocking.entries()) {
          const possible = model.blockers({ owner: asker, type: 'exclusive', start, length })
          expect(found).toBeOneOf(possible.length > 0 ? possible : [undefined])
        }
      }
    } finally {
      for (const { controller } of calls) controller.abort()
      await Promise.all(calls.map(({ done }) => done))
      await Promise.all(handles.map((handle) => handle.close()))
    }
  })
  await fc.assert(property, { seed: 1, numRuns: sized({ short: 15, long: 150 }) })
})

test('a downgrade wakes a reader, although a writer waits too', async () => {
  const [holder, writer, reader] = (await openHandles()) as [FileHandle, FileHandle, FileHandle]
  await holder.lock('exclusive')
  const written = writer.lock('exclusive')
  await writer.testLock('shared')
  const read = reader.lock('shared')
  await holder.lock('shared', { nonBlocking: true })
  await read
  await Promise.all([holder.close(), reader.close(), written])
  await writer.close()
})

test('an aborted upgrade keeps the shared lock, and a take-over keeps both locks and waits', async () => {
  const [one, two, three] = (await openHandles()) as [FileHandle, FileHandle, FileHandle]
  await one.lock('shared', { length: 5 })
  await one.lock('shared', { start: 5, length: 5 })
  await two.lock('shared', { length: 1 })
  const controller = new AbortController()
  const upgrade = one.lock('exclusive', { signal: controller.signal })
  const waiting = three.lock('exclusive', { start: 9 })
  await one.testLock('shared')
  const restarted = cluster.mds.restart()
  controller.abort()
  await expect(upgrade).rejects.toMatchObject({ name: 'AbortError' })
  await restarted
  expect(await two.testLock('exclusive')).toEqual({ type: 'shared', start: 0, length: 10 })
  await one.close()
  await waiting
  await Promise.all([two.close(), three.close()])
})

test('adjacent locks count as one, and the limit also stops an unlock that splits a range', async () => {
  const [one, ...others] = (await openHandles()) as [FileHandle, ...FileHandle[]]
  const each = (type: Type, step: number) =>
    Promise.allSettled(Array.from({ length: 4100 }, (_, n) => one.lock(type, { start: n * step, length: 1 })))
  expect((await each('shared', 1)).filter(({ status }) => status === 'rejected')).toEqual([])
  if (atLeast('long')) {
    await one.lock('shared')
    expect((await each('unlock', 2)).at(-1)).toMatchObject({ reason: { code: 'ENOMEM' } })
  }
  await Promise.all([one, ...others].map((handle) => handle.close()))
})
