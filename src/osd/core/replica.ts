// Peering on a non-primary OSD (Ceph's Stray and ReplicaActive). The OSD notifies the primary, replies to its queries and merges the log
// that it receives at activation.
import { PgQueryType } from '../../../proto/mod.ts'
import { compareEversion } from '../../base/mod.ts'
import type { Effects } from './effects.ts'
import type { PgEvent } from './events.ts'
import type { Repairs } from './log.ts'
import type { PgState } from './pg-state.ts'
import { infoToPb, intervalsToPb, mergeHistory } from './types.ts'

type EventOf<T extends PgEvent['type']> = PgEvent & { type: T }

export class PgReplica {
  readonly #core: PgState
  readonly #effects: Effects
  #notifiedEpoch = 0

  constructor(core: PgState, effects: Effects) {
    this.#core = core
    this.#effects = effects
  }

  notifyPrimary(): void {
    const { map, now, whoami } = this.#core
    const primary = now.actingPrimary
    if (primary < 0 || primary === whoami) return
    this.#notifiedEpoch = map.epoch
    this.#notify(primary)
  }
  #notify(primary: number): void {
    const { map, info, past, leaseGiven, clock } = this.#core
    this.#effects.send(primary, 'PgNotify', {
      queryEpoch: map.epoch,
      info: infoToPb(info),
      past: intervalsToPb(past),
      readableMs: Math.ceil(Math.max(0, leaseGiven - clock())),
    })
  }
  /** A stray notifies the primary again after each new map, because it could not receive PgRemove while the map showed it as down. */
  retry(): void {
    const { phase, isActing, now, whoami, map } = this.#core
    const isStray = phase === 'stray' && !isActing && !now.up.includes(whoami)
    if (isStray && this.#notifiedEpoch < map.epoch) this.notifyPrimary()
  }

  onQuery(event: EventOf<'query'>): void {
    const { info, log, missing, now } = this.#core
    if (this.#core.isOld(event.epoch) || event.from !== now.actingPrimary) return
    mergeHistory(info.history, event.history)
    if (event.what === PgQueryType.info) {
      this.#notify(event.from)
      return
    }
    const full = event.what === PgQueryType.fullLog || compareEversion(event.since, log.tail) <= 0
    const entries = full ? log.entries().slice() : log.after(event.since)
    const tail = full ? log.tail : log.newestTo(event.since)
    this.#effects.send(event.from, 'PgLogMsg', {
      queryEpoch: event.epoch,
      info: infoToPb(info),
      tail,
      head: log.head,
      entries,
      dups: full ? log.dups : [],
      missing: [...missing.values()],
      activate: false,
    })
  }

  activate(event: EventOf<'log'>): void {
    const core = this.#core
    if (event.from !== core.now.actingPrimary || core.isPrimary || core.phase === 'reset') return
    const { info, log, missing } = core
    let repairs: Repairs = { remove: [], restore: [] }
    if (event.info.lastBackfill === 'min') {
      repairs.remove.push(...log.keptAfter(info.rolledTo ?? log.head))
      log.claim(event.log)
      missing.clear()
      info.lastBackfill = 'min'
      info.backfilledObjects = 0
      info.lastUpdate = event.log.head
      info.logTail = event.log.tail
    } else if (compareEversion(event.log.tail, log.head) > 0) {
      // The primary's view of this replica is out of date, so it must query again.
      this.notifyPrimary()
      return
    } else repairs = log.merge(event.log, info, missing)
    info.objects = event.info.objects
    info.bytes = event.info.bytes
    info.statsInvalid = event.info.statsInvalid
    info.purgedSnaps = event.info.purgedSnaps
    info.doubt = event.info.doubt
    info.blankSince = 0
    info.lastUserVersion = Math.max(info.lastUserVersion, event.info.lastUserVersion)
    info.lastEpochStarted = event.info.lastEpochStarted
    info.lastIntervalStarted = event.info.lastIntervalStarted
    mergeHistory(info.history, event.info.history)
    core.past = [...event.past]
    core.phase = 'replica'
    core.leaseGiven = Math.max(core.leaseGiven, core.clock() + event.leaseMs)
    this.#effects.persist(repairs.remove, repairs.restore)
    const activated: PgEvent = { type: 'replicaActivated', epoch: core.intervalSince, leaseStamp: event.leaseStamp }
    this.#effects.push({ kind: 'afterCommit', event: activated })
    this.#effects.publish()
  }
  /** Tells the primary that the activation is durable. */
  onActivated(event: EventOf<'replicaActivated'>): void {
    const { intervalSince, phase, now, info } = this.#core
    if (event.epoch !== intervalSince || phase !== 'replica') return
    this.#effects.send(now.actingPrimary, 'PgInfoMsg', { info: infoToPb(info), activated: true, leaseStamp: event.leaseStamp })
  }

  onInfo(event: EventOf<'info'>): void {
    const core = this.#core
    const { info } = core
    const { history } = info
    if (event.from !== core.now.actingPrimary || core.phase !== 'replica') return
    const checked = event.info.doubt < info.doubt
    if (!mergeHistory(history, event.info.history) && !checked) return
    info.doubt = event.info.doubt
    core.past = core.past.filter((i) => i.last >= history.lastEpochClean)
    this.#effects.persist()
  }
}
