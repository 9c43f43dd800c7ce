// Keeps an omap that is too large for one write aside on every member: it comes in slices, ahead of the write that makes the copy, into an
// object that nobody sees. The write then puts it in place, which takes no longer for many keys than for few. A new interval drops what is
// kept aside.
import { errno } from '../../base/mod.ts'
import { type Change, pairsToPb } from '../../store/mod.ts'
import type { ClientOp } from '../common/client-op.ts'
import type { PgOsd, RunningPg } from '../common/running-pg.ts'
import { type ObjectKey, osdOf } from '../core/mod.ts'
import type { SpacePolicy } from '../disk/disk-space.ts'
import { PG_META, tempKey, tempOf } from '../disk/pg-store.ts'
import type { Pairs, SpooledOmap } from '../ops/copy-source.ts'
import { StepFailed } from '../ops/result.ts'

/** No snapshot reaches it. */
const SPOOL_SNAP = 2 ** 51
const RECORD_BYTES = 64

/** What it needs of the PG that the copy is made in. */
export interface SpoolHost extends Pick<RunningPg, 'core'> {
  readonly host: Pick<PgOsd, 'env' | 'disk'>
  /** Of a PG of an erasure-coded pool: its objects have no omap. */
  readonly shards: object | undefined
  /** Why a write of so many bytes may not be ordered now. */
  refusal(need: SpacePolicy, bytes: number): 'ENOSPC' | 'EDQUOT' | undefined
  readonly recovery: {
    /** Has members keep a piece that no recovery is about. Resolves once all have it durable; never, if the interval ends first. */
    keepAside(members: readonly number[], oid: ObjectKey, piece: { first?: boolean; removed?: boolean; omap?: object[] }): Promise<void>
  }
}

export class Spool implements SpooledOmap {
  readonly #pg: SpoolHost
  readonly #op: ClientOp
  readonly #oid: ObjectKey
  readonly #members: readonly number[]
  #begun = false

  /** The operation's object must be held. */
  constructor(pg: SpoolHost, op: ClientOp) {
    this.#pg = pg
    this.#op = op
    this.#oid = { ...op.oid, snap: SPOOL_SNAP }
    this.#members = this.#applying()
  }
  /** Who will carry the write out, beside this OSD. */
  #applying(): number[] {
    const { core } = this.#pg
    return core.actingBackfill.filter((osd) => osd !== core.whoami && core.appliesTo(osd, this.#op.oid))
  }

  /** Small omaps may go this way, too. */
  get early(): boolean {
    return !this.#pg.shards && this.#pg.host.env.rare('osd.copy kept aside')
  }
  /** Resolves once every member has it durable; never, if the interval ends first. @throws StepFailed ENOSPC, EDQUOT, EOPNOTSUPP. */
  async add(pairs: Pairs): Promise<void> {
    if (this.#pg.shards) throw new StepFailed(-errno.EOPNOTSUPP)
    const bytes = pairs.reduce((sum, [key, value]) => sum + key.length + value.length + RECORD_BYTES, 0)
    const refusal = this.#pg.refusal(this.#op.need, bytes)
    if (refusal) throw new StepFailed(-errno[refusal])
    for (const member of this.#members) this.#pg.host.disk.sending(osdOf(member), bytes)
    const first = !this.#begun
    this.#begun = true
    await this.#pg.recovery.keepAside(this.#members, this.#oid, { first, omap: pairsToPb(pairs) })
  }
  /** It will not be used. */
  async drop(): Promise<void> {
    if (this.#begun) await this.#pg.recovery.keepAside(this.#members, tempOf(this.#oid), { removed: true })
  }

  /** Where reads find it before it is in place. */
  get kept(): ObjectKey {
    return tempOf(this.#oid)
  }
  /** Whoever carries the write out has it. */
  get isEverywhere(): boolean {
    return this.#applying().join() === this.#members.join()
  }
  /** Puts it in place of the object. */
  placing(target: ObjectKey): Change[] {
    return [
      { op: 'clone', oid: this.kept, to: target },
      { op: 'remove', oid: this.kept },
      { op: 'omapRm', oid: PG_META, keys: [tempKey(this.#oid)] },
    ]
  }
}
