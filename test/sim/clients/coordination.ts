// Clients that coordinate through locks, watches and a shared counter. Contenders for an exclusive lock blocklist a holder that seems dead
// and break its lock. These invariants must hold under any fault:
// - No write of a fenced holder takes effect after the next holder's first operation.
// - A watcher whose watch is confirmed later has received every notify that did not report it as timed out.
// - Every addition to the counter is applied exactly once.

import { deafen, type FaultContext } from '../../../cluster/simulation/faults/context.ts'
import type { SimCluster } from '../../../cluster/simulation/sim-cluster.ts'
import { fromUtf8, utf8 } from '../../../src/base/mod.ts'
import type { SimRandom } from '../../../src/env/sim/mod.ts'
import { type IoCtx, RadosError } from '../../../src/librados/mod.ts'
import { type AnyIo, type AnyRados, type AnyWatch, addition, globalIdOfClient, type Holder } from './common-api.ts'
import { Companion } from './companion.ts'
import type { Incarnation } from './incarnations.ts'

const LOCKED = 'locked'
const GUARDED = ['guarded-0', 'guarded-1', 'guarded-2']
const COUNTER = 'counter'
const WATCHED = 'watched'
const CONTENDERS = 3
const WATCHERS = 2
const WATCH_TIMEOUT_MS = 3000
const NOTIFY_TIMEOUT_MS = 4000

/** A watch, from its registration until it is lost. */
interface ActiveWatch {
  readonly life: Incarnation
  readonly watch: AnyWatch
  readonly globalId: number
  readonly sinceMs: number
  readonly heard: Set<string>
}
interface NotifyRecord {
  readonly text: string
  readonly callMs: number
  readonly doneMs: number
  /** "GLOBAL ID/COOKIE" of each watcher that timed out. */
  readonly late: ReadonlySet<string>
}

const isFenced = (error: unknown): boolean => error instanceof RadosError && error.code === 'ESHUTDOWN'

export class Coordination extends Companion {
  /** The process that acquired the lock last. */
  #holder: string | undefined
  #tokens = 0
  /** The acknowledged writes of each guarded object, in order of acknowledgement. */
  readonly #acknowledged = new Map<string, string[]>(GUARDED.map((oid) => [oid, []]))
  #added = 0
  #addsUnknown = 0
  readonly #watching = new Set<ActiveWatch>()
  readonly #notified: NotifyRecord[] = []
  readonly done = { holds: 0, fences: 0, adds: 0, notifies: 0, heard: 0, watchesLost: 0 }

  constructor(cluster: SimCluster, random: SimRandom) {
    super(cluster, random, (life) => {
      for (const watching of this.#watching) if (watching.life === life) this.#watching.delete(watching)
    })
  }

  start(context: FaultContext): void {
    this.#deafen(context).catch((error) => this.cluster.violation(`a fault failed: ${(error as Error).stack ?? error}`))
    for (let i = 0; i < CONTENDERS; i++) this.lives.begin(`client.contender${i}`, (life, rados, io) => this.#contend(life, rados, io))
    for (let i = 0; i < WATCHERS; i++) this.lives.begin(`client.watcher${i}`, (life, rados, io) => this.#watch(life, rados, io))
    this.lives.begin('client.notifier', (life, _rados, io) => this.#notify(life, io))
  }

  /**
   * Isolates the lock holder from the monitors, so that it keeps writing after it is fenced, or a watcher from the OSDs, so that its watch
   * expires unnoticed.
   */
  async #deafen(context: FaultContext): Promise<void> {
    while (!this.lives.stopped) {
      await this.#pause(1500)
      if (this.lives.stopped) return
      const ms = 1000 + this.random.float() * 4000
      if (this.random.chance(0.2)) await deafen(context, `client.watcher${this.random.below(WATCHERS)}`, 'osd', ms)
      else if (this.#holder) await deafen(context, this.#holder, 'mon', ms)
    }
  }
  #pause(msMax: number): Promise<void> {
    return this.cluster.world.sleep(this.random.float() * msMax)
  }

  // --- the lock ---
  async #contend(life: Incarnation, rados: AnyRados, io: AnyIo): Promise<void> {
    let seen: { readonly text: string; readonly sinceMs: number } | undefined
    const patienceMs = this.random.pick([200, 600, 1500])
    while (!this.lives.ends(life)) {
      const token = `h${this.#tokens++}`
      try {
        await this.#add(io)
        await io.lockExclusive(LOCKED, 'l', { cookie: token })
        seen = undefined
        this.#holder = life.process
        await this.#hold(life, io, token)
        await io.unlock(LOCKED, 'l', token)
        this.done.holds++
        await this.#pause(400)
      } catch (error) {
        if (life.over || isFenced(error)) return
        if (!(error instanceof RadosError)) throw error
        if (error.code !== 'EBUSY') throw error
        const [holder] = (await io.lockInfo(LOCKED, 'l').catch((e) => (isFenced(e) ? undefined : Promise.reject(e))))?.lockers ?? []
        const text = holder ? `${holder.addr} ${holder.cookie}` : ''
        if (text !== seen?.text) seen = { text, sinceMs: this.cluster.world.nowMs }
        else if (holder && this.cluster.world.nowMs - seen.sinceMs > patienceMs) {
          if (!(await this.#takeAway(rados, io, holder))) return
          seen = undefined
        }
        await this.#pause(500)
      }
    }
  }
  async #hold(life: Incarnation, io: AnyIo, token: string): Promise<void> {
    const rounds = this.random.pick([1, 3, 10, 30])
    for (let i = 0; i < rounds && !life.over; i++) {
      await Promise.all(
        GUARDED.map(async (oid) => {
          await io.append(oid, utf8(`${token}.${i};`))
          this.#acknowledged.get(oid)?.push(`${token}.${i}`)
        }),
      )
      await this.#pause(this.random.pick([20, 100, 300]))
    }
  }
  /** Blocklists the holder and then breaks its lock. Returns false if this client is itself fenced. */
  async #takeAway(rados: AnyRados, io: AnyIo, holder: Holder): Promise<boolean> {
    try {
      await rados.blocklistAdd(holder.addr, 3600)
      this.done.fences++
      await io.breakLock(LOCKED, 'l', holder)
    } catch (error) {
      if (isFenced(error)) return false
      // Another contender was faster, or no monitor replied. The caller checks the lock again.
      if (!(error instanceof RadosError && (error.code === 'ENOENT' || error.retriable))) throw error
    }
    return true
  }

  // --- the counter ---
  async #add(io: AnyIo): Promise<void> {
    this.#addsUnknown++
    await io.exec(COUNTER, 'numops', 'add', addition(io, 'n', '1'))
    this.#addsUnknown--
    this.#added++
    this.done.adds++
  }

  // --- watch and notify ---
  async #watch(life: Incarnation, rados: AnyRados, io: AnyIo): Promise<void> {
    await io.operate(WATCHED, (op) => op.create())
    while (!this.lives.ends(life)) {
      const heard = new Set<string>()
      let lost: (() => void) | undefined
      const gone = new Promise<void>((resolve) => {
        lost = resolve
      })
      const handlers = {
        onNotify: async (payload: Uint8Array) => {
          heard.add(fromUtf8(payload))
          this.done.heard++
          if (this.random.chance(0.1)) await this.#pause(1000)
          return payload
        },
        onError: () => lost?.(),
      }
      const watch = await io.watch(WATCHED, handlers, { timeoutMs: WATCH_TIMEOUT_MS })
      const watching: ActiveWatch = { life, watch, globalId: globalIdOfClient(rados), sinceMs: this.cluster.world.nowMs, heard }
      this.#watching.add(watching)
      const until = this.random.chance(0.3) ? this.#pause(8000) : new Promise<void>(() => {})
      await Promise.race([gone, until, this.#stop(life)])
      this.#checkHeard(watching)
      this.#watching.delete(watching)
      if (life.over) return
      await watch.close()
    }
  }
  async #stop(life: Incarnation): Promise<void> {
    while (!this.lives.ends(life)) await this.cluster.world.sleep(250)
  }
  /** Checks that the watcher received every notify of the period for which its watch is confirmed. */
  #checkHeard({ watch, globalId, sinceMs, heard, life }: ActiveWatch): void {
    let confirmedMs: number
    try {
      // Clocks of clients neither drift nor jump.
      confirmedMs = this.cluster.world.nowMs - watch.check()
    } catch {
      this.done.watchesLost++
      return
    }
    for (const { text, callMs, doneMs, late } of this.#notified) {
      if (callMs <= sinceMs || doneMs >= confirmedMs || late.has(`${globalId}/${watch.cookie}`) || heard.has(text)) continue
      this.cluster.violation(
        `${life.process} watched since ${sinceMs.toFixed(1)}, was confirmed at ${confirmedMs.toFixed(1)}, and missed '${text}' ` +
          `(${callMs.toFixed(1)} to ${doneMs.toFixed(1)}); timed out: ${[...late].join() || 'none'}`,
      )
    }
  }
  async #notify(life: Incarnation, io: AnyIo): Promise<void> {
    await io.operate(WATCHED, (op) => op.create())
    while (!this.lives.ends(life)) {
      const text = `n${this.#tokens++}`
      const callMs = this.cluster.world.nowMs
      const { timeouts } = await io.notify(WATCHED, utf8(text), { timeoutMs: NOTIFY_TIMEOUT_MS })
      const late = new Set(timeouts.map((one) => `${globalIdOfClient(one)}/${one.cookie}`))
      this.#notified.push({ text, callMs, doneMs: this.cluster.world.nowMs, late })
      this.done.notifies++
      for (const watching of this.#watching) this.#checkHeard(watching)
      await this.#pause(800)
    }
  }

  // --- final checks ---
  override async check(io: IoCtx): Promise<void> {
    for (const oid of GUARDED) {
      const text = await io.read(oid).then(fromUtf8, (error) => (error.code === 'ENOENT' ? '' : Promise.reject(error)))
      this.#checkGuarded(oid, text.split(';').slice(0, -1))
    }
    const counted = await io.omapGetByKeys(COUNTER, ['n']).catch((error) => (error.code === 'ENOENT' ? undefined : Promise.reject(error)))
    const count = Number(fromUtf8(counted?.get('n') ?? utf8('0')))
    if (count < this.#added || count > this.#added + this.#addsUnknown) {
      this.cluster.violation(
        `the counter is ${count}, but ${this.#added} additions were acknowledged and ${this.#addsUnknown} have an unknown outcome`,
      )
    }
  }
  #checkGuarded(oid: string, writes: readonly string[]): void {
    const holders: string[] = []
    const next = new Map<string, number>()
    for (const write of writes) {
      const [holder, number] = write.split('.') as [string, string]
      if (holders.at(-1) !== holder) {
        if (holders.includes(holder))
          this.cluster.violation(`${oid}: write ${write} of an earlier holder follows a write of the next holder: ${writes.join(' ')}`)
        holders.push(holder)
      }
      if (Number(number) !== (next.get(holder) ?? 0))
        this.cluster.violation(`${oid}: write ${write} is out of order or duplicated: ${writes.join(' ')}`)
      next.set(holder, Number(number) + 1)
    }
    const there = new Set(writes)
    for (const write of this.#acknowledged.get(oid) ?? []) {
      if (!there.has(write)) this.cluster.violation(`${oid}: the acknowledged write ${write} is lost: ${writes.join(' ')}`)
    }
  }
}
