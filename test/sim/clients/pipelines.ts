// Clients of Ceph's protocol that append numbered records to their own objects without waiting for replies, as librbd and journals do.
// However often the appends are resent, they must be acknowledged in order, and applied in order exactly once. Some go to a pool whose
// quota is exceeded repeatedly, where they must block, or with Sepiola's librados fail without any effect.

import type { FaultContext } from '../../../cluster/simulation/faults/context.ts'
import { fromUtf8, utf8 } from '../../../src/base/mod.ts'
import { isCode } from '../../../src/librados/mod.ts'
import { cephClientsOf } from './ceph-clients.ts'
import type { AnyIo, AnyRados } from './common-api.ts'
import { Companion } from './companion.ts'
import type { Incarnation } from './incarnations.ts'

const CLIENTS = 2
const OBJECTS = 2
const BURST_MAX = 6
const UNANSWERED_MAX = 24
const PAUSE_MS_MAX = 500
const RATIONED = 'rationed'
const QUOTA_MS_MAX = 5000
const quota = (val: number): object => ({ prefix: 'osd pool set-quota', pool: RATIONED, field: 'max_bytes', val: String(val) })

interface Journal {
  readonly oid: string
  readonly rationed: boolean
  sent: number
  answered: number
  version: number
  /** The appends that failed with EIO on a faulty disk. Each may or may not have been applied. */
  readonly failed: Set<number>
}

export class Pipelines extends Companion {
  readonly #journals: Journal[] = []
  readonly done = { pipelined: 0, quotas: 0 }
  #rations = false

  start(context: FaultContext): void {
    this.#rations = this.random.chance(0.4)
    if (this.#rations) context.beside(() => this.#ration())
    for (let i = 0; i < CLIENTS; i++) {
      this.lives.begin(`client.ceph-pipeline${i}`, async (life, rados, io) => {
        const rationed = this.#rations && i === 0
        if (rationed) await rados.createPool(RATIONED, { pgNum: 2, size: 2 })
        const pool = rationed ? await rados.openPool(RATIONED) : io
        await Promise.all(Array.from({ length: OBJECTS }, () => this.#fill(life, pool, rationed)))
      })
    }
  }
  async #ration(): Promise<void> {
    const { cluster } = this
    cluster.undo.push(quota(0))
    while (!this.lives.stopped) {
      cluster.command(quota(this.done.quotas++ % 2))
      await cluster.world.sleep(this.random.float() * QUOTA_MS_MAX)
    }
    void this.#liftAgain()
  }
  /** A quota command that was queued at a monitor without quorum may take effect after healing has lifted the quota. */
  async #liftAgain(): Promise<void> {
    while (this.running.size > 0) {
      await this.cluster.world.sleep(QUOTA_MS_MAX)
      if (this.running.size > 0) this.cluster.command(quota(0))
    }
  }

  async #fill(life: Incarnation, io: AnyIo, rationed: boolean): Promise<void> {
    const journal: Journal = { oid: `journal-${this.#journals.length}`, rationed, sent: 0, answered: 0, version: 0, failed: new Set() }
    this.#journals.push(journal)
    const calls: Promise<void>[] = []
    const begin = (call: Promise<void>): void => void calls.push(call.catch((error) => this.#onError(journal, error)))
    while (!this.lives.ends(life)) {
      for (let n = 1 + this.random.below(BURST_MAX); n > 0 && journal.sent - journal.answered < UNANSWERED_MAX; n--) {
        if (this.random.chance(0.2)) begin(this.#tooEarly(io, journal))
        begin(this.random.chance(0.1) ? this.#look(io, journal) : this.#append(io, journal))
        if (this.random.chance(0.3)) await this.cluster.world.sleep(this.random.float() * 10)
      }
      await this.cluster.world.sleep(this.random.float() * PAUSE_MS_MAX)
    }
    await Promise.all(calls)
  }
  #onError({ oid }: Journal, error: unknown): void {
    if (cephClientsOf(this.cluster)?.kind === 'librados' && isCode(error, 'EDQUOT', 'ENOSPC')) return
    if (!(this.cluster.mayFailReads && isCode(error, 'EIO'))) this.cluster.violation(`${oid}: ${(error as Error).stack ?? error}`)
  }
  async #append(io: AnyIo, journal: Journal): Promise<void> {
    const number = journal.sent++
    try {
      const { version } = await io.operate(journal.oid, (op) => op.append(utf8(`${number};`)).setXattr('last', String(number)))
      while (journal.failed.has(journal.answered)) journal.answered++
      if (number !== journal.answered++) throw new Error(`append ${number} was acknowledged before append ${journal.answered - 1}`)
      if (version <= journal.version)
        throw new Error(`append ${number} has version ${version}, but the previous append has ${journal.version}`)
      journal.version = version
      this.done.pipelined++
    } catch (error) {
      journal.failed.add(number)
      throw error
    }
  }
  /**
   * Sends a write whose guard holds only after the next append. If it is resent after that append, it must fail as it did the first time.
   */
  async #tooEarly(io: AnyIo, { oid, sent }: Journal): Promise<void> {
    try {
      await io.operate(oid, (op) => op.cmpXattr('last', 'eq', String(sent)).setXattr('early', 'yes'))
      // An operation that failed with EIO is not in any log.
      if (!this.cluster.mayFailReads) throw new Error(`a write that was sent before append ${sent} was executed after it`)
    } catch (error) {
      if (!isCode(error, 'ECANCELED', 'ENOENT')) throw error
    }
  }
  async #look(io: AnyIo, { oid, answered, failed }: Journal): Promise<void> {
    const text = await io.read(oid).then(fromUtf8, (error) => (isCode(error, 'ENOENT') ? '' : Promise.reject(error)))
    let next = 0
    for (const number of text.split(';').slice(0, -1).map(Number)) {
      while (next < number && failed.has(next)) next++
      // The reply to a failed append may have been lost.
      const hole = number > next && next >= answered && this.cluster.mayFailReads
      if (number !== next && !hole) return this.cluster.violation(`${oid} has append ${number} where ${next} was expected: ${text}`)
      next = number + 1
    }
    if (next < answered) this.cluster.violation(`${oid} has ${next} appends, but ${answered} were acknowledged`)
  }

  override async check(io: AnyIo, rados: AnyRados): Promise<void> {
    if (this.#rations) await this.cluster.insist(quota(0), { mayBeGone: true })
    for (const journal of this.#journals) await this.#look(journal.rationed ? await rados.openPool(RATIONED) : io, journal)
  }
}
