// Makes the histories of a bucket's keys agree with the heads that an OSD still has. A head that its history has lost becomes a version again,
// and a version whose head is lost is removed.
//
// Clients may write meanwhile. The histories are read first, then the pending entries, and then the garbage collection log. A head that none
// of them knows is therefore neither being added nor being deleted, unless its history has changed, which the final write detects.
import { pb } from '../../../../proto/mod.ts'
import { forEachLimit } from '../../../base/mod.ts'
import { objectExists } from '../../common/rados.ts'
import { newTag } from '../../storage/buckets/context.ts'
import { openHead } from '../../storage/buckets/heads.ts'
import { clientVersionId, headOf, isVersionId, orderOf, tagOf, type Version, versionId } from '../../storage/buckets/history.ts'
import { type Bucket, type DirEntry, entryOf, type Head, headName, versionHeadName } from '../../storage/buckets/layout.ts'
import { isComplete, readWholeHistory, replaceHistory, type WholeHistory } from '../../storage/buckets/versions/history-records.ts'
import type { Store } from '../store.ts'
import { type Findings, settledEntry } from './findings.ts'

interface Survey {
  readonly key: string
  readonly history: WholeHistory
  /** The heads that the history lacks. `first` marks the head from before versioning. */
  readonly strays: readonly { readonly oid: string; readonly head: Head; readonly first: boolean }[]
  /** The versions whose heads do not exist. */
  readonly headless: readonly Version[]
}
export interface VersionRepair {
  /** The names of each key's heads. */
  readonly heads: ReadonlyMap<string, readonly string[]>
  readonly indexed: ReadonlyMap<string, DirEntry>
  readonly fix: boolean
  readonly atOnce: number
  readonly findings: Findings
}

const versionOf = (fields: pb.RgwVersion.$Properties): Version => pb.RgwVersion.decode(pb.RgwVersion.encode(fields))

/** Returns the tags of the versions that have been deleted, and whose heads wait for garbage collection, with the IDs of their buckets. */
export async function deletedTags({ gc }: Store): Promise<Map<string, string>> {
  const tags = new Map<string, string>()
  for await (const { entry } of gc.entries()) if (entry.version) tags.set(entry.headTag, entry.bucketId)
  return tags
}

export async function repairVersions(store: Store, bucket: Bucket, repair: VersionRepair): Promise<void> {
  const { heads, atOnce, findings } = repair
  const surveys: Survey[] = []
  await forEachLimit(heads.keys(), atOnce, (key) =>
    findings.attempt(key, async () => {
      const found = await survey(store, bucket, key, repair)
      if (found) surveys.push(found)
    }),
  )
  const settled: { found: Survey; entry: DirEntry | undefined }[] = []
  await forEachLimit(surveys, atOnce, (found) =>
    findings.attempt(found.key, async () => {
      const state = await settledEntry(store, bucket, found.key)
      if (state) settled.push({ found, entry: state.entry })
      else findings.busy.add(found.key)
    }),
  )
  if (settled.length === 0) return
  const deleted = await deletedTags(store)
  await forEachLimit(settled, atOnce, ({ found, entry }) =>
    findings.attempt(found.key, () => repairKey(store, bucket, found, entry, deleted, repair)),
  )
}

/** Returns undefined if the key needs no repair. */
async function survey({ context }: Store, bucket: Bucket, key: string, { heads, indexed, findings }: VersionRepair) {
  const history = await readWholeHistory(context, bucket.id, key)
  const listed = new Set(heads.get(key))
  const headless: Version[] = []
  for (const version of history.versions) {
    const oid = headOf(bucket.id, key, version)
    if (version.marker || listed.delete(oid)) continue
    await findings.attempt(key, async () => (await objectExists(context.pools.data, oid)) || headless.push(version), oid)
  }
  const strays: Survey['strays'][number][] = []
  for (const oid of listed) {
    const opened = await findings.attempt(key, () => openHead(context, oid, key), oid)
    if (opened) strays.push({ oid, head: opened.head, first: oid === headName(bucket.id, key) })
  }
  const newestId = indexed.get(key)?.versionId
  const knowsNewest = !newestId || history.versions.some((version) => clientVersionId(version) === newestId)
  // The object from before versioning needs no history.
  const hasStrays = strays.some(({ first }) => !first || history.version !== undefined || newestId !== '')
  return hasStrays || headless.length > 0 || !knowsNewest || !isComplete(history) ? { key, history, strays, headless } : undefined
}

/** Returns the fields of the version that an index entry describes. Its ID is empty unless the entry has the version's own ID. */
function fromEntry({ versionId: id, marker, ...entry }: DirEntry): pb.RgwVersion.$Properties {
  const isNull = id === 'null'
  return { id: isVersionId(id) ? id : '', isNull, foreignId: isNull || isVersionId(id) ? '' : id, marker, entry: entryOf(entry) }
}

/** Gives an ID to each version that has none, at the position of its time. Within a millisecond, versions that have IDs count as newer. */
function positioned(versions: readonly { readonly version: Version; readonly tag: string }[]): Version[] {
  const timeOf = ({ entry }: Version): number => entry?.mtimeMs ?? 0
  const rank = ({ first, id }: Version): number => (first ? 0 : id === '' ? 1 : 2)
  let floor = 0
  return versions
    .toSorted(({ version: a }, { version: b }) => timeOf(a) - timeOf(b) || rank(a) - rank(b))
    .map(({ version, tag }) => {
      const id = version.id || versionId(Math.max(floor, timeOf(version) * 1000 - 500), tag)
      floor = Math.max(floor, orderOf({ id }) + 1)
      return versionOf({ ...version, id })
    })
    .sort((a, b) => (a.id < b.id ? -1 : 1))
}

/** @param entry the key's index entry, which still describes the newest version that its history had. */
async function repairKey(
  { context }: Store,
  bucket: Bucket,
  { key, history, strays, headless }: Survey,
  entry: DirEntry | undefined,
  deleted: ReadonlyMap<string, string>,
  { fix, findings }: VersionRepair,
): Promise<void> {
  const isKnown = history.versions.some((version) => clientVersionId(version) === entry?.versionId)
  let newest = entry?.versionId && !isKnown ? versionOf(fromEntry(entry)) : undefined
  const all = history.versions.map((version) => ({ version, tag: tagOf(version) }))
  const lost = new Set(headless.map(tagOf))
  for (const { oid, head, first } of strays) {
    const isSame = newest?.entry?.mtimeMs === head.mtimeMs && newest.entry.etag === head.etag
    const isNewest = newest?.id ? tagOf(newest) === head.tag : isSame
    const isListed = isNewest || (first && entry?.versionId === '')
    if ((deleted.has(head.tag) && !isListed) || !(await objectExists(context.pools.data, oid))) continue
    // A newer null version has replaced the object from before versioning.
    if (first && !isNewest && (newest?.isNull || history.versions.some(({ isNull }) => isNull))) continue
    const id = (isNewest && newest?.id) || (history.ids.get(head.tag) ?? '')
    const fields = { ...(isNewest && newest), id, first, uploadId: head.uploadId, entry: entryOf(head), ...(first && { isNull: true }) }
    all.push({ version: versionOf(fields), tag: head.tag })
    if (isNewest) newest = undefined
  }
  const tag = newest?.id ? tagOf(newest) : newTag(context)
  if (newest && !deleted.has(tag)) {
    all.push({ version: newest, tag })
    if (!newest.marker && !(await objectExists(context.pools.data, versionHeadName(bucket.id, key, tag)))) lost.add(tag)
  }
  const sorted = positioned(all)
  const kept = sorted.filter((version) => !lost.has(tagOf(version)))
  // Older data must not silently become the current version. The lost version then stays, and its reads fail.
  if (sorted[0] && kept[0] && kept[0] !== sorted[0] && !kept[0].marker) kept.unshift(sorted[0])
  const had = new Set(history.versions.map(({ id }) => id))
  const restored = kept.filter(({ id }) => !had.has(id))
  const removed = sorted.filter((version) => lost.has(tagOf(version)) && version !== kept[0])
  // Only a history hides the object from before versioning once it has been deleted.
  const mustHide = history.version === undefined && strays.some(({ first, head }) => first && deleted.has(head.tag))
  const isChanged = mustHide || restored.length > 0 || removed.some(({ id }) => had.has(id)) || !isComplete(history)
  const losses = removed.map((version) => ({ name: key, instance: clientVersionId(version) }))
  if (fix) for (const loss of losses) findings.beforeRemoval(loss)
  if (fix && isChanged && !(await replaceHistory(context, bucket.id, key, history, kept))) return void findings.busy.add(key)
  for (const version of restored) findings.restored.push({ name: key, instance: clientVersionId(version) })
  for (const loss of losses) findings.lost.push(loss)
}
