// The real Ceph of the comparison: one monitor, one manager, three OSDs and one metadata server, of the release that is first on PATH.
import { CephPeer, cephOnPath } from '../support/ceph-peer/mod.ts'

export interface RealCeph extends AsyncDisposable {
  readonly conf: string
  /** Such as 16.2.15. */
  readonly version: string
}

export async function startRealCeph(): Promise<RealCeph> {
  if (!cephOnPath) throw new Error('ceph-mon, ceph-mgr, ceph-osd and radosgw must be on PATH')
  const settings = {
    ...{ ms_bind_msgr1: false, osd_pool_default_size: 2, osd_pool_default_pg_num: 4 },
    ...{ osd_class_load_list: '*', mon_reweight_min_pgs_per_osd: 0, mon_reweight_min_bytes_per_osd: 0 },
  }
  const ceph = await CephPeer.start(cephOnPath, { auth: 'none', osds: 0, settings })
  try {
    for (const pool of ['data', 'cephfs_meta', 'cephfs_data']) await ceph.command({ prefix: 'osd pool create', pool, pg_num: 4 })
    await ceph.ok('ceph', 'fs', 'new', 'cephfs', 'cephfs_meta', 'cephfs_data')
    await ceph.addManager({ modules: true })
    await ceph.addDaemon('mds.a', 'ceph-mds')
    for (const id of [0, 1, 2]) await ceph.addOsd(id)
    await ceph.ok('rbd', 'pool', 'init', 'data')
    await ceph.ok('rbd', 'create', 'data/disk', '--size', '1')
    // The manager's modules load after it has become active.
    await ceph.waitFor("the manager's modules", () => ceph.ok('ceph', 'fs', 'status'))
    // This command and `osd safe-to-destroy` fail with EAGAIN while the manager lacks the state of a PG.
    await ceph.waitFor('the states of all PGs', () => ceph.ok('ceph', 'osd', 'ok-to-stop', '0').then(() => true))
    const version = (await ceph.ok('ceph-mon', '--version')).split(' ')[2] ?? ''
    return { conf: ceph.conf, version, [Symbol.asyncDispose]: () => ceph.stop() }
  } catch (error) {
    await ceph.stop()
    throw error
  }
}
