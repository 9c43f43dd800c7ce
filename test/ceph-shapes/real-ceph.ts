// The real Ceph of the comparison: one monitor, one manager, three OSDs and one metadata server.
import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { startCephMonitor, startCephOsd } from '../support/ceph-peer.ts'
import { Daemons } from '../support/peer-daemons.ts'

export interface RealCeph extends AsyncDisposable {
  readonly conf: string
  /** Such as 16.2.15. */
  readonly version: string
}

export async function startRealCeph(): Promise<RealCeph> {
  const daemons = new Daemons()
  const { dir } = daemons
  // Ceph would add the name to its output.
  daemons.env['CONTAINER_NAME'] = undefined
  try {
    await startCephMonitor(daemons, {
      ...{ osd_pool_default_size: 2, osd_pool_default_pg_num: 4, mon_allow_pool_delete: true, mon_allow_pool_size_one: true },
      ...{ mgr_data: `${dir}/mgr`, mds_data: `${dir}/mds`, mgr_initial_modules: '', mgr_tick_period: 1, mgr_stats_period: 1 },
      ...{
        admin_socket: `${dir}/$name.$pid.asok`,
        osd_op_queue: 'wpq',
        osd_class_load_list: '*',
        mon_osd_reporter_subtree_level: 'osd',
        mon_reweight_min_pgs_per_osd: 0,
        mon_reweight_min_bytes_per_osd: 0,
      },
    })
    for (const name of ['mgr', 'mds']) mkdirSync(join(dir, name))
    // The manager would create a pool for the health of disks, and the pools of the two clusters would get different ids.
    await daemons.run('ceph', 'config', 'set', 'mgr', 'mgr/devicehealth/enable_monitoring', 'false', '--force')
    for (const pool of ['data', 'cephfs_meta', 'cephfs_data']) await daemons.run('ceph', 'osd', 'pool', 'create', pool, '4')
    await daemons.run('ceph', 'fs', 'new', 'cephfs', 'cephfs_meta', 'cephfs_data')
    daemons.start('ceph-mgr', '-f', '-i', 'a')
    daemons.start('ceph-mds', '-f', '-i', 'a')
    for (const id of [0, 1, 2]) await startCephOsd(daemons, id)
    await daemons.run('rbd', 'pool', 'init', 'data')
    await daemons.run('rbd', 'create', 'data/disk', '--size', '1')
    // The manager's modules load after it has become active.
    for (let attempt = 0; !(await daemons.run('ceph', 'fs', 'status').catch(() => '')); attempt++)
      if (attempt > 100) throw new Error("Ceph's manager does not start")
    const version = (await daemons.run('ceph-mon', '--version')).split(' ')[2] ?? ''
    return { conf: join(dir, 'ceph.conf'), version, [Symbol.asyncDispose]: () => daemons.stop() }
  } catch (error) {
    await daemons.stop()
    throw error
  }
}
