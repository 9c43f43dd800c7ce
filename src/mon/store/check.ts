// Offline checking and repair of a monitor's store. A repair replaces all records in one batch, and keeps the records that it replaces.
import { pb } from '../../../proto/mod.ts'
import { checkOptions, fromUtf8, NEWEST_FORMAT, SepiolaError, UNNAMED_FORMAT, utf8 } from '../../base/mod.ts'
import type { Env, Kv, KvOp } from '../../env/mod.ts'
import { formatKeyring, type KeyringEntry, MON_KEY } from '../../msg/mod.ts'
import { LATEST_MONMAP } from '../core/cluster/monmap.ts'
import { absentConfigKeys, newestEpochIn, newestEpochOf, type OsdFacts, rebuildAlone } from './rebuild.ts'
import { type DiskContents, MON_PREFIX, type Records, readRecords, replacementOf, SEALED_FORMAT } from './records.ts'
import { forgetReplicatedState, newestMonMapIn, problemsOf, storePath } from './store.ts'

export type { OsdFacts }

/** The result of `checkMonitorStore`. */
export interface MonitorCheck {
  readonly problems: readonly string[]
  readonly repaired: boolean
  /** After a repair: one line for each thing that could not be restored, and a line that names the copy of the old records. */
  readonly losses?: readonly string[]
  /** Set after a repair that has lost something, or may have: the number of records that are known to be lost. There may be more. */
  readonly lostRecords?: number
}

/** What a data directory knows about one of its monitors. */
export interface MonitorFacts {
  readonly name: string
  readonly fsid: string
  /** The number of monitors in the cluster. */
  readonly monitorCount: number
  /** Undefined if the directory does not know every monitor. */
  readonly monmap: pb.MonMap.$Properties | undefined
  /** The keys of client.admin and of the daemons, and the monitors' key if it is known. */
  readonly keyring: ReadonlyMap<string, KeyringEntry>
  readonly config: Readonly<Record<string, string | number | boolean>>
  readonly configKeys: ReadonlyMap<string, Uint8Array>
  readOsds(): Promise<OsdFacts>
  /** Receives the keyring from mkfs, which has the monitors' key, once the store has been repaired. */
  onRepaired(keyring: string): void
}

const OF_MKFS = ['identity', 'monmap', 'keyring', 'config']
/** Damaged copies are skipped, but a disk on which no copy opens must not be tried forever. */
const COPIES_MAX = 100
const NO_OSDS: OsdFacts = { maps: new Map(), read: [], failures: [], recoveryEpoch: 0 }

/** Returns true if a directory contains a monitor store. */
export const isMonitorFolder = async (env: Pick<Env, 'disk'>, dataDir: string): Promise<boolean> =>
  (await env.disk.stat(storePath(dataDir))) !== undefined

/**
 * Checks the store of a stopped monitor, and repairs it if `repair` is true.
 * @throws SepiolaError EIO if the monitor's identity, keys or maps are lost, EBUSY if the monitor is running.
 */
export async function checkMonitorStore(env: Pick<Env, 'kv'>, dataDir: string, given: { repair?: boolean } = {}): Promise<MonitorCheck> {
  checkOptions(given, { repair: 'boolean' })
  return checkWithFacts(env, dataDir, given.repair ?? false, undefined)
}

/** Like `checkMonitorStore`, but also compares the store with the facts, and takes from them what it has lost. */
export async function checkWithFacts(
  env: Pick<Env, 'kv'>,
  dataDir: string,
  repair: boolean,
  facts: MonitorFacts | undefined,
): Promise<MonitorCheck> {
  const problems: string[] = []
  let lostRecords = 0
  let kv: Kv | undefined
  try {
    kv = await env.kv.open(storePath(dataDir), {
      onDamage: (what) => void problems.push(what),
      onLostRecords: (count) => void (lostRecords += count),
      acceptDamage: repair,
      salvage: repair,
    })
    const contents = await readRecords(kv)
    const { records } = contents
    assertUsable(records, dataDir, facts)
    const isAlone = isOnlyMonitor(records, facts)
    const osds = (isAlone && (await facts?.readOsds())) || NO_OSDS
    problems.push(...problemsOf(contents), ...whatIsMissing(records, osds, isAlone ? facts : undefined))
    if (problems.length === 0 || !repair) return { problems: [...new Set(problems)], repaired: false }
    const losses = repairRecords(contents, isAlone, osds, facts, dataDir)
    const kept = await keepCopy(env, kv, dataDir)
    const { version } = pb.MonIdentity.decode(records.get(MON_PREFIX, 'identity') as Uint8Array)
    await kv.batch(await replacementOf(kv, records, contents.isSealed || version >= SEALED_FORMAT), { sync: true })
    facts?.onRepaired(fromUtf8(records.get(MON_PREFIX, 'keyring') as Uint8Array))
    return { problems: [...new Set(problems)], repaired: true, losses: [...losses, ...kept], ...(losses.length > 0 && { lostRecords }) }
  } catch (error) {
    if (repair || !(error instanceof SepiolaError) || error.code !== 'EIO') throw error
    return { problems: [...problems, error.message], repaired: false }
  } finally {
    await kv?.close()
  }
}

/** @throws SepiolaError EINVAL if the store is not damaged, but belongs to a later release or to another monitor. */
function assertUsable(records: Records, dataDir: string, facts: MonitorFacts | undefined): void {
  const bytes = records.get(MON_PREFIX, 'identity')
  if (!bytes) return
  const { version, fsid, name } = pb.MonIdentity.decode(bytes)
  const refusal = (why: string): SepiolaError => new SepiolaError('EINVAL', `the monitor store in ${dataDir} ${why}`)
  if (version > NEWEST_FORMAT) throw refusal(`has the unknown format ${version}; use the version of Sepiola that wrote it`)
  if (facts && (fsid !== facts.fsid || name !== facts.name))
    throw refusal(`belongs to mon.${name} of cluster ${fsid}, not to mon.${facts.name} of cluster ${facts.fsid}; move it away first`)
}

/** The remaining monmaps may be outdated. A monitor that the data directory knows and that they lack shows this. */
function isOnlyMonitor(records: Records, facts: MonitorFacts | undefined): boolean {
  const countIn = (bytes: Uint8Array | undefined): number => (bytes ? pb.MonMap.decode(bytes).mons.length : 0)
  if (facts && !records.get(...LATEST_MONMAP)) return facts.monitorCount === 1
  const counts = records.keys('monmap').map((key) => countIn(records.get('monmap', key)))
  return countIn(newestMonMapIn(records)) === 1 && (facts?.monitorCount ?? 1) <= Math.max(1, ...counts)
}

function whatIsMissing(records: Records, osds: OsdFacts, facts: MonitorFacts | undefined): string[] {
  if (records.prefixes().length === 0) return ['the store is missing or empty']
  const [own, ofOsds] = [newestEpochIn(records), newestEpochOf(osds.maps)]
  return [
    ...OF_MKFS.flatMap((key) => (records.get(MON_PREFIX, key) ? [] : `it has no ${key}`)),
    ...(ofOsds > own ? [`its newest OSD map has epoch ${own}, but an OSD has epoch ${ofOsds}`] : []),
    ...absentConfigKeys(records, facts?.configKeys.keys() ?? []).map(
      (name) => `it lacks '${name}', of which the data directory has a copy`,
    ),
  ]
}

/** @returns the losses. @throws SepiolaError EIO. */
function repairRecords(
  contents: DiskContents,
  isAlone: boolean,
  osds: OsdFacts,
  facts: MonitorFacts | undefined,
  dataDir: string,
): string[] {
  const { records } = contents
  const refusal = (why: string, way: string): SepiolaError =>
    new SepiolaError('EIO', `cannot repair the monitor in ${dataDir}: ${why}. ${way}`)
  if (facts) restoreMkfsRecords(records, facts, isAlone)
  if (!OF_MKFS.every((key) => records.get(MON_PREFIX, key)))
    throw refusal(
      'its identity or keys are lost',
      "If the other monitors have a quorum, run 'sepiola cluster rebuild mon.NAME'. Otherwise, restore the whole cluster from a backup",
    )
  if (!isAlone) {
    forgetReplicatedState(records)
    return []
  }
  const rebuilt = rebuildAlone(contents, { osds, keyring: facts?.keyring ?? new Map(), configKeys: facts?.configKeys ?? new Map() })
  if (!rebuilt)
    throw refusal(
      ['neither the monitor nor an OSD has an OSD map', ...osds.failures].join('; '),
      "Stop the OSDs and repair them with 'sepiola objectstore fsck --repair' first, or restore the whole cluster from a backup",
    )
  const identity = pb.MonIdentity.decode(records.get(MON_PREFIX, 'identity') as Uint8Array)
  if (rebuilt.format > Math.max(UNNAMED_FORMAT, identity.version))
    records.put(MON_PREFIX, 'identity', pb.MonIdentity.encode({ ...identity, version: rebuilt.format }))
  return rebuilt.losses
}

function restoreMkfsRecords(records: Records, { name, fsid, monmap, keyring, config }: MonitorFacts, isAlone: boolean): void {
  const committed = records.get(...LATEST_MONMAP)
  const values = {
    identity: pb.MonIdentity.encode({ version: 1, fsid, name }),
    monmap: committed ?? (monmap && pb.MonMap.encode(monmap)),
    keyring: keyring.has(MON_KEY) ? utf8(formatKeyring(keyring)) : undefined,
    config: utf8(JSON.stringify(config)),
  }
  for (const [key, value] of Object.entries(values)) if (value && !records.get(MON_PREFIX, key)) records.put(MON_PREFIX, key, value)
  if (!isAlone) return
  // The monmap from mkfs may list monitors that have been removed since.
  if (!committed && values.monmap) records.put(MON_PREFIX, 'monmap', values.monmap)
  const newest = newestMonMapIn(records)
  if (newest) records.put(MON_PREFIX, 'seat', utf8(pb.MonMap.decode(newest).mons[0]?.seat ?? ''))
}

/** Copies the records, as they are on disk, into the first unused store `store.db.replaced-N`. @returns a sentence that names it. */
async function keepCopy(env: Pick<Env, 'kv'>, kv: Kv, dataDir: string): Promise<string[]> {
  const ops: KvOp[] = []
  for await (const [key, value] of kv.iterate({})) ops.push({ type: 'put', key, value })
  if (ops.length === 0) return []
  for (let number = 1; ; number++) {
    const path = `${storePath(dataDir)}.replaced-${number}`
    const copy = await env.kv.open(path).catch((error: SepiolaError) => {
      if (error.code !== 'EIO' || number >= COPIES_MAX) throw error
    })
    try {
      if (!copy || (await Array.fromAsync(copy.iterate({ limit: 1 }))).length > 0) continue
      await copy.batch(ops, { sync: true })
      return [`kept: the records from before the repair, in ${path}`]
    } finally {
      await copy?.close()
    }
  }
}
