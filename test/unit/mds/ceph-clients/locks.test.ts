// The file locks of Ceph's clients.
import { beforeAll, expect, test } from 'vitest'
import { errno } from '../../../../src/base/mod.ts'
import { decode, encode } from '../../../../src/ceph/encoding/mod.ts'
import { fileLock, RequestCode as Op, requestArguments } from '../../../../src/ceph/mod.ts'
import { fs, inoOf, mount, pass, run, startCluster } from './fixture.ts'

beforeAll(startCluster)

test('cancelling a wait for a lock keeps the locks of its owner, whose id has 64 bits', async () => {
  await run(fs.writeFile('/locked', ''))
  const ino = await inoOf('/locked')
  const { ask, session } = await mount()
  const [one, two] = [2n ** 63n + 1n, 2n ** 63n + 2n]
  const lock = async (owner: bigint, start: number, more = {}) =>
    (await ask(Op.setFileLock, ino, '', { lock: { rule: 1, type: 2, owner, start: BigInt(start), length: 1n, ...more } })).result
  expect([await lock(one, 0), await lock(two, 1), await lock(two, 0)]).toEqual([0, 0, -errno.EAGAIN])
  let waited: number | undefined
  const args = Buffer.concat([encode(requestArguments.lock, { rule: 1, type: 2, owner: two, start: 0n, length: 2n, wait: 1 })], 56)
  session.request(
    () => ({ head: { op: Op.setFileLock, args }, path: { ino } }),
    ({ result }) => void (waited = result),
  )
  expect(await lock(two, 0, { rule: 3, type: 4, length: 2n })).toBe(0)
  expect([waited, await lock(one, 1)]).toEqual([-errno.EINTR, -errno.EAGAIN])
})

test.each([0n, 2n ** 53n - 2n, 2n ** 53n, 2n ** 63n - 3n])('a lock at the offset %d covers exactly its bytes', async (start) => {
  await run(fs.writeFile(`/far${start}`, ''))
  const ino = await inoOf(`/far${start}`)
  const { ask } = await mount()
  const lock = (op: number, owner: bigint, at: bigint, length = 1n) =>
    ask(op, ino, '', { lock: { rule: 1, type: 2, owner, start: start + at, length } })
  for (const at of [1n, 2n]) expect((await lock(Op.setFileLock, 1n, at)).result).toBe(0)
  expect(decode(fileLock, (await lock(Op.getFileLock, 2n, 0n, 0n)).extra)).toMatchObject({ start: start + 1n, length: 2n })
  const results = []
  for (const at of [0n, 1n, 2n, 3n]) results.push((await lock(Op.setFileLock, 2n, at)).result)
  expect(results).toEqual([0, -errno.EAGAIN, -errno.EAGAIN, 0])
})

test('the wait for a lock that would complete a cycle fails with EDEADLK', async () => {
  const { ask, session } = await mount()
  const inos: number[] = []
  const lock = (owner: number, wait: number) => ({ rule: 1, type: 2, owner: BigInt(owner), wait })
  for (const owner of [0, 1, 2]) {
    await run(fs.writeFile(`/cycle${owner}`, ''))
    inos.push(await inoOf(`/cycle${owner}`))
    expect((await ask(Op.setFileLock, inos[owner] ?? 0, '', { lock: lock(owner, 0) })).result).toBe(0)
  }
  const results: number[] = []
  for (const owner of [0, 1]) {
    const args = Buffer.concat([encode(requestArguments.lock, lock(owner, 1))], 56)
    session.request(
      () => ({ head: { op: Op.setFileLock, args }, path: { ino: inos[owner + 1] } }),
      ({ result }) => void results.push(result),
    )
  }
  expect((await ask(Op.setFileLock, inos[0] ?? 0, '', { lock: lock(2, 1) })).result).toBe(-errno.EDEADLK)
  await ask(Op.setFileLock, inos[2] ?? 0, '', { lock: { ...lock(2, 0), type: 4 } })
  await pass(200)
  expect(results).toEqual([0])
})
