// The monitor state that a test may have changed, excluding values that change on their own. An in-place restore compares it with the
// snapshot's.
import { type AdminCommand, ask } from '../../src/base/commands/ask.ts'
import { CONNECTION_KEY } from '../../src/mgr/mod.ts'

export interface MonitorSettings {
  /** By pool id. */
  readonly pools: ReadonlyMap<number, { readonly name: string; readonly text: string }>
  readonly metadataPools: readonly number[]
  /** By file system. The monitors raise it from 0 to 1 automatically if `hasStandby`. */
  readonly standbysWanted: readonly number[]
  readonly hasStandby: boolean
  /** The manager's connection has caches and background work, which only a restart discards. */
  readonly isManagerConnected: boolean
  /** Everything except the pools, serialised. */
  readonly text: string
}

/**
 * Epochs, timestamps and daemon addresses. Any key that is not listed counts as a setting, which at worst causes an unnecessary restart.
 */
const VOLATILE_KEYS = new Set([
  ...['epoch', 'modified', 'btime', 'last_up_change', 'last_in_change', 'pool_max', 'crush_version', 'osd_xinfo', 'blocklist'],
  ...['up_from', 'up_thru', 'down_at', 'last_clean_begin', 'last_clean_end', 'nonce'],
  ...['public_addr', 'cluster_addr', 'heartbeat_back_addr', 'heartbeat_front_addr'],
  ...['standbys', 'info', 'last_failure', 'last_failure_osd_epoch', 'standby_count_wanted'],
])
/** Users choose the keys inside these objects, so nothing in them is ignored. */
const NAMED_BY_USERS = new Set(['application_metadata', 'erasure_code_profiles'])

function settingIn(key: string, value: unknown): unknown {
  if (NAMED_BY_USERS.has(key)) return JSON.stringify(value)
  // As an object, `up` maps ranks to metadata servers.
  return VOLATILE_KEYS.has(key) || (key === 'up' && typeof value === 'object') ? undefined : value
}
const textOf = (value: unknown): string => JSON.stringify(value, settingIn)

/** @param ownServers addresses of metadata servers of this cluster. The monitors blocklist each after it has been replaced, which affects no other client. */
export async function settingsOf(command: AdminCommand, ownServers: ReadonlySet<string>): Promise<MonitorSettings> {
  const [{ pools, ...map }, files, { mutes }, { mons }, keys, ...others] = await Promise.all([
    ask(command, { prefix: 'osd dump' }),
    ask(command, { prefix: 'fs dump' }),
    ask(command, { prefix: 'health' }),
    ask(command, { prefix: 'mon dump' }),
    ask(command, { prefix: 'config-key dump' }),
    ...(['osd crush dump', 'auth ls', 'config dump'] as const).map((prefix) => ask(command, { prefix })),
  ])
  const blocked = Object.entries(map.blocklist).filter(([addr]) => !ownServers.has(addr))
  return {
    pools: new Map(pools.map((pool) => [pool.pool, { name: pool.pool_name, text: textOf(pool) }])),
    metadataPools: files.filesystems.map(({ mdsmap }) => mdsmap.metadata_pool),
    standbysWanted: files.filesystems.map(({ mdsmap }) => mdsmap.standby_count_wanted),
    hasStandby: files.standbys.length > 0,
    isManagerConnected: CONNECTION_KEY in keys,
    text: JSON.stringify([textOf([map, files]), blocked, mutes, mons, keys, others]),
  }
}

/** Returns the pools created since `then`, or undefined if anything else has changed. */
export function poolsAdded(then: MonitorSettings, now: MonitorSettings): string[] | undefined {
  if (now.isManagerConnected) return undefined
  if (then.text !== now.text || [...then.pools].some(([id, { text }]) => now.pools.get(id)?.text !== text)) return undefined
  const isAsWanted = (wanted: number, n: number): boolean =>
    wanted === then.standbysWanted[n] || (now.hasStandby && wanted === 1 && then.standbysWanted[n] === 0)
  if (!now.standbysWanted.every(isAsWanted)) return undefined
  return [...now.pools].filter(([id]) => !then.pools.has(id)).map(([, { name }]) => name)
}
