// The options of a private Ceph, and the ceph.conf and keys that follow from them. The defaults minimise start-up time and idle CPU.
import { randomBytes } from 'node:crypto'
import { peerPorts } from '../ports.ts'

type CephSettings = Readonly<Record<string, string | number | boolean>>
export type KeyType = 'aes' | 'aes256k'

export interface CephOptions {
  /** Default: 'cephx'. */
  readonly auth?: 'cephx' | 'none'
  /** Default: 'aes256k' on Ceph 20, as in a new cluster. Ceph 16 has only 'aes'. */
  readonly keyType?: KeyType
  /** Default: 1. They are named mon.a, mon.b and mon.c. */
  readonly monitors?: 1 | 3
  /** Default: 1. Pools have as many replicas as there are OSDs, up to 2. */
  readonly osds?: number
  /** Default: 'memstore', which loses its data when an OSD is killed and reports no holes. */
  readonly store?: 'memstore' | 'bluestore'
  /** Starts a manager, which `df`, `pg dump`, quotas and changes of pg_num need. `true` omits its Python modules. */
  readonly manager?: boolean | 'with modules'
  /** Starts radosgw, with the user 'root'. See `CephPeer.s3`. */
  readonly radosgw?: boolean
  /** Pools to create, with one PG each. */
  readonly pools?: readonly string[]
  /** Default: 'tests', which reduces threads and logs. 'speed' keeps Ceph's defaults for them. */
  readonly tunedFor?: 'tests' | 'speed'
  /** Settings for [global], such as `auth_service_ticket_ttl` or `ms_service_mode`. They override the defaults. */
  readonly settings?: CephSettings
}

/** Ceph formats the messages of these subsystems for its in-memory log, even if they are never written. */
const SILENCED = ['ms', 'osd', 'mon', 'paxos', 'auth', 'bluestore', 'bluefs', 'bdev', 'rocksdb', 'mgr', 'mgrc', 'monc', 'optracker']

const SMALL_DAEMONS = {
  ...Object.fromEntries(SILENCED.map((name) => [`debug_${name}`, '0/0'])),
  ...{ ms_async_op_threads: 1, osd_op_num_shards: 1, rgw_thread_pool_size: 16, mgr_tick_period: 1, mgr_stats_period: 1 },
  // Ceph 16 would postpone a requested scrub on a busy machine.
  ...{ osd_scrub_load_threshold: 1000, osd_scrub_backoff_ratio: 0 },
}

export function cephConf(dir: string, fsid: string, monHost: string, options: CephOptions): string {
  const { auth = 'cephx', osds = 1, store = 'memstore' } = options
  const [firstPort, lastPort] = peerPorts()
  const global = {
    ...{ fsid, mon_host: monHost, public_addr: '127.0.0.1', cluster_addr: '127.0.0.1' },
    ...{ ms_bind_ipv6: false, ms_bind_port_min: firstPort, ms_bind_port_max: lastPort },
    ...{ auth_cluster_required: auth, auth_service_required: auth, auth_client_required: auth },
    // Without authentication there is no key for secure mode.
    ...(auth === 'none' && { ms_mon_client_mode: 'crc secure' }),
    // The thread of the admin socket also runs `tell` commands.
    ...{ run_dir: dir, crash_dir: dir, admin_socket: `${dir}/$name.asok`, log_file: '', mon_cluster_log_file: `${dir}/cluster.log` },
    ...{ mon_data: `${dir}/$name`, osd_data: `${dir}/$name`, mgr_data: `${dir}/$name`, mds_data: `${dir}/$name`, rgw_data: `${dir}/$name` },
    ...{ paxos_propose_interval: 0.01, paxos_min_wait: 0.01, mon_data_avail_crit: 1, mon_max_pg_per_osd: 1000 },
    ...{ mon_allow_pool_delete: true, mon_allow_pool_size_one: true, mon_osd_reporter_subtree_level: 'osd' },
    mgr_initial_modules: '',
    ...{ osd_objectstore: store, memstore_device_bytes: 2 ** 31, bluestore_block_create: true, bluestore_block_size: 2 ** 32 },
    // The default queue of Ceph 20 runs a benchmark when an OSD starts.
    ...{ osd_op_queue: 'wpq', osd_recovery_sleep_hdd: 0, osd_crush_chooseleaf_type: 0 },
    ...{ osd_pool_default_size: osds > 1 ? 2 : 1, osd_pool_default_pg_num: 1, osd_pool_default_pg_autoscale_mode: 'off' },
    rgw_crypt_require_ssl: false,
    ...(options.tunedFor !== 'speed' && SMALL_DAEMONS),
    ...options.settings,
  }
  const lines = Object.entries(global).map(([name, value]) => `${name} = ${value}`)
  return ['[global]', ...lines, '[client]', `keyring = ${dir}/keyring`, 'admin_socket =', ''].join('\n')
}

/** A random key in Ceph's encoding: its type, a date, and the secret with its length. */
export function newKey(type: KeyType): string {
  const secret = randomBytes(type === 'aes' ? 16 : 32)
  const header = Buffer.alloc(12)
  header.writeUInt16LE(type === 'aes' ? 1 : 2, 0)
  header.writeUInt16LE(secret.length, 10)
  return Buffer.concat([header, secret]).toString('base64')
}

export const keyringEntry = (name: string, key: string, services: readonly string[]): string =>
  [`[${name}]`, `\tkey = ${key}`, ...services.map((service) => `\tcaps ${service} = "allow *"`), ''].join('\n')
