// The MDS core, a synchronous state machine: step(event) -> effects. Each request runs on the cache in a single transition. Its changes go
// to the overlay and the journal together, and its reply is held until the state that it depends on is durable.

import { Cap, CapOp, pb, ROOT_INO } from '../../../proto/mod.ts'
import { assert, UNNAMED_FORMAT } from '../../base/mod.ts'
import { Fragments } from './background/fragments.ts'
import { Purge } from './background/purge.ts'
import { Scrub } from './background/scrub.ts'
import { SnapSweep } from './background/snap-sweep.ts'
import { SnapTrim } from './background/snap-trim.ts'
import { Snaps } from './background/snaps.ts'
import { CapMessages } from './clients/cap-messages.ts'
import { Caps } from './clients/caps.ts'
import { FileSizes } from './clients/file-sizes.ts'
import { Liveness } from './clients/liveness.ts'
import { Locks } from './clients/locks.ts'
import { OutgoingMessages, UNSAFE_EVENTS_MAX } from './clients/outgoing.ts'
import { QuotaReports } from './clients/quota-reports.ts'
import { Realms } from './clients/realms.ts'
import { Reclaims } from './clients/reclaims.ts'
import { completedKey, NO_SESSION_ID, type PendingRequest, type Session } from './clients/session.ts'
import { Sessions } from './clients/sessions.ts'
import { inodeStat, inodeView } from './clients/stat.ts'
import { Vouchers } from './clients/vouchers.ts'
import { WaitReports } from './clients/wait-reports.ts'
import { runCommand } from './commands.ts'
import { type CorruptRecord, STRAY_INO, seal, TABLES, type Time, timeOfMs } from './format/records.ts'
import { Cache } from './metadata/cache.ts'
import { MdsError } from './metadata/errors.ts'
import { awaitedBy, type Cap as HeldCap, type Inode } from './metadata/inode.ts'
import type { Overlay } from './metadata/overlay.ts'
import { RecursiveStats } from './metadata/recursive-stats.ts'
import { Txn } from './metadata/txn.ts'
import { perform } from './ops/dispatch.ts'
import { Request } from './ops/request.ts'
import type { CephCaps } from './runtime/ceph-messages.ts'
import type { CoreOptions } from './runtime/core-options.ts'
import type { Connection, Effect, Event, ServingState } from './runtime/effects.ts'
import { Jobs } from './runtime/jobs.ts'
import { Journaling } from './runtime/journaling.ts'
import { DataPools } from './runtime/pools.ts'
import { Tasks } from './runtime/tasks.ts'
import { WriteBack } from './runtime/write-back.ts'
import { ClientReplay } from './startup/client-replay.ts'
import { Startup } from './startup/startup.ts'

export interface StepTime {
  /** The wall-clock time and the monotonic time. */
  readonly wallMs: number
  readonly monoMs: number
}

/** The number of inodes examined for eviction on each event and on each tick. */
const TRIM_SCAN_STEP = 8
const TRIM_SCAN_TICK = 5000

export class MdsCore {
  options: CoreOptions
  readonly journaling = new Journaling(this)
  readonly cache: Cache
  readonly tasks: Tasks
  readonly caps: Caps
  readonly capMessages = new CapMessages(this)
  readonly sessions: Sessions
  readonly liveness = new Liveness(this)
  readonly waits = new WaitReports(this)
  readonly realms = new Realms(this)
  readonly quotas = new QuotaReports(this)
  readonly reclaims = new Reclaims(this)
  readonly locks: Locks
  readonly purge: Purge
  readonly fragments: Fragments
  readonly snaps: Snaps
  readonly snapTrim = new SnapTrim(this)
  readonly #snapSweep = new SnapSweep(this)
  readonly startup: Startup
  readonly replay: ClientReplay
  readonly vouchers = new Vouchers(this)
  readonly scrub: Scrub
  readonly jobs = new Jobs(this)
  readonly outgoing = new OutgoingMessages(this)
  readonly rstats = new RecursiveStats((op) => this.begin(op))
  readonly writeBack = new WriteBack(this)
  readonly pools = new DataPools(this)
  readonly sizes = new FileSizes(this)
  readonly damages = new Map<string, string>()
  txn: Txn | undefined
  state: ServingState = 'starting'
  nextIno = 0
  /** Whether the metadata pool is full. */
  full = false
  /** The cluster's format. */
  format = UNNAMED_FORMAT
  monoMs = 0
  wallMs = 0
  durable = 0
  #seq: number
  #effects: Effect[] = []
  /** The original time of the change that is being replayed. */
  #stamp: Time | undefined

  /** `seq` is the last event in the journal. */
  constructor(options: CoreOptions, seq: number) {
    this.options = options
    this.#seq = seq + UNSAFE_EVENTS_MAX
    this.durable = this.#seq
    const core = this
    const damaged = (corrupt: CorruptRecord): void => this.damaged(corrupt)
    this.cache = new Cache({
      damaged,
      isAwaited: (inode) => this.tasks.isAwaited(inode),
      loaded: (inode) => this.snaps.loaded(inode),
      get durable() {
        return core.durable
      },
    })
    this.tasks = new Tasks({
      get overlay() {
        return core.overlay
      },
      emit: (effect) => this.emit(effect),
      damaged,
      assertNoTxn: () => assert(this.txn === undefined, 'a task was interrupted inside a transaction'),
    })
    this.caps = new Caps(
      {
        get monoMs() {
          return core.monoMs
        },
        get isActive() {
          return core.state === 'active'
        },
        session: (id) => this.sessions.byId(id),
        sendCap: (cap, op) => this.#sendCap(cap, op),
        prepareWriter: (inode) => this.sizes.prepareWriter(inode, 0),
        ticket: () => this.tasks.ticket(),
        wake: (inode) => this.tasks.wake(inode),
        changed: (inode) => this.capsChanged(inode),
      },
      options.incarnation * 2 ** 32 + 1,
    )
    this.sessions = new Sessions(this)
    this.locks = new Locks(this)
    this.purge = new Purge(this)
    this.fragments = new Fragments(this)
    this.snaps = new Snaps(this)
    this.startup = new Startup(this)
    this.replay = new ClientReplay(this)
    this.scrub = new Scrub(this)
  }

  step(event: Event, now: StepTime): Effect[] {
    this.monoMs = now.monoMs
    this.wallMs = now.wallMs
    this.#take(event)
    this.tasks.drain()
    this.caps.askForCephClients()
    this.cache.trim(this.options.cacheMax, event.type === 'tick' ? TRIM_SCAN_TICK : TRIM_SCAN_STEP)
    const isAwaited = this.outgoing.flush(event.type === 'tick')
    this.journaling.consider(isAwaited || this.jobs.isWaiting || this.writeBack.isWaiting)
    const effects = this.#effects
    this.#effects = []
    return effects
  }
  #take(event: Event): void {
    switch (event.type) {
      case 'message':
        this.#message(event.connection, event.message)
        return
      case 'gone':
        this.sessions.disconnected(event.connection, event.isLast ?? false)
        return
      case 'interrupted':
        this.sessions.interrupted(event.connection)
        return
      case 'loaded':
        this.tasks.loaded(event.id, event.read)
        return
      case 'loadFailed':
        this.tasks.loadFailed(event.id, event.text)
        return
      case 'journaled':
        this.durable = Math.max(this.durable, event.seq)
        this.outgoing.journaled()
        this.jobs.startDue()
        this.writeBack.journaled()
        this.jobs.runDurable()
        return
      case 'gathered':
        this.journaling.gathered(event.all ?? false)
        return
      case 'written':
        this.writeBack.written(event.writeback)
        this.purge.pump()
        this.writeBack.resume()
        return
      case 'done':
        this.jobs.ended(event)
        return
      case 'capacity':
        this.pools.capacity = event
        return
      case 'settings':
        this.options = { ...this.options, ...event.settings }
        return
      case 'osdMap':
        this.format = event.format
        this.sessions.blocklistChanged(event)
        return
      case 'barrier':
        this.sessions.raiseBarrier(event.epoch)
        return
      case 'full':
        this.full = event.full
        this.log('warn', event.full ? 'the metadata pool is full; refusing changes that need space' : 'the metadata pool is no longer full')
        return
      case 'state':
        this.state = event.state
        this.startup.entered(event.state)
        return
      case 'tick':
        this.#tick()
        return
    }
  }
  #message(connection: Connection, message: Extract<Event, { type: 'message' }>['message']): void {
    switch (message.type) {
      case 'MdsCommand':
        runCommand(this, connection, message.body)
        return
      default:
        this.sessions.message(connection, message)
    }
  }
  #tick(): void {
    this.liveness.tick()
    this.sessions.tick()
    this.waits.tick()
    if (this.state !== 'active') {
      this.startup.tick()
      this.replay.tick()
      return
    }
    this.rstats.propagate()
    this.quotas.tick()
    this.purge.tick()
    this.fragments.tick()
    this.snapTrim.tick()
    this.#snapSweep.tick()
    this.writeBack.tick()
  }

  // --- effects ---
  emit(effect: Effect): void {
    this.#effects.push(effect)
  }
  log(level: 'info' | 'warn', text: string): void {
    this.emit({ type: 'log', level, text })
  }
  nextSeq(): number {
    return ++this.#seq
  }
  get seq(): number {
    return this.#seq
  }
  /** Begins a transaction. `by` is the session that would replay it after a crash. */
  begin(op: string, by = 0): Txn {
    return new Txn(this, op, by)
  }
  /** Makes a change in the current transaction, or in a new transaction if there is none. */
  change(op: string, make: (txn: Txn) => void, by = 0): void {
    if (this.txn) {
      make(this.txn)
      return
    }
    const txn = this.begin(op, by)
    make(txn)
    txn.commit()
  }
  /** The overlay, including every change made so far. */
  get overlay(): Overlay {
    return this.journaling.overlay
  }
  damaged(corrupt: CorruptRecord): void {
    if (!this.damages.has(corrupt.text)) {
      this.damages.set(corrupt.text, new Date(this.wallMs).toISOString())
      this.log('warn', `damaged metadata: ${corrupt.text}`)
      this.emit({ type: 'damage', what: corrupt.text })
    }
  }

  // --- requests ---
  /** Starts a request. `replayed` marks a request that a previous MDS acknowledged, and is called when its replay has finished. */
  request(session: Session, msg: pb.ClientRequest, replayed?: () => void): void {
    const request = new Request(this, session, msg, perform, replayed)
    session.requests.set(msg.tid, request)
    this.tasks.start(request)
  }
  /** Records in the transaction that this request is completed. */
  complete(txn: Txn, request: PendingRequest, what: { ino?: number; created?: boolean; snapid?: number; result?: number }): void {
    const { session, msg } = request
    const completed = { result: what.result ?? 0, ino: what.ino ?? 0, created: what.created ?? false, snapid: what.snapid ?? 0 }
    session.completed.set(msg.tid, completed)
    if (session.id === NO_SESSION_ID) return
    txn.put(TABLES.sessions, completedKey(session.id, msg.tid), seal(pb.MdsCompleted, completed), true)
    this.sessions.settle(session, txn)
  }
  now(): Time {
    return this.#stamp ?? timeOfMs(this.wallMs)
  }
  /** Runs a function with `now()` fixed at `stamp`. */
  at(stamp: Time, run: () => void): void {
    this.#stamp = stamp
    try {
      run()
    } finally {
      this.#stamp = undefined
    }
  }
  /** Rejects the MDS's internal directories, which clients must not access. @throws MdsError ESTALE. */
  checkNotInternal(inode: Inode): void {
    if (inode === this.cache.system || inode === this.stray) throw new MdsError('ESTALE', 'the inode is internal to the MDS')
  }
  allocateIno(txn: Txn): number {
    const ino = this.nextIno++
    this.putNextIno(txn)
    return ino
  }
  putNextIno(txn: Txn): void {
    txn.put(TABLES.inotable, 'next', () => seal(pb.MdsCounter, { value: this.nextIno }))
  }
  get root(): Inode {
    return this.#pinned(ROOT_INO)
  }
  /** The stray directory, which holds unlinked files that are still open. */
  get stray(): Inode {
    return this.#pinned(STRAY_INO)
  }
  #pinned(ino: number): Inode {
    const inode = this.cache.peek(ino)
    assert(inode, 'the root and the stray directory are always cached')
    return inode
  }

  // --- inodes for clients ---
  /** Returns the inode's attributes for a client, and issues caps with them. */
  stat(inode: Inode, session: Session, wanted = 0, own = 0): pb.InodeStat.$Properties {
    if (session.caps.size >= this.options.capsPerClientMax && wanted === 0 && !inode.caps.has(session.id))
      return inodeStat(this, inode, undefined)
    const cap = this.caps.issue(inode, session, wanted, own)
    return inodeStat(this, inode, cap)
  }
  /** Returns the inode's current attributes without issuing caps. */
  bareStat(inode: Inode): pb.InodeStat.$Properties {
    return inodeStat(this, inode, undefined)
  }
  #sendCap(cap: HeldCap, op: 'grant' | 'revoke'): void {
    const session = this.sessions.byId(cap.client)
    if (!session) return
    if (cap.isCeph) {
      this.#sendCephCap(session, cap, op)
      return
    }
    const { inode } = cap
    const stat = inodeStat(this, inode, cap)
    const body = {
      op: CapOp[op],
      ino: inode.ino,
      capId: cap.id,
      seq: cap.seq,
      caps: cap.pending,
      wanted: cap.wanted,
      size: inode.data.size,
      maxSize: inode.data.maxSize,
      mtime: inode.data.mtime,
      atime: inode.data.atime,
      ctime: inode.data.ctime,
      truncateSeq: inode.data.truncateSeq,
      timeWarpSeq: inode.data.timeWarpSeq,
      inode: stat,
      snapContext: stat.snapContext,
    }
    this.outgoing.send(session, { type: 'ClientCaps', body }, op === 'grant' ? Math.max(inode.seq, inode.dentry?.seq ?? 0) : 0)
  }
  #sendCephCap(session: Session, cap: HeldCap, op: 'grant' | 'revoke'): void {
    const { inode } = cap
    if (op === 'grant' && cap.pending & Cap.fileWr) this.realms.refresh(session, cap)
    const body: CephCaps = { op: CapOp[op], view: inodeView(inode, cap, this.pools.defaultLayout) }
    // A file's write limit must be durable even if the client's own flush raised it.
    const gate = inode.isDir ? awaitedBy(inode, session.id) : Math.max(inode.seq, inode.dentry?.seq ?? 0)
    this.outgoing.send(session, { type: 'ClientCaps', body }, op === 'grant' ? gate : 0)
  }

  /** Called when a client holds or wants fewer caps on the inode. */
  capsChanged(inode: Inode): void {
    this.sizes.considerClosed(inode)
    this.purge.consider(inode)
  }
}
