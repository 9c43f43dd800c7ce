// The settings of a cluster: all that its monitors hold that a test can have changed, without what changes by itself.
import { type AdminCommand, askMonitors } from '../directory/keys.ts'

export interface Settings {
  /** By id. */
  readonly pools: ReadonlyMap<number, { readonly name: string; readonly text: string }>
  readonly metadataPools: readonly number[]
  /** Of all but pools. */
  readonly text: string
}

interface OsdDump {
  readonly pools: readonly { readonly pool: number; readonly pool_name: string }[]
  readonly blocklist: Readonly<Record<string, string>>
}
interface FsDump {
  readonly filesystems: readonly { readonly mdsmap: { readonly metadata_pool: number } }[]
}

/** Epochs, stamps, and which life of a daemon is where. What is not named here counts as a setting, which costs time at worst. */
const PASSING = new Set([
  ...['epoch', 'modified', 'last_up_change', 'last_in_change', 'pool_max', 'crush_version', 'osd_xinfo', 'blocklist'],
  ...['up_from', 'up_thru', 'down_at', 'last_clean_begin', 'last_clean_end', 'nonce'],
  ...['public_addr', 'cluster_addr', 'heartbeat_back_addr', 'heartbeat_front_addr'],
  ...['standbys', 'info', 'last_failure', 'last_failure_osd_epoch'],
])
function isPassing(key: string, value: unknown): boolean {
  // Which MDS has which rank; and monitors want a standby by themselves once there has been one.
  return PASSING.has(key) || (key === 'up' && typeof value === 'object') || (key === 'standby_count_wanted' && Number(value) <= 1)
}
const textOf = (value: unknown): string => JSON.stringify(value, (key, inner: unknown) => (isPassing(key, inner) ? undefined : inner))

export async function settingsOf(command: AdminCommand): Promise<Settings> {
  const [{ pools, ...map }, crush, files, ...others] = await Promise.all([
    askMonitors<OsdDump>(command, { prefix: 'osd dump' }),
    askMonitors(command, { prefix: 'osd crush dump' }),
    askMonitors<FsDump>(command, { prefix: 'fs dump' }),
    ...['auth ls', 'config dump', 'config-key dump'].map((prefix) => askMonitors(command, { prefix })),
  ])
  // An MDS that has been replaced is on the blocklist, with its nonce: that harms nobody who comes later.
  const hosts = Object.keys(map.blocklist).filter((addr) => addr.endsWith('/0'))
  return {
    pools: new Map(pools.map((pool) => [pool.pool, { name: pool.pool_name, text: textOf(pool) }])),
    metadataPools: files.filesystems.map(({ mdsmap }) => mdsmap.metadata_pool),
    text: JSON.stringify([textOf([map, files]), crush, hosts, others]),
  }
}

/** The pools that have been made since; undefined: more than that has changed. */
export function poolsAdded(then: Settings, now: Settings): string[] | undefined {
  if (then.text !== now.text || [...then.pools].some(([id, { text }]) => now.pools.get(id)?.text !== text)) return undefined
  return [...now.pools].filter(([id]) => !then.pools.has(id)).map(([, { name }]) => name)
}
