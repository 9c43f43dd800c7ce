// Rank 0 of a file system. The rank replays the journal, then feeds events to the core one at a time and performs the core's effects.
import { type Logger, type Options, SepiolaError } from '../base/mod.ts'
import type { Env, TimerHandle } from '../env/mod.ts'
import type { Rados } from '../librados/mod.ts'
import { type MdsMap, PoolFlag } from '../maps/mod.ts'
import { MdsCore } from './core/core.ts'
import { CorruptRecord } from './core/format/records.ts'
import type { Effect, Event, OutMessage, ServingState } from './core/runtime/effects.ts'
import { createFileSystem } from './core/startup/new-file-system.ts'
import { Journaler } from './journaler.ts'
import { Storage } from './storage.ts'

const TICK_MS = 500
const CAPACITY_EVERY_TICKS = 10
const JOB_RETRY_MS = 1000
/** The batching delay for changes that no client waits for. */
const GATHER_MS = 50
const KEY_BYTES = 32

export interface RankHost {
  readonly env: Env
  readonly options: Options
  readonly log: Logger
  readonly rados: Rados
  /** Whether the monitors have acknowledged a beacon within the grace period. */
  readonly isHeard: boolean
  /** Requests a state from the monitors. */
  wantState(state: string): void
  /** Reports the damage that keeps the rank from starting. */
  damaged(what: string): void
  /** Ends this incarnation, because it is fenced or can no longer write. */
  lost(error: Error): void
  /** Reports a violated invariant. */
  fatal(error: Error): void
  send(connection: number, message: OutMessage): void
  close(connection: number): void
}

export class Rank {
  readonly #host: RankHost
  #fs: MdsMap
  readonly #incarnation: number
  #core: MdsCore | undefined
  #journal: Journaler | undefined
  #storage: Storage | undefined
  #timer: TimerHandle | undefined
  #gathering: TimerHandle | undefined
  #ticks = 0
  #stopped = false
  /** Whether the rank is creating a new file system. */
  readonly #creating: boolean
  #isReady = false
  #journalFull = false
  /** The epoch of the OSDMap that the core was last given. */
  #osdEpoch = 0

  constructor(host: RankHost, fs: MdsMap, incarnation: number, creating: boolean) {
    this.#host = host
    this.#fs = fs
    this.#incarnation = incarnation
    this.#creating = creating
  }
  get core(): MdsCore | undefined {
    return this.#core
  }
  get journal(): Journaler | undefined {
    return this.#journal
  }

  /** Reads the journal and the tables, then requests the next state. */
  async start(): Promise<void> {
    try {
      await this.#open()
    } catch (error) {
      if (this.#stopped) return
      if (error instanceof CorruptRecord) this.#host.damaged(error.text)
      else this.#host.lost(error as Error)
    }
  }
  async #open(): Promise<void> {
    const { env, rados, log, options } = this.#host
    const fs = this.#fs
    // Wait for the map that blocklists the previous MDS, which could otherwise still write.
    await rados.waitForOsdMap(fs.lastFailureOsdEpoch)
    const poolName = (id: number): string => {
      const pool = rados.osdMap.pools.get(id)
      if (!pool) throw new SepiolaError('ENOENT', `pool ${id} of file system ${fs.name} does not exist`)
      return pool.name
    }
    const osdEpoch = await rados.waitForLatestOsdMap()
    // As in Ceph, the MDS writes even to a full pool. It rejects growth itself, and it must journal the operations that free space.
    const meta = (await rados.openPool(poolName(fs.metadataPool))).withFullTry()
    const storage = new Storage({ env, rados, meta, fs: () => this.#fs, log })
    this.#storage = storage
    const journalOptions = {
      env,
      io: meta,
      log,
      onDurable: (seq: number) => this.#step({ type: 'journaled', seq }),
      onFull: (full: boolean) => {
        this.#journalFull = full
        this.#considerFull()
      },
      onError: (error: Error) => this.#lost(error),
    }
    let journal = await Journaler.open(journalOptions)
    let isNew = false
    if (!journal) {
      if (!this.#creating) throw new CorruptRecord('200.00000000', '', "the journal's header is missing")
      isNew = true
      journal = await Journaler.create(journalOptions, options.get('mds_log_object_size_bytes'), this.#incarnation)
    }
    if (this.#stopped) return
    this.#journal = journal
    const startedAt = env.clock.monotonic()
    const events: Parameters<MdsCore['overlay']['apply']>[0][] = []
    const seq = await journal.replay((event) => events.push(event))
    await journal.takeOver(this.#incarnation)
    if (this.#stopped) return
    const core = new MdsCore(
      {
        incarnation: this.#incarnation,
        metadataPool: fs.metadataPool,
        dataPools: fs.dataPools.map((id) => ({ id, name: poolName(id) })),
        maxFileSize: fs.maxFileSize,
        sessionTimeoutMs: fs.sessionTimeoutMs,
        sessionAutocloseMs: fs.sessionAutocloseMs,
        cacheMax: options.get('mds_cache_inodes_max'),
        capsPerClientMax: options.get('mds_max_caps_per_client'),
        splitSize: options.get('mds_bal_split_size'),
        mergeSize: options.get('mds_bal_merge_size'),
        reconnectTimeoutMs: options.get('mds_reconnect_timeout_ms'),
        restoredMs: options.get('mds_restored_ms'),
        // A restore while the monitors keep running always uses a complete state.
        isRestoredWhole: options.get('mds_restored_ms') > options.get('mon_restored_ms'),
        fsName: fs.name,
        osdEpoch,
        newKey: env.random.bytes(KEY_BYTES),
      },
      seq,
    )
    for (const event of events) core.overlay.apply(event)
    core.format = this.#host.rados.osdMap.format
    this.#core = core
    if (this.#fs !== fs) void this.#applySettings()
    log.info({ events: events.length, ms: Math.round(env.clock.monotonic() - startedAt) }, 'journal replayed')
    // An earlier creator may have written only the journal header.
    if (isNew || (this.#creating && seq === 0)) this.#create()
    this.#timer = env.timers.every(TICK_MS, () => this.#tick())
    this.#step({ type: 'state', state: 'starting' })
  }
  #create(): void {
    this.#guard((core) => {
      createFileSystem(core)
      return []
    })
  }

  /** Handles the state that the FSMap assigns to this daemon. */
  onState(state: string): void {
    const serving = (
      { 'up:reconnect': 'reconnect', 'up:rejoin': 'rejoin', 'up:clientreplay': 'clientreplay', 'up:active': 'active' } as const
    )[state]
    if (!serving || !this.#core || !this.#isReady || this.#core.state === serving) return
    this.#step({ type: 'state', state: serving satisfies ServingState })
  }
  onSettings(fs: MdsMap): void {
    const before = this.#fs
    this.#fs = fs
    const settings = (of: MdsMap): string => String([of.maxFileSize, of.sessionTimeoutMs, of.sessionAutocloseMs, ...of.dataPools])
    if (this.#core && settings(fs) !== settings(before)) void this.#applySettings()
  }
  /** Passes new settings to the core. A new data pool may be missing from the current OSDMap. */
  async #applySettings(): Promise<void> {
    const { rados } = this.#host
    try {
      if (this.#fs.dataPools.some((id) => !rados.osdMap.pools.has(id))) await rados.waitForLatestOsdMap()
    } catch (error) {
      this.#host.log.warn({ err: (error as Error).message }, 'cannot fetch the OSDMap for new data pools')
    }
    const { maxFileSize, sessionTimeoutMs, sessionAutocloseMs, dataPools } = this.#fs
    const pools = dataPools.flatMap((id) => rados.osdMap.pools.get(id) ?? [])
    const settings = { maxFileSize, sessionTimeoutMs, sessionAutocloseMs, dataPools: pools.map(({ id, name }) => ({ id, name })) }
    this.#step({ type: 'settings', settings })
  }
  event(event: Event): void {
    this.#considerOsdMap()
    this.#step(event)
  }

  #considerFull(): void {
    const pool = this.#host.rados.osdMap.pools.get(this.#fs.metadataPool)
    const full = this.#journalFull || ((pool?.flags ?? 0) & PoolFlag.full) !== 0
    if (this.#core && full !== this.#core.full) this.#step({ type: 'full', full })
  }
  #considerOsdMap(): void {
    const map = this.#host.rados.osdMap
    if (map.epoch === this.#osdEpoch || !this.#isReady) return
    this.#osdEpoch = map.epoch
    this.#step({ type: 'osdMap', epoch: map.epoch, format: map.format, isBlocklisted: (addr) => map.isBlocklisted(addr) })
  }
  #tick(): void {
    this.#considerFull()
    this.#considerOsdMap()
    // Skip ticks while the monitors are out of contact. Client messages are held then, so sessions must not time out.
    if (this.#host.isHeard) this.#step({ type: 'tick' })
    if (this.#core?.state === 'active' && this.#ticks++ % CAPACITY_EVERY_TICKS === 0) void this.#readCapacity()
  }
  async #readCapacity(): Promise<void> {
    try {
      const { pools } = await this.#host.rados.stats({ timeoutMs: CAPACITY_EVERY_TICKS * TICK_MS })
      const availBytes = Math.max(0, ...pools.filter(({ id }) => this.#fs.dataPools.includes(id)).map((p) => p.maxAvailBytes))
      this.#step({ type: 'capacity', availBytes })
    } catch (error) {
      this.#host.log.debug({ err: String(error) }, 'cannot fetch pool statistics')
    }
  }

  #step(event: Event): void {
    this.#guard((core, now) => core.step(event, now))
  }
  #guard(run: (core: MdsCore, now: { wallMs: number; monoMs: number }) => readonly Effect[]): void {
    const core = this.#core
    if (!core || this.#stopped) return
    const { clock } = this.#host.env
    let effects: readonly Effect[]
    try {
      effects = run(core, { wallMs: clock.now(), monoMs: clock.monotonic() })
    } catch (error) {
      this.#stopped = true
      this.#host.fatal(error as Error)
      return
    }
    for (const effect of effects) this.#perform(effect)
  }

  #perform(effect: Effect): void {
    const storage = this.#storage as Storage
    switch (effect.type) {
      case 'load':
        storage.track(storage.load(effect)).then(
          (read) => this.#step({ type: 'loaded', id: effect.id, read }),
          (error: Error) => {
            if (isFenced(error)) this.#lost(error)
            else this.#step({ type: 'loadFailed', id: effect.id, code: 'EIO', text: error.message })
          },
        )
        return
      case 'journal':
        this.#journal?.append(effect.seq, effect.event)
        return
      case 'gather':
        this.#gathering = this.#host.env.timers.after(GATHER_MS, () => this.#step({ type: 'gathered' }))
        return
      case 'write':
        storage.track(storage.write(effect.writeback)).then(
          () => this.#step({ type: 'written', writeback: effect.writeback }),
          (error: Error) => this.#lost(error),
        )
        return
      case 'expire':
        this.#journal?.expire(effect.seq)
        return
      case 'send':
        this.#host.send(effect.connection, effect.message)
        return
      case 'close':
        this.#host.close(effect.connection)
        return
      case 'job':
        storage.track(storage.job(effect.job)).then(
          (found) => {
            this.#step({ type: 'done', id: effect.id, ...(typeof found === 'number' ? { value: found } : found) })
          },
          (error: Error) => {
            if (isFenced(error)) this.#lost(error)
            // Delay the failure, because the core may retry immediately.
            else this.#host.env.timers.after(JOB_RETRY_MS, () => this.#step({ type: 'done', id: effect.id, error: error.message }))
          },
        )
        return
      case 'wantState':
        this.#isReady = true
        if (effect.state === 'up:rejoin') void this.#rejoin()
        else this.#host.wantState(this.#creating && effect.state === 'up:reconnect' ? 'up:active' : effect.state)
        return
      case 'damage':
        // A damaged directory does not affect other directories. Only a failed startup marks the rank as damaged.
        if (this.#core?.startup.failed !== undefined) this.#host.damaged(this.#core.startup.failed)
        return
      case 'log':
        this.#host.log[effect.level]({}, effect.text)
        return
    }
  }
  /** A client may have cancelled writes and dropped their caps while it had no MDS. Its reconnect has no barrier, so the newest map is one. */
  async #rejoin(): Promise<void> {
    try {
      this.#step({ type: 'barrier', epoch: await this.#host.rados.waitForLatestOsdMap() })
      if (!this.#stopped && this.#core?.state === 'reconnect') this.#host.wantState('up:rejoin')
    } catch (error) {
      this.#lost(error as Error)
    }
  }
  #lost(error: Error): void {
    if (this.#stopped) return
    this.#stopped = true
    this.#host.lost(error)
  }

  /** Journals the current batch immediately. */
  journalNow(): void {
    this.#gathering?.cancel()
    this.#step({ type: 'gathered', all: true })
  }

  /** Stops writing, and resolves when no I/O is in flight. With `flush`, pending changes are journaled first. */
  async stop(flush: boolean): Promise<void> {
    this.#timer?.cancel()
    this.#gathering?.cancel()
    if (flush && !this.#stopped) {
      this.journalNow()
      await this.#journal?.drained()
    }
    this.#stopped = true
    this.#storage?.stop()
    await this.#journal?.stop()
    await this.#storage?.idle()
  }
}

const isFenced = (error: Error): boolean => error instanceof SepiolaError && (error.code === 'ESHUTDOWN' || error.code === 'ECANCELED')
