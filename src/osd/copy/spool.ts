// The spool for an omap that is too large for one write. The omap is sent to every member in slices and stored in a hidden temporary
// object. The copying write then moves it into place, in a time that does not depend on the number of keys. A new interval discards the
// spool.
import { errno } from '../../base/mod.ts'
import { type Change, pairsToPb } from '../../store/mod.ts'
import type { ClientOp } from '../common/client-op.ts'
import type { PgInterval } from '../common/interval.ts'
import type { PgOsd, RunningPg } from '../common/running-pg.ts'
import { type ObjectKey, osdOf } from '../core/mod.ts'
import type { SpacePolicy } from '../disk/disk-space.ts'
import { PG_META, tempKey, tempOf } from '../disk/pg-store.ts'
import type { Pairs, SpooledOmap } from '../ops/copy-source.ts'
import { StepFailed } from '../ops/result.ts'

/** A snapshot id that no real snapshot reaches. */
const SPOOL_SNAP = 2 ** 51
const RECORD_BYTES = 64

/** The parts of the target PG that a spool needs. */
export interface SpoolHost extends Pick<RunningPg, 'core'> {
  readonly host: Pick<PgOsd, 'env' | 'disk'>
  /** Set in an erasure-coded pool, where objects have no omap. */
  readonly shards: object | undefined
  /** Returns the error if a write of this size cannot be submitted now. */
  refusal(need: SpacePolicy, bytes: number): 'ENOSPC' | 'EDQUOT' | undefined
  readonly recovery: {
    /**
     * Stores a piece on the members outside recovery. Resolves when it is durable on all of them. Never resolves if the interval ends
     * first.
     */
    keepAside(
      members: readonly number[],
      oid: ObjectKey,
      piece: { first?: boolean; removed?: boolean; omap?: object[] },
      interval: PgInterval,
    ): Promise<void>
  }
}

export class Spool implements SpooledOmap {
  readonly #pg: SpoolHost
  readonly #op: ClientOp
  readonly #interval: PgInterval
  readonly #oid: ObjectKey
  readonly #members: readonly number[]
  #begun = false

  /** The caller must hold the lock of the operation's object. */
  constructor(pg: SpoolHost, op: ClientOp, interval: PgInterval) {
    this.#pg = pg
    this.#op = op
    this.#interval = interval
    this.#oid = { ...op.oid, snap: SPOOL_SNAP }
    this.#members = this.#applying()
  }
  /** Returns the other members that will apply the write. */
  #applying(): number[] {
    const { core } = this.#pg
    return core.actingBackfill.filter((osd) => osd !== core.whoami && core.appliesTo(osd, this.#op.oid))
  }

  /** Whether to spool even a small omap. This happens only as a rare event in simulation. */
  get early(): boolean {
    return !this.#pg.shards && this.#pg.host.env.rare('osd.copy kept aside')
  }
  /**
   * Resolves when the pairs are durable on every member. Never resolves if the interval ends first. @throws StepFailed ENOSPC, EDQUOT,
   * EOPNOTSUPP.
   */
  async add(pairs: Pairs): Promise<void> {
    if (this.#pg.shards) throw new StepFailed(-errno.EOPNOTSUPP)
    const bytes = pairs.reduce((sum, [key, value]) => sum + key.length + value.length + RECORD_BYTES, 0)
    const refusal = this.#pg.refusal(this.#op.need, bytes)
    if (refusal) throw new StepFailed(-errno[refusal])
    for (const member of this.#members) this.#pg.host.disk.sending(osdOf(member), bytes)
    const first = !this.#begun
    this.#begun = true
    await this.#pg.recovery.keepAside(this.#members, this.#oid, { first, omap: pairsToPb(pairs) }, this.#interval)
  }
  /** Discards the spool. */
  async drop(): Promise<void> {
    if (this.#begun) await this.#pg.recovery.keepAside(this.#members, tempOf(this.#oid), { removed: true }, this.#interval)
  }

  /** The temporary object, which serves reads until the omap is moved into place. */
  get kept(): ObjectKey {
    return tempOf(this.#oid)
  }
  /** Whether every member that will apply the write has the spool. */
  get isEverywhere(): boolean {
    return this.#applying().join() === this.#members.join()
  }
  /** Returns the changes that replace the target with the spool. */
  placing(target: ObjectKey): Change[] {
    return [
      { op: 'clone', oid: this.kept, to: target },
      { op: 'remove', oid: this.kept },
      { op: 'omapRm', oid: PG_META, keys: [tempKey(this.#oid)] },
    ]
  }
}
