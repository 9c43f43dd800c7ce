// Creation (mkfs) and opening of a monitor's data directory.

import { pb } from '../../../proto/mod.ts'
import { causedBy } from '../../base/causes.ts'
import type { Certify } from '../../base/commands/machine-types.ts'
import {
  assert,
  checkOptions,
  type ErrorCode,
  fromUtf8,
  type Logger,
  NEWEST_FORMAT,
  type Options,
  SepiolaError,
  UNNAMED_FORMAT,
  utf8,
} from '../../base/mod.ts'
import { shellWord } from '../../base/text/shell-word.ts'
import type { Env } from '../../env/mod.ts'
import { cephKeyOf, formatKey, formatKeyring, type KeyringEntry, MON_KEY, parseKeyring } from '../../msg/mod.ts'
import { openWithReserve, StoreRepairs, warnOfNoProtection } from '../../store/mod.ts'
import { newSeat } from '../core/cluster/membership.ts'
import { applicablePlaces, type MonPlace } from '../core/cluster/mon-addresses.ts'
import type { ManagerDescription } from '../core/manager/types.ts'
import { createServices, type Services } from '../core/services.ts'
import { MON_PREFIX, SEALED_FORMAT } from './records.ts'
import { lostPromisesEntry, MonStore, seatEntry, storePath } from './store.ts'
import { MonVolume } from './volume.ts'

const IDENTITY_VERSION = 1

/** The monmap with which a monitor's store is created. */
export interface MonMapSeed {
  readonly fsid: string
  readonly epoch?: number
  readonly createdMs?: number
  readonly modifiedMs?: number
  /** The last epoch that added or removed a monitor. */
  readonly membersEpoch?: number
  /** The monitors in rank order. */
  readonly mons: readonly {
    readonly name: string
    readonly rank?: number
    /** Distinguishes this monitor from others that have had the same name. */
    readonly seat?: string
    readonly addr: { readonly host: string; readonly port: number; readonly nonce?: number }
    readonly grpcAddr?: { readonly host: string; readonly port: number; readonly nonce?: number }
  }[]
}
/** The options of `mkfsMonitor`. */
export interface MkfsMonitorOptions {
  readonly env: Env
  readonly dataDir: string
  readonly name: string
  /**
   * The initial monmap. If it does not contain `name`, the monitor joins the listed monitors: it copies their store and asks to be added.
   */
  readonly monmap: MonMapSeed
  /** Must contain `mon.` (the monitors' shared key) and the cluster's initial entities, at least client.admin. */
  readonly keyring: ReadonlyMap<string, KeyringEntry>
  /** Options for the `global` section of the central configuration. */
  readonly initialConfig?: Readonly<Record<string, string | number | boolean>>
  /**
   * Set this if the monitor replaces a monitor that may have voted. It then votes only after copying the store from a quorum of the others.
   */
  readonly hasForgotten?: boolean | undefined
}

/**
 * Creates an empty monitor store. All monitors of a cluster must get the same monmap and keyring.
 * @throws SepiolaError EEXIST if the directory already has a store, EINVAL for an invalid monmap or keyring.
 */
export async function mkfsMonitor(options: MkfsMonitorOptions): Promise<void> {
  checkOptions(options, {
    env: 'object',
    dataDir: 'string',
    name: 'string',
    monmap: 'object',
    keyring: 'object',
    initialConfig: 'object',
    hasForgotten: 'boolean',
  })
  const { env, dataDir, name, monmap, keyring, initialConfig = {}, hasForgotten } = options
  if (monmap.mons.length === 0) throw new SepiolaError('EINVAL', 'cannot create a monitor store: the monmap contains no monitors')
  if (new Set(monmap.mons.map((m) => m.name)).size !== monmap.mons.length)
    throw new SepiolaError('EINVAL', 'cannot create a monitor store: two monitors in the monmap have the same name')
  if (!keyring.has(MON_KEY))
    throw new SepiolaError('EINVAL', "cannot create a monitor store: the keyring has no [mon.] section with the monitors' key")
  await env.disk.mkdir(dataDir)
  let failed: Error | undefined
  const store = await MonStore.open(env, storePath(dataDir), (error) => (failed = error))
  try {
    if (store.get(MON_PREFIX, 'identity')) throw new SepiolaError('EEXIST', `${dataDir} already contains a monitor store`)
    const now = env.clock.now()
    const map = {
      fsid: monmap.fsid,
      epoch: monmap.epoch ?? 1,
      createdMs: monmap.createdMs ?? now,
      modifiedMs: monmap.modifiedMs ?? now,
      membersEpoch: monmap.membersEpoch || undefined,
      mons: monmap.mons.map((m, rank) => ({
        name: m.name,
        rank,
        seat: m.seat || undefined,
        addr: { nonce: 0, ...m.addr },
        grpcAddr: m.grpcAddr && { nonce: 0, ...m.grpcAddr },
      })),
    }
    const identity = pb.MonIdentity.encode({ version: IDENTITY_VERSION, fsid: monmap.fsid, name, createdMs: now })
    const own = monmap.mons.find((m) => m.name === name)
    const seat = own ? own.seat : newSeat((length) => env.random.bytes(length))
    await store.seed([
      { prefix: MON_PREFIX, key: 'identity', value: identity },
      { prefix: MON_PREFIX, key: 'monmap', value: pb.MonMap.encode(map) },
      { prefix: MON_PREFIX, key: 'keyring', value: utf8(formatKeyring(keyring)) },
      { prefix: MON_PREFIX, key: 'config', value: utf8(JSON.stringify(initialConfig)) },
      ...(seat ? [seatEntry(seat)] : []),
      ...(hasForgotten ? [lostPromisesEntry] : []),
    ])
    if (failed) throw failed
  } finally {
    await store.close()
  }
}

/** Raises the version of the store's identity to the cluster's format, so that earlier releases refuse to open it, and seals it. */
export function markFormat(store: MonStore, format: number): void {
  const identity = pb.MonIdentity.decode(store.get(MON_PREFIX, 'identity') as Uint8Array)
  if (format > UNNAMED_FORMAT && format > identity.version)
    void store.seed([{ prefix: MON_PREFIX, key: 'identity', value: pb.MonIdentity.encode({ ...identity, version: format }) }])
  if (format >= SEALED_FORMAT) store.seal()
}

export interface OpenedStore {
  readonly store: MonStore
  readonly services: Services
  readonly monSecret: Uint8Array
  readonly seat: string
  /** The address on which this monitor was asked to listen, if any. */
  readonly place: MonPlace | undefined
}

/** @throws SepiolaError ENOENT (no store), EINVAL (the store of another monitor), EIO (damaged) or EBUSY (in use). */
export async function openMonitorStore(
  options: {
    env: Env
    dataDir: string
    name: string
    fsid?: string | undefined
    log: Logger
    options: Options
    places?: readonly MonPlace[] | undefined
    certify?: Certify | undefined
    manager?: ManagerDescription | undefined
  },
  onFatal: (error: Error) => void,
): Promise<OpenedStore> {
  const { env, dataDir, name } = options
  const way = `run 'sepiola objectstore fsck ${shellWord(dataDir)} --repair' to recover it from its remaining data and the other daemons`
  const repairable = (code: ErrorCode, problem: string, cause?: unknown): SepiolaError =>
    causedBy(new SepiolaError(code, `${problem}; ${way}`, { cause }), { kind: 'repair-advised' })
  // Opening a store creates it, and an empty monitor must not take the place of a lost one.
  if (!(await env.disk.stat(dataDir))) throw repairable('ENOENT', `the monitor data directory ${dataDir} does not exist`)
  if (!(await env.disk.stat(storePath(dataDir)))) throw repairable('ENOENT', `the monitor store in ${dataDir} is missing`)
  const repairs = new StoreRepairs(options.log)
  let opened: MonStore | undefined
  const hooks = {
    onRepair: repairs.add,
    onUnprotected: warnOfNoProtection(options.log, dataDir),
    onNeedsRepair: () => void opened?.rewrite(),
  }
  const store = await openWithReserve(env.disk, dataDir, () => MonStore.open(env, storePath(dataDir), onFatal, hooks)).catch((error) => {
    if (!(error instanceof SepiolaError) || error.code !== 'EIO') throw error
    throw repairable('EIO', error.message, error)
  })
  store.surviveFullDisk(new MonVolume(env, dataDir, storePath(dataDir), options.log, hooks))
  opened = store
  try {
    const read = (key: string): Uint8Array => {
      const bytes = store.get(MON_PREFIX, key)
      if (!bytes) throw repairable(key === 'identity' ? 'ENOENT' : 'EIO', `the monitor store in ${dataDir} has no ${key}`)
      return bytes
    }
    const decoded = <T>(what: string, decode: () => T): T => {
      try {
        return decode()
      } catch (cause) {
        if (cause instanceof SepiolaError && cause.code === 'ENOENT') throw cause
        throw repairable('EIO', `the monitor store in ${dataDir} is damaged: its ${what} cannot be read`, cause)
      }
    }
    const identity = decoded('identity', () => pb.MonIdentity.decode(read('identity')))
    if (identity.version < IDENTITY_VERSION || identity.version > NEWEST_FORMAT)
      throw new SepiolaError(
        'EINVAL',
        `the monitor store in ${dataDir} has the unknown format ${identity.version}; use the version of Sepiola that wrote it`,
      )
    if (identity.name !== name) throw new SepiolaError('EINVAL', `${dataDir} belongs to mon.${identity.name}, not to mon.${name}`)
    if (options.fsid !== undefined && identity.fsid !== options.fsid)
      throw new SepiolaError('EINVAL', `${dataDir} belongs to cluster ${identity.fsid}, not to cluster ${options.fsid}`)
    const monmap = decoded('monmap', () => pb.MonMap.decode(read('monmap')))
    const keyring = decoded('keyring', () => parseKeyring(fromUtf8(read('keyring'))))
    const config = decoded('configuration', () => JSON.parse(fromUtf8(read('config'))) as Record<string, string | number | boolean>)
    const monKey = keyring.get(MON_KEY)
    assert(monKey, 'mkfs wants the key of the monitors')
    const seat = fromUtf8(store.get(MON_PREFIX, 'seat') ?? new Uint8Array(0))
    const newest = decoded('monmap', () => pb.MonMap.decode(store.newestMonMap() as Uint8Array))
    const services = createServices({
      monmap,
      places: applicablePlaces(newest, options.places ?? [], { name, seat }),
      certify: options.certify,
      manager: options.manager,
      keyring,
      config,
      codec: { parse: parseKeyring, format: formatKeyring, formatKey, cephKeyOf },
    })
    repairs.sendTo((text) => services.log.warnOfDisk(`mon.${name}`, text, env.clock.now()))
    return { store, services, monSecret: monKey.key, seat, place: options.places?.find((one) => one.name === name) }
  } catch (error) {
    await store.close()
    throw error
  }
}
