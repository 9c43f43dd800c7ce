// Ceph's `rados` and python3-rados on real processes.
import { randomBytes } from 'node:crypto'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { utf8 } from '../../src/base/mod.ts'
import { createNodeEnv } from '../../src/env/node/mod.ts'
import { openBlockStore } from '../../src/store/mod.ts'
import { CephPrograms, lacks, PYTHON } from '../support/ceph-programs.ts'
import { UpCluster } from '../support/program.ts'
import { underFaults } from '../support/under-faults.ts'

describe.skipIf(await lacks('rados', 'ceph', PYTHON))("Ceph's clients of objects", () => {
  let cluster: UpCluster
  let ceph: CephPrograms
  beforeAll(async () => {
    cluster = await UpCluster.start(['--rgw', '0', '--mds', '0'])
    ceph = new CephPrograms(cluster.dir)
    await cluster.ok('osd', 'pool', 'create', 'one', '1')
    await cluster.ok('osd', 'pool', 'create', 'data', '8')
  })
  afterAll(() => cluster?.stop())
  const rados = (...args: string[]): Promise<string> => ceph.ok('rados', '-p', 'data', ...args)

  test('work on while an OSD and the leading monitor are killed and return', async () => {
    const [sent, got] = [join(cluster.dir, 'sent'), join(cluster.dir, 'got')]
    await underFaults(
      cluster,
      async (round) => {
        writeFileSync(sent, randomBytes(5_000_000))
        await rados('put', `file${round}`, sent)
        await rados('get', `file${round}`, got)
        expect(readFileSync(got).equals(readFileSync(sent))).toBe(true)
        expect(await rados('stat', `file${round}`)).toContain('size 5000000')
        expect((await rados('ls')).match(/^file\d+$/gm)).toHaveLength(round + 1)
      },
      async () => {
        expect(await rados('bench', '2', 'write', '-b', '4096', '-t', '4', '--no-cleanup')).toMatch(/Total writes made: +[1-9]/)
        // It compares what it reads.
        expect(await rados('bench', '1', 'seq', '-t', '4')).toMatch(/Total reads made: +[1-9]/)
      },
      async (round) => expect(await ceph.ok(PYTHON, join(import.meta.dirname, 'programs/rados_round.py'), `python${round}`)).toBe('ok\n'),
    )
  })

  test('have a PG scrubbed, and are shown what differs', async () => {
    for (const name of ['changed', 'lost']) await ceph.ok('rados', '-p', 'one', 'setxattr', name, 'k', 'v')
    const { acting } = await ceph.json<{ acting: number[] }>('ceph', 'pg', '1.0', 'query')
    const victim = `osd.${acting[1]}`
    await cluster.ok('cluster', 'kill', victim)
    const store = await openBlockStore(createNodeEnv(), join(cluster.dir, victim))
    const cid = '1.0'
    for (const oid of (await store.listObjects(cid, { max: 10 })).objects) {
      if (oid.name === 'lost') await store.queueTransaction([{ op: 'remove', cid, oid }])
      if (oid.name === 'changed') await store.queueTransaction([{ op: 'setAttrs', cid, oid, attrs: new Map([['k', utf8('w')]]) }])
    }
    await store.close()
    await cluster.ok('cluster', 'start', victim)

    const found = async (): Promise<unknown> => {
      await ceph.ok('ceph', 'tell', cid, 'deep_scrub')
      return (await ceph.json<{ inconsistents: unknown }>('rados', 'list-inconsistent-obj', cid)).inconsistents
    }
    await expect.poll(found, { timeout: 60_000 }).toMatchObject([
      { object: { name: 'changed' }, errors: ['attr_value_mismatch'], selected_object_info: { oid: { oid: 'changed' }, user_version: 1 } },
      { object: { name: 'lost' }, union_shard_errors: ['missing'] },
    ])
    expect(await ceph.json('ceph', 'tell', victim, 'status')).toMatchObject({ whoami: acting[1] })
  })
})
