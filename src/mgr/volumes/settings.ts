// The settings of a group's or subvolume's directory: its owner, mode, layout, quota, earmark and pins.
import { isoStamp, pinRefusal, SepiolaError } from '../../base/mod.ts'
import { type Arguments, integerIn } from '../arguments.ts'
import { hasCode, json } from '../results.ts'
import type { Volume } from './volume.ts'

export const EARMARK = 'user.ceph.subvolume.earmark'
const QUOTA = 'ceph.quota.max_bytes'
const POOL = 'ceph.dir.layout.pool'
const NAMESPACE = 'ceph.dir.layout.pool_namespace'
const ID_MAX = 2 ** 32 - 2

/** An absent setting is left as it is. */
export interface Settings {
  readonly mode: number
  readonly uid?: number | undefined
  readonly gid?: number | undefined
  readonly quota?: number | undefined
  readonly pool?: string | undefined
  readonly namespace?: string | undefined
  readonly earmark?: string | undefined
}

const invalid = (message: string): SepiolaError => new SepiolaError('EINVAL', message)

/** @throws SepiolaError EINVAL. */
export function checkedEarmark(earmark: string): string {
  const [scope, ...parts] = earmark.split('.')
  const isSmb = scope === 'smb' && (parts.length === 0 || (parts.length === 2 && parts[0] === 'cluster'))
  if (earmark === '' || ((scope === 'nfs' || isSmb) && !parts.includes(''))) return earmark
  throw invalid(`Invalid earmark specified: '${earmark}'. Use nfs, nfs.NAME, smb or smb.cluster.ID`)
}

/** Returns the settings in the arguments of a `create` command. @throws SepiolaError EINVAL, EOPNOTSUPP. */
export function settingsIn(args: Arguments): Settings {
  const mode = args.optional('mode') ?? '755'
  const [, octal] = /^\+?(?:0o)?(0{0,4}[0-7]{1,4})$/i.exec(mode.trim()) ?? []
  const [uid, gid, quota] = ['uid', 'gid', 'size'].map((name) => args.integer(name))
  const earmark = args.optional('earmark')
  if (octal === undefined) throw invalid(`Invalid mode '${mode}'`)
  if (uid !== undefined && (uid < 0 || uid > ID_MAX)) throw invalid(`invalid UID ${uid}`)
  if (gid !== undefined && (gid < 0 || gid > ID_MAX)) throw invalid(`invalid GID ${gid}`)
  if (quota !== undefined && quota < 0) throw invalid(`invalid size specified: '${quota}'`)
  if (args.optional('normalization') || args.flag('casesensitive') === false)
    throw new SepiolaError('EOPNOTSUPP', 'names are always case-sensitive and are never normalised; omit normalization and casesensitive')
  return {
    mode: Number.parseInt(octal, 8),
    uid,
    gid,
    quota,
    pool: args.optional('pool_layout'),
    earmark: earmark && checkedEarmark(earmark),
  }
}

/** Returns the data pool in which a new file in this directory would be stored. */
export async function poolOf(volume: Volume, path: string): Promise<string> {
  for (let at = path; ; at = at.slice(0, at.lastIndexOf('/'))) {
    const pool = await volume.xattr(at || '/', POOL)
    if (pool !== undefined || at === '') return pool ?? volume.poolName()
  }
}
export const namespaceOf = async (volume: Volume, path: string): Promise<string> => (await volume.xattr(path, NAMESPACE)) ?? ''

export async function applySettings(
  { fs }: Volume,
  path: string,
  { mode, uid, gid, quota, pool, namespace, earmark }: Settings,
): Promise<void> {
  if (pool !== undefined)
    await fs.setxattr(path, POOL, pool).catch((error) => {
      throw hasCode(error, 'EINVAL', 'ENOENT') ? invalid(`invalid pool layout '${pool}'--need a valid data pool`) : error
    })
  if (namespace) await fs.setxattr(path, NAMESPACE, namespace)
  if (quota !== undefined) await fs.setxattr(path, QUOTA, String(quota))
  if (earmark) await fs.setxattr(path, EARMARK, earmark)
  await fs.chown(path, uid ?? -1, gid ?? -1)
  await fs.chmod(path, mode)
}

export const usedBytes = async (volume: Volume, path: string): Promise<number> => Number(await volume.xattr(path, 'ceph.dir.rbytes'))
const percentOf = (used: number, quota: number): string => (quota === 0 ? 'undefined' : ((100 * used) / quota).toFixed(2))
/** Python's format of a time, in UTC. */
export const timeText = (ms: number): string => isoStamp(ms).slice(0, -5).replace('T', ' ')

/** Returns the fields that `info` shows for both groups and subvolumes. */
export async function describeDirectory(volume: Volume, path: string): Promise<object> {
  const used = await usedBytes(volume, path)
  const quota = Number((await volume.xattr(path, QUOTA)) ?? 0)
  const { uid, gid, mode, atimeMs, mtimeMs, ctimeMs, birthtimeMs } = await volume.fs.lstat(path)
  return {
    atime: timeText(atimeMs),
    bytes_pcent: percentOf(used, quota),
    bytes_quota: quota === 0 ? 'infinite' : quota,
    bytes_used: used,
    casesensitive: true,
    created_at: timeText(birthtimeMs),
    ctime: timeText(ctimeMs),
    data_pool: await poolOf(volume, path),
    gid,
    mode,
    mtime: timeText(mtimeMs),
    normalization: 'none',
    uid,
  }
}

export async function resize(volume: Volume, path: string, what: 'subvolume' | 'subvolume group', args: Arguments): Promise<string> {
  const text = args.text('new_size')
  const isInfinite = /^inf(inite)?$/i.test(text)
  const quota = isInfinite ? 0 : integerIn(text)
  if (quota === undefined) throw invalid(`invalid size option '${text}': expected a number of bytes below 2^53, or inf`)
  if (!isInfinite && quota <= 0) throw invalid(`Invalid ${what} size`)
  const used = await usedBytes(volume, path)
  if (args.flag('no_shrink') && !isInfinite && quota < used)
    throw invalid(`Can't resize the ${what}. The new size '${quota}' would be lesser than the current used size '${used}'`)
  await volume.fs.setxattr(path, QUOTA, String(quota))
  return json([{ bytes_used: used }, { bytes_quota: quota }, { bytes_pcent: percentOf(used, quota) }])
}

const flagIn = (text: string): number | undefined =>
  /^(1|y|yes|t|true|on)$/i.test(text) ? 1 : /^(0|n|no|f|false|off)$/i.test(text) ? 0 : undefined
const shareIn = (text: string): number | undefined => (/^[\d\s.e+-]{1,50}$/i.test(text) && /\d/.test(text) ? Number(text) : undefined)

/** By the type of a pin: its attribute, and the conversion of a setting to the attribute's value. */
const PINS: Readonly<Record<string, readonly [xattr: string, valueOf: (setting: string) => number | undefined]>> = {
  export: ['ceph.dir.pin', integerIn],
  distributed: ['ceph.dir.pin.distributed', flagIn],
  random: ['ceph.dir.pin.random', shareIn],
}

export async function pin({ fs }: Volume, path: string, args: Arguments): Promise<string> {
  const [xattr, convert] = PINS[args.text('pin_type')] as (typeof PINS)[string]
  const value = convert(args.text('pin_setting'))
  if (value === undefined || Number.isNaN(value) || value >= 2 ** 31) throw invalid(`pin value wrong type: ${args.text('pin_setting')}`)
  const refusal = pinRefusal(xattr, value)
  if (refusal) throw refusal
  await fs.setxattr(path, xattr, String(value))
  return '{}'
}
