// The `cephfs` workload on a few seeds. A failure prints the command that replays it.
import { expect, test } from 'vitest'
import { unfenced } from '../checks/fencing.ts'
import { runFileSystemSeed } from './cephfs.ts'

/** In seed 222 an MDS died after creating a session and before replying. The other seeds run until there have been enough failovers. */
const SEEDS = [222, 8, 10, 17, 1]

test('a file system under faults', async () => {
  let takeOvers = 0
  let successors = 0
  for (const seed of SEEDS) {
    const result = await runFileSystemSeed(seed)
    if (!result.ok) throw new Error(`replay: npm run sim -- --workload cephfs --seed ${seed}\n${result.report}`)
    takeOvers += result.takeOvers
    successors += result.holders - 1
    if (takeOvers > 4 && successors > 4) break
  }
  expect(takeOvers).toBeGreaterThan(4)
  expect(successors).toBeGreaterThan(4)
})

test('a write of an earlier holder is reported only if it follows a write of its successor', () => {
  const incarnations = new Map([
    [7, 1],
    [8, 2],
    [9, 3],
  ])
  const log = (...instances: number[]) => instances.map((instance) => ({ client: 'mds.a', instance }))
  const judge = (...instances: number[]) => unfenced(log(...instances), (instance) => incarnations.get(instance))?.instance
  expect(judge(7, 7, 8, 100, 8, 9)).toBeUndefined()
  expect(judge(7, 8, 7, 9)).toBe(7)
  expect(judge(9, 8)).toBe(8)
  expect(judge()).toBeUndefined()
})
