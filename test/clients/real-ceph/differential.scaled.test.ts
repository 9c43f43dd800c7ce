// The same generated operations give the same results on real Ceph as on Sepiola through Ceph's protocol, and none of them harms Ceph.
import { beforeAll, describe, expect, test } from 'vitest'
import { Cluster } from '../../../cluster/mod.ts'
import { Rados } from '../../../src/librados/mod.ts'
import { compareClassesWith } from '../../ceph-differential/classes/suite.ts'
import { differences } from '../../ceph-differential/compare.ts'
import { drawHistory, type History, OPERATIONS_PER_HISTORY } from '../../ceph-differential/generate.ts'
import { runHistories, type Transcript } from '../../ceph-differential/run.ts'
import { describeEachCeph, useCeph } from '../../support/ceph-peer/describe.ts'
import type { CephCommand } from '../../support/ceph-peer/mod.ts'
import { seedsFor } from '../../support/seeds.ts'
import { atLeast } from '../../support/size.ts'

const TIMEOUT_MS = 900_000
const set = (name: string): CephCommand => ({ prefix: 'osd pool set', pool: 'data', var: name, val: 'true' })
const REPLICATED = [{ prefix: 'osd pool create', pool: 'data', pg_num: 1 }]
const ERASURE_CODED = [
  { prefix: 'osd erasure-code-profile set', name: 'small', profile: ['k=2', 'm=1', 'crush-failure-domain=osd'] },
  { ...REPLICATED[0], pool_type: 'erasure', erasure_code_profile: 'small' } as CephCommand,
  set('allow_ec_overwrites'),
]

async function run(rados: Rados, commands: readonly CephCommand[], histories: readonly History[]): Promise<Transcript[]> {
  for (const command of commands) expect(await rados.monCommand(command)).toMatchObject({ rc: 0 })
  return runHistories(await rados.openPool('data'), histories)
}

function compareIn(pool: string, osds: number, commands: readonly CephCommand[], histories: readonly History[]): void {
  async function runOnSepiola(): Promise<Transcript[]> {
    await using cluster = await Cluster.start({ osds, rgw: 0 })
    await using rados = await cluster.connect({ protocol: 'ceph' })
    return await run(rados, commands, histories)
  }
  let onSepiola: Promise<Transcript[]> | undefined

  describeEachCeph(`generated operations in ${pool}`, (release) => {
    const ceph = useCeph(release, { osds, store: 'bluestore' })
    describe(`${histories.length * OPERATIONS_PER_HISTORY} plain operations`, () => {
      let onCeph: Transcript[]
      beforeAll(async () => {
        // Without this setting, Ceph 20 uses the same implementation of erasure coding as Ceph 16.
        const optimised = commands === ERASURE_CODED && release.major >= 20 ? [set('allow_ec_optimizations')] : []
        await using rados = await Rados.connect({ conf: ceph().conf })
        onCeph = await ceph().unlessCrashed(run(rados, [...commands, ...optimised], histories))
      }, TIMEOUT_MS)

      test('have the results and effects that they have on Sepiola', { timeout: TIMEOUT_MS }, async () => {
        onSepiola ??= runOnSepiola()
        const found = differences(histories, onCeph, await onSepiola)
        expect(found.length, found.slice(0, 12).join('\n')).toBe(0)
        // Most operations must reach the OSD, and every common outcome must occur.
        const results = onCeph.flat().map(([result]) => result)
        expect(results.filter((result) => result === 'refused').length).toBeLessThan(results.length / 3)
        expect(results).toEqual(expect.arrayContaining(['ENOENT', 'ECANCELED', 'EEXIST', 'ENODATA', 'ERANGE', 'EFBIG', 'EINVAL']))
      })

      test('leave every object readable, and a deep scrub finds no error', async () => {
        expect(onCeph.flat().filter((lines) => /EIO|ETIMEDOUT/.test(lines.join()))).toEqual([])
        expect(await ceph().deepScrub('1.0')).toEqual([])
      })
    })
    if (commands === REPLICATED) compareClassesWith(release, ceph)
  })
}

compareIn('a replicated pool', 1, REPLICATED, seedsFor({ long: 40, campaign: 260 }, [488_919_575]).map(drawHistory))
if (atLeast('release')) compareIn('an erasure-coded pool', 3, ERASURE_CODED, seedsFor({ release: 40, campaign: 100 }).map(drawHistory))
