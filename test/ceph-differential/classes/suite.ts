// The tests that compare object classes with those of a running Ceph. SEPIOLA_TEST_CLASSES=NAME,NAME selects classes.
// Sepiola runs each history first, because its replies show which outputs would overflow and abort Ceph's OSD. A wrong length of an output
// can therefore appear as a crash of Ceph. The pool is replicated and has no snapshots.
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { Cluster } from '../../../cluster/mod.ts'
import { SimRandom } from '../../../src/env/sim/random.ts'
import { type ConnectOptions, Rados } from '../../../src/librados/mod.ts'
import type { CephPeer, CephRelease } from '../../support/ceph-peer/mod.ts'
import { hasUsualSeeds, seedsFor } from '../../support/seeds.ts'
import { atLeast } from '../../support/size.ts'
import { connectRaw, type RawClient } from './client.ts'
import { type Comparison, compareClass } from './compare.ts'
import { drawClassHistory } from './draw.ts'
import { GENERATORS } from './generators/mod.ts'
import { runClassHistories } from './run.ts'
import type { ClassGenerator } from './types.ts'

const TIMEOUT_MS = 900_000
/** The long run takes this fraction of the release run's histories. */
const LONG_RUN_SHARE = 0.04
const { SEPIOLA_TEST_CLASSES: chosenClasses } = process.env
const isFullSize = atLeast('release') && hasUsualSeeds

const seedsOf = ({ histories }: ClassGenerator): number[] => seedsFor({ long: Math.ceil(histories * LONG_RUN_SHARE), release: histories })

async function connectToNewPool(options: ConnectOptions): Promise<RawClient[]> {
  await using rados = await Rados.connect({ ...options, protocol: 'ceph' })
  expect(await rados.monCommand({ prefix: 'osd pool create', pool: 'classes', pg_num: 1 })).toMatchObject({ rc: 0 })
  const io = await rados.openPool('classes')
  // The raw clients do not resend, so the PG must be active first.
  await io.operate('first', (op) => op.create())
  // Ceph sorts lockers by their global ids, which must therefore be in the same order on both clusters.
  return [await connectRaw(options, io.poolId), await connectRaw(options, io.poolId)].sort((a, b) => a.globalId - b.globalId)
}

/** Every method that is drawn for the release must have succeeded, and every accepted difference must have occurred. */
function expectCoverage(generators: readonly ClassGenerator[], release: number, found: readonly Comparison[]): void {
  const drawn = generators.flatMap((generator) => Object.keys(generator.begin(new SimRandom(1), release).inputs))
  const failing = drawn.filter((method) => !found.some(({ succeeded }) => succeeded.has(method)))
  const expected = generators.flatMap(({ alwaysFail = [] }) => alwaysFail).filter((method) => drawn.includes(method))
  expect(new Set(failing), 'the methods that never succeeded').toEqual(new Set(expected))
  const rows = generators.flatMap(({ differences }) => differences).filter((row) => row.explains && (row.release ?? release) === release)
  const unused = rows.filter((row) => !found.some(({ usedRows }) => usedRows.has(row)))
  expect(unused, 'the listed differences that never occurred').toEqual([])
}

export function compareClassesWith(release: CephRelease, ceph: () => CephPeer): void {
  describe('object classes', () => {
    let cluster: Cluster | undefined
    let onCeph: RawClient[] = []
    let onSepiola: RawClient[] = []
    let agreed = 0
    beforeAll(async () => {
      cluster = await Cluster.start({ osds: 1, rgw: 0 })
      onSepiola = await connectToNewPool({ dir: cluster.dir })
      onCeph = await connectToNewPool({ conf: ceph().conf })
    })
    afterAll(async () => {
      for (const client of [...onCeph, ...onSepiola]) await client[Symbol.asyncDispose]()
      await cluster?.[Symbol.asyncDispose]()
    })

    async function compare(generator: ClassGenerator): Promise<Comparison> {
      const histories = seedsOf(generator).map((seed) => drawClassHistory(generator, seed, release.major))
      const actual = await runClassHistories(onSepiola, histories)
      const expected = await ceph().unlessCrashed(runClassHistories(onCeph, histories, actual))
      return compareClass(histories, release.major, expected, actual)
    }

    const classes = chosenClasses?.split(',') ?? [...new Set(GENERATORS.map(({ cls }) => cls))]
    test.each(classes)('%s has the results and effects that it has on Sepiola', { timeout: TIMEOUT_MS }, async (cls) => {
      const generators = GENERATORS.filter((generator) => generator.cls === cls)
      const found: Comparison[] = []
      for (const generator of generators) found.push(await compare(generator))
      const differences = found.flatMap((one) => one.differences)
      expect(differences.length, `${differences.slice(0, 12).join('\n')}\n`).toBe(0)
      for (const one of found) agreed += one.agreed
      if (isFullSize) expectCoverage(generators, release.major, found)
    })

    if (isFullSize && chosenClasses === undefined)
      test('agree in more than 10,000 operations', () => {
        expect(agreed).toBeGreaterThan(10_000)
      })
  })
}
