// The confirmation of holes: when it is asked for, and which reads may share it.
import { expect, test } from 'vitest'
import { RadosError } from '../../../src/librados/mod.ts'
import { MissingPoolError } from '../../../src/librados/objecter/missing-pool.ts'
import { Owner, withHoles } from '../../../src/librados/pool/holes.ts'

const turn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve))
function setUp(isProven = false) {
  const checks: PromiseWithResolvers<void>[] = []
  const check = (): Promise<void> => {
    checks.push(Promise.withResolvers())
    return checks.at(-1)!.promise
  }
  const owner = new Owner(check, () => isProven)
  const read = (reply: () => Promise<string>, signal?: AbortSignal) =>
    withHoles(signal, (holes) => Promise.all([holes.read(owner, reply()), holes.read(owner, reply())]))
  const readHoles = (signal?: AbortSignal) => read(() => Promise.reject(new RadosError('ENOENT', 'absent')), signal)
  return { checks, read, readHoles }
}

test('data, and the holes of a proven owner, need no check; a missing pool is never a hole', async () => {
  const [plain, proven] = [setUp(), setUp(true)]
  expect(await plain.read(async () => 'data')).toEqual(['data', 'data'])
  expect(await proven.readHoles()).toEqual([undefined, undefined])
  await expect(proven.read(() => Promise.reject(new MissingPoolError(1)))).rejects.toThrow('pool 1 does not exist')
  expect([...plain.checks, ...proven.checks]).toEqual([])
})

test('concurrent reads share a check, unless it began before their replies', async () => {
  const { checks, readHoles } = setUp()
  const first = readHoles()
  await turn()
  const later = Promise.allSettled([readHoles(), readHoles(), readHoles()])
  await turn()
  expect(checks).toHaveLength(1)
  checks[0]?.resolve()
  expect(await first).toEqual([undefined, undefined])
  await turn()
  checks[1]?.reject('removed')
  expect(await later).toMatchObject([{ reason: 'removed' }, { reason: 'removed' }, { reason: 'removed' }])
  expect(checks).toHaveLength(2)
})

test('a read with another signal neither waits for a check nor fails with it', async () => {
  const { checks, readHoles } = setUp()
  const [aborted, other] = [readHoles(new AbortController().signal), readHoles()]
  await turn()
  checks[1]?.resolve()
  expect(await other).toEqual([undefined, undefined])
  checks[0]?.reject('aborted')
  await expect(aborted).rejects.toBe('aborted')
})
