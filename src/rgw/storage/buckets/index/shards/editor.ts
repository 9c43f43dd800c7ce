// Changes the rows of a bucket's shards, and keeps each shard's sums (../../sums.ts) equal to those of its rows.
//
// An edit is a function of the rows that it names. The editor reads those rows, runs the edit, and writes the result on the condition that
// the shard is unchanged. The edits that arrive meanwhile share the next read and write, so only different gateways can conflict.
import { isExpected, unless } from '../../../../../base/mod.ts'
import { sleep } from '../../../../../env/mod.ts'
import { S3Error } from '../../../../common/errors.ts'
import { EVEN_IF_FULL, type WriteOp } from '../../../../common/rados.ts'
import type { StoreContext } from '../../context.ts'
import { FLOOR_XATTR, FROZEN_XATTR } from '../../layout.ts'
import { isRefusedForSpace } from '../../space-pressure.ts'
import { addSums, ifPossible, sealedSums, sumOver, writeSealed } from '../../sums.ts'
import { frozenMark, isFrozen, type Shard, textXattr } from './directory.ts'
import { sumsOfRow } from './values.ts'

export interface Draft {
  /** By omap key. */
  readonly rows: Map<string, Uint8Array>
  floor: string
}
export interface Edit {
  /** The omap keys that `apply` may read or change. */
  readonly names: readonly string[]
  /** Whether a full cluster refuses the edit. */
  readonly needsSpace?: boolean
  /** Runs again after a conflict. */
  apply(draft: Draft): void
}
interface QueuedEdit {
  readonly shard: Shard
  readonly edit: Edit
  readonly resolve: (isWritten: Promise<boolean>) => void
}

export const ATTEMPTS = 20
/** After this many conflicts, a write gives up the sums, and then conflicts only with changes of its own rows. */
const SEALED_ATTEMPTS = 8
const NAMES_PER_WRITE = 600

const assertWritable = (op: WriteOp, shard: Shard): WriteOp => op.assertExists().cmpXattr(FROZEN_XATTR, 'lt', frozenMark(shard))

function takeBatch(queue: QueuedEdit[]): QueuedEdit[] {
  const first = queue[0] as QueuedEdit
  let names = 0
  const end = queue.findIndex(({ shard, edit }, at) => {
    names += edit.names.length
    return at > 0 && (names > NAMES_PER_WRITE || shard.id !== first.shard.id || !edit.needsSpace !== !first.edit.needsSpace)
  })
  return queue.splice(0, end < 0 ? queue.length : end)
}

export class ShardEditor {
  readonly #context: StoreContext
  readonly #queues = new Map<string, QueuedEdit[]>()

  constructor(context: StoreContext) {
    this.#context = context
  }

  /** Durable once resolved. @returns false if the shard is frozen or missing. @throws S3Error OperationAborted. */
  edit(shard: Shard, oid: string, edit: Edit): Promise<boolean> {
    return new Promise((resolve) => {
      const queued = { shard, edit, resolve }
      if (!this.#queues.get(oid)?.push(queued)) void this.#drain(oid, [queued])
    })
  }

  async #drain(oid: string, queue: QueuedEdit[]): Promise<void> {
    this.#queues.set(oid, queue)
    while (queue.length > 0) {
      const batch = takeBatch(queue)
      const edits = batch.map(({ edit }) => edit)
      const written = this.#write((batch[0] as QueuedEdit).shard, oid, edits)
      for (const { resolve } of batch) resolve(written)
      // The waiting edits share an outage. Otherwise each batch would wait for its own timeout.
      await written.catch((error: unknown) => {
        if (!isExpected(error, 'EIO', isRefusedForSpace)) for (const { resolve } of queue.splice(0)) resolve(written)
      })
    }
    this.#queues.delete(oid)
  }

  async #write(shard: Shard, oid: string, edits: readonly Edit[]): Promise<boolean> {
    const { timers, random } = this.#context.env
    for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
      const isWritten = await unless(this.#try(shard, oid, edits, attempt < SEALED_ATTEMPTS), 'ECANCELED', 'ERANGE', 'EOVERFLOW', 'ENOENT')
      if (isWritten !== undefined) return isWritten
      if (attempt > 1) await sleep(timers, random.below(10 * attempt))
    }
    throw new S3Error('OperationAborted')
  }

  async #try(shard: Shard, oid: string, edits: readonly Edit[], keepsSums: boolean): Promise<boolean> {
    const names = [...new Set(edits.flatMap((edit) => edit.names))]
    const reading = this.#context.pools.index.operateRead(oid, (op) => op.stat().getXattrs().omapGetByKeys(names))
    const read = await unless(reading, 'ENOENT')
    if (!read || isFrozen(shard, read[1])) return false
    const [stat, xattrs, stored] = read
    const floor = textXattr(xattrs, FLOOR_XATTR)
    const draft = { rows: new Map(stored), floor }
    for (const edit of edits) edit.apply(draft)
    const changed = names.filter((name) => draft.rows.get(name) !== stored.get(name))
    if (changed.length === 0) return true

    const sumsIn = (rows: Draft['rows']) => sumOver(changed, (name) => sumsOfRow(shard, name, rows.get(name)))
    const before = keepsSums ? sealedSums(stat, xattrs) : undefined
    const after = before && ifPossible(addSums(addSums(before, sumsIn(draft.rows)), sumsIn(stored), -1))
    const removed = changed.filter((name) => !draft.rows.has(name))
    const set = [...draft.rows].filter(([name, value]) => value !== stored.get(name))
    const build = (op: WriteOp): void => {
      assertWritable(op, shard).cmpXattr(FLOOR_XATTR, 'eq', floor)
      if (after) op.assertVersion(stat.version)
      else for (const name of names) op.omapCmp(name, 'eq', stored.get(name) ?? '')
      if (removed.length > 0) op.omapRmKeys(removed)
      if (set.length > 0) op.omapSet(set)
      if (draft.floor !== floor) op.setXattr(FLOOR_XATTR, draft.floor)
    }
    await writeSealed(this.#context, oid, after, build, edits[0]?.needsSpace ? {} : EVEN_IF_FULL)
    return true
  }
}
