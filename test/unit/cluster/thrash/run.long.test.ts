// The checks of `sepiola thrash` must detect stores that return wrong results.
import { expect, test } from 'vitest'
import { SharedObjects } from '../../../../cluster/thrash/many-writers.ts'
import { fixedContent, readFixed, snapshotter } from '../../../../cluster/thrash/one-writer.ts'
import { SeededRandom } from '../../../../cluster/thrash/random.ts'
import { RunStats } from '../../../../cluster/thrash/run-stats.ts'
import { type IoCtx, RadosError } from '../../../../src/librados/mod.ts'

const text = (bytes: Uint8Array): string => new TextDecoder().decode(bytes)
const bytes = (value: string): Uint8Array => new TextEncoder().encode(value)

interface Stored {
  content: string
  tag: string
  omap: string
}
/** Enough operations for every kind of wrong answer to occur several times. */
const OPERATIONS = 100
type Lie = 'none' | 'torn' | 'lost' | 'stale'

/** One pool of objects, in as far as many-writers.ts uses it. */
function pool(lie: Lie): IoCtx {
  const objects = new Map<string, Stored>()
  let stale: Map<string, Stored> = new Map()
  let writes = 0
  return {
    async operate(oid: string, build: (op: unknown) => unknown) {
      const next: Stored = { ...(objects.get(oid) ?? { content: '', tag: '', omap: '' }) }
      const then = <A extends unknown[]>(step: (...args: A) => void) => {
        return (...args: A): unknown => {
          step(...args)
          return op
        }
      }
      const op = {
        writeFull: then((data: Uint8Array) => void (next.content = text(data))),
        append: then((data: Uint8Array) => void (next.content += text(data))),
        setXattr: then((_name: string, value: Uint8Array) => void (next.tag = text(value))),
        omapSet: then(([[, value]]: [[string, Uint8Array]]) => void (next.omap = text(value))),
      }
      build(op)
      writes++
      if (lie === 'torn' && writes % 5 === 0) next.omap = 'nothing of this write;'
      if (lie === 'stale' && writes % 5 === 0) stale = new Map([...objects].map(([k, v]) => [k, { ...v }]))
      if (lie !== 'lost' || writes % 5 !== 0) objects.set(oid, next)
    },
    async remove(oid: string) {
      if (!objects.delete(oid)) throw new RadosError('ENOENT', 'not there')
    },
    async operateRead(oid: string) {
      const found = (lie === 'stale' && writes % 3 === 0 && stale.size > 0 ? stale : objects).get(oid)
      if (!found) throw new RadosError('ENOENT', 'not there')
      return [bytes(found.content), bytes(found.tag), new Map([['tag', bytes(found.omap)]])]
    },
  } as unknown as IoCtx
}
async function shared(lie: Lie): Promise<readonly string[]> {
  const account = new RunStats()
  const work = new SharedObjects(account, 3)
  const io = pool(lie)
  const clients = ['a', 'b', 'c', 'd'].map((name) => work.client(name, io))
  await expect.poll(() => account.operations.rados).toBeGreaterThan(OPERATIONS)
  work.stopped = true
  await Promise.all(clients)
  work.finish()
  expect(work.checkedObjects).toBeGreaterThan(0)
  return account.violations
}

test('an honest store passes', async () => {
  expect(await shared('none')).toEqual([])
})
test.each<[Lie, RegExp]>([
  ['torn', /torn read/],
  ['lost', /is not linearizable/],
  ['stale', /is not linearizable|torn read/],
])('a %s write or read is found', async (lie, what) => {
  expect((await shared(lie)).join('\n')).toMatch(what)
})

test('fixed objects with other bytes, or that cannot be read, are found; silence is not a violation', async () => {
  const verdict = async (read: () => Promise<Uint8Array>): Promise<string> => {
    const account = new RunStats()
    await readFixed(account, { read } as unknown as IoCtx, 3)
    return account.violations.join()
  }
  const wrong = fixedContent(3)
  wrong[5000] = (wrong[5000] as number) ^ 1
  expect(await verdict(async () => fixedContent(3))).toBe('')
  expect(await verdict(async () => wrong)).toMatch(/differs from what was written/)
  expect(await verdict(() => Promise.reject(new RadosError('EIO', 'bad checksum')))).toMatch(/cannot be read: EIO/)
  expect(await verdict(() => Promise.reject(new RadosError('ETIMEDOUT', 'late')))).toBe('')
})

test.each([false, true])('a snapshot that follows the head is detected (faulty: %s)', async (lies) => {
  const heads = new Map<string, Uint8Array>()
  const kept = new Map<number, Map<string, Uint8Array>>()
  const readFrom = (objects: Map<string, Uint8Array>) => async (oid: string) => {
    const found = objects.get(oid)
    if (!found) throw new RadosError('ENOENT', 'not there')
    return found
  }
  const io = {
    withSnapContext: () => io,
    withSnap: (id: number) => ({ read: readFrom(lies ? heads : (kept.get(id) as Map<string, Uint8Array>)) }),
    read: readFrom(heads),
    writeFull: async (oid: string, data: Uint8Array) => void heads.set(oid, data),
    remove: async (oid: string) => void heads.delete(oid),
    async createSelfManagedSnap() {
      kept.set(kept.size + 1, new Map(heads))
      return kept.size
    },
    removeSelfManagedSnap: async () => {},
  } as unknown as IoCtx
  const account = new RunStats()
  await snapshotter(account, io, 5, 's', () => account.operations.rados > 25)
  if (lies) expect(account.violations.join()).toMatch(/at snapshot \d+ is/)
  else expect(account.violations).toEqual([])
})

test('the same seed makes the same choices', () => {
  const draw = (seed: number, name: string): number[] => {
    const dice = new SeededRandom(seed, name)
    return Array.from({ length: 50 }, () => dice.below(1000))
  }
  expect(draw(1, 'a')).toEqual(draw(1, 'a'))
  expect(draw(1, 'a')).not.toEqual(draw(1, 'b'))
  expect(draw(1, 'a')).not.toEqual(draw(2, 'a'))
  expect(new Set(draw(1, 'a')).size).toBeGreaterThan(40)
})
