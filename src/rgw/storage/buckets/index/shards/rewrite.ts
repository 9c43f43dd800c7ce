// Replaces adjacent shards by new ones. This one procedure splits a large shard, merges small ones, converts a part of the hashed range, and
// finishes the work of a gateway that has exited.
//
//   freeze the sources -> read them -> log the targets -> write the targets -> swap them into the directory -> remove the sources
//
// The swap is one guarded operation, and no other step changes what the index contains. Any number of gateways may rewrite the same
// shard: each writes targets of its own, and the first swap wins.
import { compareUtf8 } from '../../../../../base/mod.ts'
import { isCode } from '../../../../common/errors.ts'
import { EVEN_IF_FULL, type WriteOp } from '../../../../common/rados.ts'
import { newTag } from '../../context.ts'
import { directoryName, FLOOR_XATTR, FROZEN_XATTR, indexObjectName } from '../../layout.ts'
import { sumOver, writeSealed } from '../../sums.ts'
import { type Directory, directoryKey, frozenMark, hashedShard, objectsOf, type Shard, suffixesOf, textXattr } from './directory.ts'
import type { IndexItem } from './item.ts'
import { readShard } from './read.ts'
import { fromHashed, KINDS, type Kind, sumsOfRow, timeOf, timeValue } from './values.ts'

interface Row extends Pick<IndexItem, 'key' | 'value'> {
  readonly kind: Kind
}
interface Content {
  /** In key order. */
  readonly rows: Row[]
  readonly floor: string
  /** The last key that was read, if the hashed range has more. */
  readonly end: string | undefined
}

const ROWS_PER_WRITE = 1000
/** A target that does not exist stays in the log for this long, because a slow gateway may still create it. */
const TARGET_LOG_MS = 24 * 3_600_000
/** In the directory: the object with this suffix is garbage once the shard has been retired. */
const garbageKey = (shardId: string, suffix: string): string => `t${shardId}/${suffix}`
const retiredKey = (shardId: string): string => `r${shardId}`
export const suffixInGarbageKey = (name: string): string => name.slice(name.indexOf('/') + 1)

/** @returns false if the object does not exist. */
export function removeIndexObject({ context, bucketId }: Directory, suffix: string): Promise<boolean> {
  return context.pools.index
    .operate(indexObjectName(bucketId, suffix), (op) => op.remove(), EVEN_IF_FULL)
    .then(
      () => true,
      (error: unknown) => (isCode(error, 'ENOENT') ? false : Promise.reject(error)),
    )
}

/** A full cluster starts no rewrite. It finishes a rewrite in progress, because a frozen shard delays deletions. */
async function freeze({ context, bucketId }: Directory, shard: Shard, isUrgent: boolean): Promise<void> {
  const mark = frozenMark(shard)
  for (const oid of objectsOf(bucketId, shard)) {
    await context.pools.index
      .operate(oid, (op) => op.assertExists().cmpXattr(FROZEN_XATTR, 'lt', mark).setXattr(FROZEN_XATTR, mark), isUrgent ? EVEN_IF_FULL : {})
      .catch((error: unknown) => isCode(error, 'ECANCELED') || Promise.reject(error))
  }
}

/** Reads a shard's rows of one kind, at least up to `end`. In the hashed range, half a shard of rows sets an earlier end. */
async function readRows(directory: Directory, shard: Shard, kind: Kind, end: Content['end']): Promise<Omit<Content, 'floor'> | undefined> {
  const { context } = directory
  const isHashed = shard.step > 0
  const wanted = isHashed ? context.limits.shardEntriesMax / 2 : Number.POSITIVE_INFINITY
  const max = Math.min(wanted, isHashed ? 8000 : 1000)
  const rows: Row[] = []
  for (let after = ''; ; ) {
    const page = await readShard(directory, shard, { kind, prefix: '', after, max })
    if (page.isMissing) return undefined
    for (const { key, value } of page.items) rows.push({ kind, key, value: isHashed ? fromHashed(context, shard, kind, value) : value })
    if (!page.more) return { rows, end }
    after = (page.items.at(-1) as IndexItem).key
    if (end !== undefined && compareUtf8(after, end) >= 0) return { rows, end }
    if (rows.length >= wanted) return { rows, end: after }
  }
}

/** Reads frozen shards: all of a range, or the beginning of the hashed range. Returns undefined if one has been removed. */
async function readContent(directory: Directory, sources: readonly Shard[]): Promise<Content | undefined> {
  const { context, bucketId } = directory
  let rows: Row[] = []
  let floor = ''
  let end: string | undefined
  for (const shard of sources) {
    for (const kind of KINDS) {
      const read = await readRows(directory, shard, kind, end)
      if (!read) return undefined
      rows = rows.concat(read.rows)
      end = read.end
    }
    const own = shard.step > 0 ? '' : textXattr(await context.pools.index.getXattrs(indexObjectName(bucketId, shard.id)), FLOOR_XATTR)
    if (own > floor) floor = own
  }
  const kept = end === undefined ? rows : rows.filter(({ key }) => compareUtf8(key, end) <= 0)
  return { rows: kept.sort((a, b) => compareUtf8(a.key, b.key)), floor, end }
}

/** Divides rows among shards that are at least half full. The rows of one key stay together. */
function divide({ context }: Directory, low: string, rows: readonly Row[]): { shard: Shard; rows: Row[] }[] {
  const size = Math.ceil(rows.length / Math.max(1, Math.floor((2 * rows.length) / context.limits.shardEntriesMax)))
  const begin = (after: string) => ({ shard: { low: after, id: newTag(context), step: 0 }, rows: [] as Row[] })
  let part = begin(low)
  const parts = [part]
  for (const row of rows) {
    const last = part.rows.at(-1)
    if (last && part.rows.length >= size && last.key !== row.key) {
      part = begin(last.key)
      parts.push(part)
    }
    part.rows.push(row)
  }
  return parts
}

async function writeShard({ context, bucketId }: Directory, shard: Shard, rows: readonly Row[], floor: string): Promise<void> {
  for (let at = 0; at === 0 || at < rows.length; at += ROWS_PER_WRITE) {
    const build = (op: WriteOp): void => {
      if (at > 0) op.assertExists()
      else if (floor === '') op.create()
      else op.setXattr(FLOOR_XATTR, floor)
      if (rows.length > 0) op.omapSet(rows.slice(at, at + ROWS_PER_WRITE).map(({ kind, key, value }) => [kind + key, value]))
    }
    const sums = at + ROWS_PER_WRITE < rows.length ? undefined : sumOver(rows, ({ kind, value }) => sumsOfRow(shard, kind, value))
    await writeSealed(context, indexObjectName(bucketId, shard.id), sums, build)
  }
}

/** Changes the directory, on the condition that it still names the sources. @throws RadosError ECANCELED, ENOENT. */
function changeDirectory({ context, bucketId }: Directory, sources: readonly Shard[], change: (op: WriteOp) => unknown): Promise<unknown> {
  const build = (op: WriteOp): void => {
    op.assertExists()
    for (const shard of sources) op.omapCmp(directoryKey(shard), 'eq', shard.id)
    change(op)
  }
  return context.pools.index.operate(directoryName(bucketId), build, EVEN_IF_FULL)
}

async function replace(directory: Directory, sources: readonly Shard[], { rows, floor, end }: Content): Promise<void> {
  const first = sources[0] as Shard
  const parts = divide(directory, first.low, rows)
  const logged = parts.map(({ shard }) => garbageKey(first.id, shard.id))
  await changeDirectory(directory, sources, (op) => op.omapSet(logged.map((name) => [name, timeValue(directory.context)])))
  const targets = [...parts.map(({ shard }) => shard), ...(end === undefined ? [] : [hashedShard(end, first.step + 1)])]
  const garbage = sources.flatMap((shard) => [
    retiredKey(shard.id),
    ...(end === undefined ? suffixesOf(shard).map((suffix) => garbageKey(shard.id, suffix)) : []),
  ])
  try {
    for (const part of parts) await writeShard(directory, part.shard, part.rows, floor)
    await changeDirectory(directory, sources, (op) =>
      op
        .omapRmKeys([...logged, ...sources.slice(1).map(directoryKey)])
        .omapSet([...targets.map((shard) => [directoryKey(shard), shard.id] as const), ...garbage.map((name) => [name, ''] as const)]),
    )
  } catch (error) {
    // After any other error, the swap may have happened.
    if (!isCode(error, 'ECANCELED', 'ENOENT')) throw error
    for (const { shard } of parts) await removeIndexObject(directory, shard.id)
    await changeDirectory(directory, [], (op) => op.omapRmKeys(logged))
  }
}

/** Removes the objects of retired shards, and the targets of the rewrites that lost or were interrupted. */
export async function removeRetired(directory: Directory): Promise<void> {
  const {
    env,
    pools: { index },
  } = directory.context
  const oid = directoryName(directory.bucketId)
  for await (const [retired] of index.omapEntries(oid, { prefix: 'r' })) {
    const logged = await Array.fromAsync(index.omapEntries(oid, { prefix: garbageKey(retired.slice(1), '') }))
    const done: string[] = []
    for (const [name, time] of logged) {
      const mayAppear = time.byteLength > 0 && env.clock.now() - timeOf(time) < TARGET_LOG_MS
      if ((await removeIndexObject(directory, suffixInGarbageKey(name))) || !mayAppear) done.push(name)
    }
    if (done.length === logged.length) done.push(retired)
    if (done.length > 0) await changeDirectory(directory, [], (op) => op.omapRmKeys(done))
  }
}

/**
 * Rewrites adjacent shards, or the beginning of the hashed range. It does nothing if another gateway replaces one of them first, or if the
 * bucket is being removed. @param isUrgent whether a write is waiting for one of the shards, which is frozen already.
 */
export async function rewrite(directory: Directory, sources: readonly Shard[], isUrgent = false): Promise<void> {
  try {
    for (const shard of sources) await freeze(directory, shard, isUrgent)
    const content = await readContent(directory, sources)
    if (content) await replace(directory, sources, content)
    await removeRetired(directory)
  } catch (error) {
    if (!isCode(error, 'ECANCELED', 'ENOENT')) throw error
  }
  await directory.reload()
}
