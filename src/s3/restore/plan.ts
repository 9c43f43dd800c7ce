// The plan of a restore: the keys that differ from the goal, each with the version to bring back.
//
// A plan is never stored. It follows from the versions that were written up to the preview, so it can be derived again at any later time,
// whatever has been written since. A digest shows whether it is still the same.
import { type ExpiryRules, gapIn } from './gaps.ts'
import { type BucketAccess, type History, historiesOf, objectIn, type Version } from './history.ts'
import type { Gap, RestoreRequest, Root } from './types.ts'

/** Delete markers belong to one deletion unless a longer pause separates them. */
const PAUSE_SECONDS = 10
/** One deletion lasts at most this long, which bounds the memory for finding its start. */
const DELETION_SECONDS_MAX = 86_400

export interface Planning {
  readonly access: BucketAccess
  readonly request: RestoreRequest
  readonly rules: ExpiryRules
  readonly previewMs: number
}

export interface Step extends History {
  readonly gap?: Gap | undefined
  /** Whether the key is left alone, because it was deleted before the deletion that is undone. */
  readonly isDeletedEarlier?: boolean
}

/** Yields the keys that were deleted at the time of the preview. Their target is their newest object, and `successor` has deleted it. */
async function* deletedKeys({ access, previewMs }: Planning, root: Root): AsyncGenerator<History & { successor: Version }> {
  for await (const history of historiesOf(access, root, { previewMs, isTarget: ({ isMarker }) => !isMarker }))
    if (history.successor) yield { ...history, successor: history.successor }
}

/** Returns the time at which the latest deletion below a root began. */
async function startOfDeletion(planning: Planning, root: Root): Promise<number> {
  const seconds = new Set<number>()
  let last = 0
  for await (const { target, successor } of deletedKeys(planning, root)) {
    // Programs also delete keys that never existed, such as a folder's placeholder.
    if (!target) continue
    const second = Math.floor(successor.modifiedMs / 1000)
    last = Math.max(last, second)
    if (seconds.add(second).size > 2 * DELETION_SECONDS_MAX)
      for (const one of seconds) if (one < last - DELETION_SECONDS_MAX) seconds.delete(one)
  }
  let start = last
  for (let second = last; second >= Math.max(start - PAUSE_SECONDS, last - DELETION_SECONDS_MAX); second--)
    if (seconds.has(second)) start = second
  return start * 1000
}

export async function* stepsOf(planning: Planning): AsyncGenerator<Step> {
  const { access, request, rules, previewMs } = planning
  const { goal } = request
  for (const root of request.roots) {
    if ('atMs' in goal) {
      for await (const history of historiesOf(access, root, { previewMs, isTarget: ({ modifiedMs }) => modifiedMs <= goal.atMs }))
        if (history.target !== history.latest && !(goal.onlyDeleted && objectIn(history.previewed)))
          yield { ...history, gap: gapIn(history, rules, previewMs) }
    } else {
      const sinceMs = goal.deleted === 'latest' && root.isPrefix ? await startOfDeletion(planning, root) : 0
      for await (const history of deletedKeys(planning, root)) {
        if (history.successor.modifiedMs >= sinceMs) yield { ...history, gap: gapIn(history, rules, previewMs) }
        else if (objectIn(history.target)) yield { ...history, isDeletedEarlier: true }
      }
    }
  }
}

/** Returns what a step adds to the plan's digest. A key that has changed only since the preview is no part of the plan. */
export const digestTextOf = ({ key, previewed, target, successor, gap, isDeletedEarlier }: Step): string =>
  successor && !isDeletedEarlier ? JSON.stringify([key, previewed?.id, target?.id, gap]) : ''
