// Lists keys as they were at a past time.
import { gapIn, readExpiryRules } from './gaps.ts'
import { type BucketAccess, historiesOf, objectIn, type Search, type Version } from './history.ts'
import type { PastKey, Root } from './types.ts'

export interface PastQuery extends Pick<Search, 'after' | 'finishedPrefix'> {
  readonly root: Root
  readonly atMs: number
  readonly nowMs: number
}

/** Whether a key existed at the time, or may have. */
export const wasPresent = ({ versionId, gap }: PastKey): boolean => versionId !== undefined || gap !== undefined

/** Yields every key that has versions, even if it was absent at the time, so that a caller can limit its work. */
export async function* pastKeys(access: BucketAccess, { root, atMs, nowMs, ...position }: PastQuery): AsyncGenerator<PastKey> {
  const rules = await readExpiryRules(access)
  const search = { ...position, previewMs: Number.POSITIVE_INFINITY, isTarget: ({ modifiedMs }: Version) => modifiedMs <= atMs }
  for await (const history of historiesOf(access, root, search)) {
    const { id, size, modifiedMs } = objectIn(history.target) ?? {}
    yield { key: history.key, versionId: id, size, modifiedMs, gap: gapIn(history, rules, nowMs) }
  }
}
