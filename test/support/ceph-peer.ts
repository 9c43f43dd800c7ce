// A real Ceph on loopback, of the release that is first on PATH. It has one monitor, no authentication, and OSDs that keep their data in memory.
import { randomUUID } from 'node:crypto'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Daemons } from './peer-daemons.ts'
import { unusedPort } from './ports.ts'

/** Writes ceph.conf, with `more` in addition to the defaults, and starts the monitor. */
export async function startCephMonitor(daemons: Daemons, more: Readonly<Record<string, string | number | boolean>>): Promise<void> {
  const { dir } = daemons
  const [fsid, monitor] = [randomUUID(), `[v2:127.0.0.1:${await unusedPort()}]`]
  const settings = {
    ...{ fsid, mon_host: monitor, public_addr: '127.0.0.1', cluster_addr: '127.0.0.1' },
    ...{ ms_bind_msgr1: false, ms_bind_ipv6: false, ms_mon_client_mode: 'crc secure' },
    ...{ auth_cluster_required: 'none', auth_service_required: 'none', auth_client_required: 'none' },
    ...{ run_dir: dir, crash_dir: dir, admin_socket: '', keyring: `${dir}/keyring`, log_file: '', mon_cluster_log_file: `${dir}/log` },
    ...{ mon_data: `${dir}/mon`, osd_data: `${dir}/osd.$id`, osd_objectstore: 'memstore', mon_data_avail_crit: 1 },
    ...{ osd_pool_default_size: 1, osd_pool_default_pg_num: 1, osd_pool_default_pg_autoscale_mode: 'off', osd_crush_chooseleaf_type: 0 },
    ...{ paxos_propose_interval: 0.01, paxos_min_wait: 0.01 },
    ...more,
  }
  const lines = Object.entries(settings).map(([name, value]) => `${name} = ${value}`)
  writeFileSync(join(dir, 'ceph.conf'), ['[global]', ...lines, ''].join('\n'))
  writeFileSync(join(dir, 'keyring'), '')
  mkdirSync(join(dir, 'mon'))
  daemons.env['CEPH_CONF'] = join(dir, 'ceph.conf')
  // Without a release, a new monitor of Ceph 20 begins with the features of an older one.
  const release = (await daemons.run('ceph-mon', '--version')).split(' ')[4] ?? ''
  await daemons.run('monmaptool', '--create', '--fsid', fsid, '--set-min-mon-release', release, '--addv', 'a', monitor, 'monmap')
  await daemons.run('ceph-mon', '-i', 'a', '--mkfs', '--monmap', 'monmap')
  daemons.start('ceph-mon', '-f', '-i', 'a')
}

export async function startCephOsd(daemons: Daemons, id: number): Promise<void> {
  const uuid = randomUUID()
  mkdirSync(join(daemons.dir, `osd.${id}`))
  await daemons.run('ceph', 'osd', 'new', uuid, String(id))
  await daemons.run('ceph-osd', '-i', String(id), '--mkfs', '--osd-uuid', uuid)
  daemons.start('ceph-osd', '-f', '-i', String(id))
}
