// The snapshots of plain pools in a backup: random histories, interrupted restores, and restores that cannot bring every state.
import { describe, expect, test } from 'vitest'
import { poolsKind } from '../../../src/backup/pools/mod.ts'
import { SimRandom } from '../../../src/env/sim/mod.ts'
import { PoolHistory, SNAPSHOT_MODES } from '../../support/pool-history.ts'
import { seedsFor } from '../../support/seeds.ts'
import { atLeast } from '../../support/size.ts'
import { type Files, simulated } from './clusters.ts'
import { chunksRead, restoreDamaged } from './damaged-chunks.ts'

const kinds = [poolsKind]
const seeds = seedsFor({ short: 1, long: 6, campaign: 40 })

describe.each(SNAPSHOT_MODES)('%s snapshots', (mode) => {
  async function start(seed: number) {
    const source = await simulated({ seed, rgw: 0 })
    await source.rados.createPool('data', { pgNum: 2 })
    const history = new PoolHistory(await source.rados.openPool('data'), mode, new SimRandom(seed, 'history'))
    return { source, history, files: new Map() as Files }
  }

  test.each(seeds)('seed %i: every backup of a random history restores each snapshot, also after an interruption', async (seed) => {
    const { source, history, files } = await start(seed)
    const target = await simulated({ rgw: 0 })
    for (const round of [1, 2, 3]) {
      await history.advance(25)
      await source.backUp(files, kinds)
      const selection = { type: 'pool', name: 'data', as: `copy${round}` } as const
      await target.restoreToEnd(files, { kinds, selection, chunksMax: (seed % 16) + round })
      expect(await history.describe(target.rados, selection.as)).toEqual(await history.describe(source.rados))
    }
  })

  test('a damaged chunk costs only the states that use it, and no snapshot reads another state', async () => {
    const { source, history, files } = await start(7)
    await history.advance(30)
    await source.backUp(files, kinds)
    const expected = await history.describe(source.rados)
    const chunks = await chunksRead(source, files, poolsKind, { type: 'pool', name: 'data', as: 'whole' })
    for (const [n, chunk] of chunks.slice(0, atLeast('long') ? undefined : 4).entries()) {
      const { lost } = await restoreDamaged(source, files, poolsKind, { type: 'pool', name: 'data', as: `copy${n}` }, chunk)
      const restored = await history.describe(source.rados, `copy${n}`)
      const differing = Object.keys(expected).filter((state) => restored[state] !== expected[state])
      expect(differing.filter((state) => restored[state] !== undefined)).toEqual([])
      expect(new Set(differing.map((state) => `rados:data/${state.split('@')[0]}`))).toEqual(new Set(lost.map(({ name }) => name)))
    }
  })

  test('a pool that exists receives the current objects, and its snapshots are reported as lost', async () => {
    const { source, history, files } = await start(7)
    await history.advance(30)
    await source.backUp(files, kinds)
    await source.rados.createPool('existing', { pgNum: 1 })
    const { lost } = await restoreDamaged(source, files, poolsKind, { type: 'pool', name: 'data', as: 'existing' })
    expect(lost).toMatchObject([{ name: 'the snapshots of pool data' }])
    if (mode === 'named') history.snaps.length = 0
    const [expected, restored] = [await history.describe(source.rados), await history.describe(source.rados, 'existing')]
    for (const [state, found] of Object.entries(restored)) if (found || state.endsWith('@0')) expect(found).toBe(expected[state])
  })
})
