// Migrates the self-managed snapshots of a plain pool. Their IDs are in the application's own data, so they must stay the same. The target
// pool allocates the source's IDs, which is possible for as long as nothing else has allocated an ID there.

import { allocateSnapshots, contextAfter, needsSnapshotIds, seqBefore } from '../../../backup/shared.ts'
import type { SnapSet } from '../../../librados/mod.ts'
import { unlessAbsent } from '../../../librados/pool/holes.ts'
import type { Pool } from '../../../maps/mod.ts'
import type { Job } from '../job.ts'
import type { Table } from '../ledger.ts'
import { type CopyRules, compareObject, type Place } from '../objects/content.ts'
import { dropObject, mirrorObject, type ObjectEntry, type Outcome } from '../objects/mirror.ts'
import type { TargetPool } from './targets.ts'

const NONE: SnapSet = { seq: 0, clones: [], headExists: false }
const IDS_TAKEN = 'the target pool has given their IDs to other snapshots, so do not read these IDs there; migrate into a new pool'

const labelOf = (name: string): string => `self-managed snapshots of ${name}`
const atSnapshot = ({ io, oid }: Place, snap: number): Place => ({ io: io.withSnap(snap), oid })
async function snapSetOf({ io, oid }: Place): Promise<SnapSet> {
  const set = (await unlessAbsent(io.listSnaps(oid))) ?? NONE
  // Ceph lists a clone until it is trimmed, without its removed snapshots.
  return { ...set, clones: set.clones.filter(({ snaps }) => snaps.length > 0) }
}

export class SelfManagedSnapshots {
  readonly #job: Job
  readonly #pool: Pool
  readonly #target: TargetPool | undefined
  #reserved = Promise.resolve({ id: -1, isFinal: false })

  constructor(job: Job, pool: Pool, target: TargetPool | undefined) {
    this.#job = job
    this.#pool = pool
    this.#target = target
  }

  /** @returns the highest ID up to which the target pool's snapshots are those of the source. */
  async #reserve(): Promise<number> {
    const { from, to, ledger, writes, signal } = this.#job
    if (this.#target?.isDedicated === false) return 0
    await Promise.all([from, to].map(({ rados }) => rados.waitForLatestOsdMap()))
    const wanted = (from.rados.osdMap.pools.get(this.#pool.id) ?? this.#pool).snapSeq
    if (!this.#target) return wanted
    const { io } = this.#target
    const [table, key] = [ledger.table<number>('snapshot-ids'), String(io.poolId)]
    const [present, reserved] = [to.rados.osdMap.pools.get(io.poolId)?.snapSeq ?? 0, (await table.get(key)) ?? 0]
    if (present > reserved) return reserved
    if (!writes || present >= wanted) return wanted
    await table.set(key, wanted)
    const highest = await allocateSnapshots(io, present, wanted, signal)
    await table.set(key, highest)
    return highest
  }

  /** The source may have allocated further IDs since the last reservation. */
  async #reserveUpTo(wanted: number): Promise<number> {
    this.#reserved = this.#reserved.then(async (last) => {
      if (last.isFinal || last.id >= wanted) return last
      const id = await this.#reserve()
      return { id, isFinal: id < wanted }
    })
    return (await this.#reserved).id
  }

  /** Like `mirrorObject`, but the copy first passes through the states of the snapshots that it lacks. */
  async mirror(
    name: string,
    table: Table<ObjectEntry>,
    key: string,
    from: Place,
    to: Place | undefined,
    rules: CopyRules,
  ): Promise<Outcome> {
    const job = this.#job
    const { seq, clones, headExists } = await snapSetOf(from)
    const reserved = needsSnapshotIds(this.#pool, seq) ? await this.#reserveUpTo(seq) : 0
    const kept = clones.map(({ snaps }) => snaps.filter((snap) => snap <= reserved))
    if (clones.some(({ snaps }) => snaps.some((snap) => snap > reserved))) job.report.leave('attribute', labelOf(name), IDS_TAKEN)
    else if (seq > reserved)
      job.report.note(
        `pool '${this.#pool.name}' does not keep the IDs of its self-managed snapshots above ${reserved}; do not read them at the target`,
      )
    if (!to || !job.writes) return mirrorObject(job, table, key, from, to, rules)
    const passed = kept.length > 0 ? (await snapSetOf(to)).seq : 0
    const writing = (earlier: number, upTo: number): Place => ({
      ...to,
      io: to.io.withSnapContext(contextAfter(kept.slice(0, earlier), upTo)),
    })
    let hasCopied = false
    for (const [n, snaps] of kept.entries()) {
      const snap = snaps.find((id) => id > passed)
      if (snap === undefined) continue
      const outcome = await mirrorObject(job, table, key, atSnapshot(from, snap), writing(n, seqBefore(snaps)), rules)
      if (outcome === 'foreign' || outcome === 'changed') return outcome
      hasCopied ||= outcome === 'copied'
    }
    const head = writing(kept.length, Math.min(seq, reserved))
    const entry = headExists ? undefined : await table.get(key)
    const outcome = await (entry ? dropObject(job, table, [key, entry], from, head) : mirrorObject(job, table, key, from, head, rules))
    return hasCopied && (outcome === 'unchanged' || outcome === 'deleted') ? 'copied' : outcome
  }

  /** Reads both objects at the first and the last snapshot of each clone, and at any snapshot for which the copy has no clone. */
  async difference(name: string, from: Place, to: Place, rules: CopyRules): Promise<string | undefined> {
    const job = this.#job
    if (job.report.has(labelOf(name))) return undefined
    const ours = await snapSetOf(from)
    const theirs = ours.seq === 0 ? NONE : await snapSetOf(to)
    const [wanted, present] = [ours, theirs].map(({ clones }) => new Set(clones.flatMap(({ snaps }) => snaps))) as [
      Set<number>,
      Set<number>,
    ]
    for (const { snaps } of ours.clones)
      for (const snap of snaps.filter((id, n) => n === 0 || n === snaps.length - 1 || !present.has(id))) {
        const difference = await compareObject(job, atSnapshot(from, snap), atSnapshot(to, snap), rules)
        if (difference) return `in the self-managed snapshot ${snap}, ${difference}`
      }
    if ([...present].some((snap) => !wanted.has(snap)))
      job.report.note(`pool '${this.#pool.name}' keeps self-managed snapshots at the target that the source has removed`)
    return undefined
  }
}
