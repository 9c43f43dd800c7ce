// Detects what the monitors hold beyond the set-up that every new cluster has. Sepiola and Ceph answer these commands alike.
import { ask } from '../../base/commands/ask.ts'
import { type Pool, PoolFlag, PoolType } from '../../maps/mod.ts'
import { isClient } from '../pools/client-keys.ts'
import { monitorsOf } from '../pools/monitors.ts'
import { scheduleRows } from '../status.ts'
import { type KindId, kindOfConfigKey } from './kinds.ts'
import type { Detector, Source } from './source.ts'

/** A cluster derives the first option from its machines. `rbd config pool` sets the second, only to notify the clients. */
const OWN_OPTIONS = ['osd_pool_default_size', 'rbd_config_pool_override_update_timestamp']
const DEFAULT_RULE = 'replicated_rule'
const PERMANENT_FLAGS = ['sortbitwise', 'recovery_deletes', 'purged_snapdirs', 'pglog_hardlimit']
const DEFAULTS = { full_ratio: 0.95, backfillfull_ratio: 0.9, nearfull_ratio: 0.85, require_min_compat_client: 'luminous' }
const POOL_FLAGS = PoolFlag.nodelete | PoolFlag.nopgchange | PoolFlag.nosizechange | PoolFlag.noscrub | PoolFlag.nodeepScrub

export const poolsOf = ({ rados }: Source): Pool[] => [...rados.osdMap.pools.values()]

/** Values are not shown, because they can be secrets. */
export async function* options(source: Source): AsyncGenerator<string> {
  for (const { section, name } of await ask(monitorsOf(source), { prefix: 'config dump' }))
    if (!OWN_OPTIONS.includes(name)) yield `${section}/${name}`
}

/** The rule of an erasure-coded pool is created again from the pool's profile. */
export async function* crush(source: Source): AsyncGenerator<string> {
  const { rules, buckets } = await ask(monitorsOf(source), { prefix: 'osd crush dump' })
  const derived = poolsOf(source).flatMap(({ type, crushRule }) => (type === PoolType.erasure ? crushRule : []))
  for (const { rule_id: id, rule_name: name } of rules) if (name !== DEFAULT_RULE && !derived.includes(id)) yield `rule ${name}`
  // A name with a tilde is the shadow of a bucket for one device class.
  for (const { name, type_name: type } of buckets) if (type !== 'host' && name !== 'default' && !name.includes('~')) yield `${type} ${name}`
}

export async function* profiles(source: Source): AsyncGenerator<string> {
  const used = ['default', ...poolsOf(source).map(({ erasureProfile }) => erasureProfile)]
  yield* (await ask(monitorsOf(source), { prefix: 'osd erasure-code-profile ls' })).filter((name) => !used.includes(name))
}

export async function* flags(source: Source): AsyncGenerator<string> {
  const map = await ask(monitorsOf(source), { prefix: 'osd dump' })
  yield* map.flags_set.filter((flag) => !PERMANENT_FLAGS.includes(flag))
  for (const [name, usual] of Object.entries(DEFAULTS)) {
    const value = map[name as keyof typeof DEFAULTS]
    // Ceph stores a ratio with single precision.
    const rounded = typeof value === 'number' ? Number(value.toFixed(6)) : value
    if (rounded !== usual) yield `${name} ${rounded}`
  }
}

export async function* health(source: Source): AsyncGenerator<string> {
  for (const { code } of (await ask(monitorsOf(source), { prefix: 'health' })).mutes) yield `mute ${code}`
  const webhook = source.kind === 'sepiola' ? await ask(monitorsOf(source), { prefix: 'health webhook show' }) : undefined
  if (webhook?.origin) yield `webhook ${webhook.origin}`
}

export async function* schedules({ kind, rados }: Source): AsyncGenerator<string> {
  if (kind === 'sepiola') for (const { name } of await scheduleRows(rados)) yield name
}

export async function* pendingKeys(source: Source): AsyncGenerator<string> {
  const { auth_dump: all = [] } = await ask(monitorsOf(source), { prefix: 'auth ls' })
  for (const { entity, pending_key: key } of all) if (key && isClient(entity)) yield entity
}

export const configKeysOf = async (source: Pick<Source, 'rados' | 'signal'>, id: KindId): Promise<string[]> =>
  (await ask(monitorsOf(source), { prefix: 'config-key ls' })).filter((key) => kindOfConfigKey(key) === id)

export const configKeys = (id: KindId): Detector =>
  async function* (source) {
    yield* await configKeysOf(source, id)
  }

export const eio: Detector = (source) => poolsOf(source).flatMap(({ name, flags }) => (flags & PoolFlag.eio ? name : []))

export const hasOwnSettings = ({ quotaMaxBytes, quotaMaxObjects, flags, options }: Pool): boolean =>
  quotaMaxBytes + quotaMaxObjects > 0 || (flags & POOL_FLAGS) !== 0 || Object.keys(options).some((name) => name !== 'pg_autoscale_mode')
