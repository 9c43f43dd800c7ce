// `sepiola thrash` on a cluster with TLS. The release run covers all kinds of faults, which takes about a minute. The long run covers a
// subset, which the seed chooses.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { Rados } from '../../src/librados/mod.ts'
import { sepiola, UpCluster } from '../support/program.ts'
import { seedsFor } from '../support/seeds.ts'
import { sized } from '../support/size.ts'

const seconds = sized({ long: 20, release: 60, campaign: 300 })
const seed = String(seedsFor({ long: 1 })[0])

let cluster: UpCluster
beforeAll(async () => {
  cluster = await UpCluster.start(['--tls', '--mds', '0'])
})
afterAll(() => cluster?.stop())

test(
  `nothing is lost, torn or reordered (seed ${seed})`,
  async () => {
    const args = ['thrash', '--minutes', String(seconds / 60), '--seed', seed, '--json', '--dir', cluster.dir]
    const { code, stdout, stderr } = await sepiola(args, { timeoutMs: (seconds + 600) * 1000 })
    const verdict = JSON.parse(stdout || '{}')
    if (code !== 0) throw new Error(`sepiola thrash --seed ${seed} ended with ${code}: ${stderr}\n${(verdict.violations ?? []).join('\n')}`)
    expect(verdict).toMatchObject({ ok: true, violations: [], clean_after: expect.any(Number) })
    expect(verdict.deep_scrub.inconsistentAfterRepair).toBe(0)
    expect(verdict.damaged_blocks).toBeGreaterThan(0)
    expect(verdict.faults.length).toBeGreaterThan(seconds / 12)
    expect(verdict.histories_checked).toBeGreaterThan(0)
    expect(verdict.s3_objects_checked).toBeGreaterThan(0)
    expect(await cluster.json('bucket', 'list')).toEqual([])
    // No client was served in plain text meanwhile.
    const { rgws, ...layout } = JSON.parse(readFileSync(join(cluster.dir, 'cluster.json'), 'utf8'))
    expect([layout.tls, rgws.length]).toEqual([true, 1])
    const key = /key = (\S+)/.exec(readFileSync(join(cluster.dir, 'keyring'), 'utf8'))?.[1] as string
    await expect(Rados.connect({ monHosts: cluster.monHosts, key, timeoutMs: 10_000 })).rejects.toMatchObject({ code: 'EACCES' })
  },
  (seconds + 700) * 1000,
)
