// A Ceph 20 that the benchmark starts: a monitor, a manager, three OSDs on BlueStore, radosgw, and an MDS if one is installed.
import { existsSync } from 'node:fs'
import { delimiter, dirname } from 'node:path'
import { CephPeer, type CephRelease, cephRelease } from '../../support/ceph-peer/mod.ts'
import { UsageError } from '../usage-error.ts'
import { putProbe } from '../works/s3-requests.ts'
import { stopLater } from './cleanup.ts'
import { cephSide, createBenchPool } from './running-ceph.ts'
import type { Contender, Side } from './side.ts'
import { versionOf } from './single-server.ts'

const OSDS = 3
const PG_NUM = 32
/** radosgw creates its other pools itself, with the default of 8 PGs. */
const DATA_POOL = 'default.rgw.buckets.data'
const settings = {
  ...{ osd_pool_default_size: OSDS, osd_pool_default_pg_num: 8, osd_pool_default_pgp_num: 8 },
  ...{ bluestore_block_size: 16 * 2 ** 30, osd_recovery_max_active: 10 },
}

async function addFileSystem(ceph: CephPeer): Promise<void> {
  await ceph.command({ prefix: 'osd pool create', pool: 'cephfs_meta', pg_num: 8, pgp_num: 8 })
  await ceph.command({ prefix: 'osd pool create', pool: 'cephfs_data', pg_num: 16, pgp_num: 16 })
  await ceph.command({ prefix: 'fs new', fs_name: 'cephfs', metadata: 'cephfs_meta', data: 'cephfs_data' })
  await ceph.addDaemon('mds.a', 'ceph-mds')
  await ceph.waitFor('the MDS', async () => JSON.stringify(await ceph.command('fs dump')).includes('up:active'))
}

async function start(release: CephRelease, hasMds: boolean): Promise<Side> {
  const starting = CephPeer.start(release, {
    ...{ auth: 'none', osds: OSDS, store: 'bluestore', manager: 'with modules', radosgw: true },
    ...{ tunedFor: 'speed', settings },
  })
  const end = stopLater(async () => (await starting.catch(() => undefined))?.stop())
  const ceph = await starting
  if (hasMds) await addFileSystem(ceph)
  await ceph.createPool(DATA_POOL, { pgNum: PG_NUM, application: 'rgw' })
  await putProbe(ceph.s3)
  const names = ['mon.a', 'mgr.a', ...Array.from({ length: OSDS }, (_, id) => `osd.${id}`), ...(hasMds ? ['mds.a'] : [])]
  const pids = new Map([...names.map((name) => [name, ceph.pid(name)] as const), ['rgw.a', ceph.pid('client.rgw.a')]])
  // This client would share Ceph's libraries with the daemons, and so lower their PSS.
  await ceph.closeAdminClient()
  return { ...cephSide(ceph.conf, pids, ceph.s3), hasFileSystem: hasMds, end }
}

export function ownCeph(): Contender<Side> {
  const release = cephRelease(20)
  if (release.isMissing)
    throw new UsageError('Ceph 20 is not installed: run .ci/install-ceph-20, or name a running cluster with --peer-conf')
  const hasMds = existsSync(release.program('ceph-mds'))
  // Ceph's programs and Python modules are then those of this release, also where they drive Sepiola.
  process.env['PATH'] = `${dirname(release.program('ceph'))}${delimiter}${process.env['PATH']}`
  return {
    name: 'ceph',
    isSlowToStart: true,
    start: () => start(release, hasMds),
    async prepare(side) {
      await createBenchPool(side)
      const version = versionOf(release.program('ceph-mon'), '--version', /\d+\.\d+\.\d+/)
      return `Ceph is version ${version}.${hasMds ? '' : ' It has no ceph-mds, so its CephFS rows are empty: run .ci/install-ceph-20.'}`
    },
  }
}
