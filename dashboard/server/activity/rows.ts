// Folds the events of the history into the rows of a page. Deleting a folder causes an event for each object, and a person needs one row,
// whose oldest time is the state to restore.
import { SERVER_ROOT_UID } from '../../../src/datadir/layout.ts'
import type { ActivityEvent, ActivityGap } from '../../../src/rgw/workers/activity/events.ts'
import type { ActivityPage, ActivityRow } from '../../contract/activity.ts'

const PAGE_ROWS = 50
/** Events belong to one row while no more than this lies between them. */
const PAUSE_MS = 5000
const KEYS_SHOWN = 10
/** A page reads on to complete its rows, but no further than these limits. */
const ROWS_MAX = 4 * PAGE_ROWS
const EVENTS_MAX = 200_000

type OpenRow = { -readonly [Field in keyof ActivityRow]: ActivityRow[Field] } & { keys: string[] }

const folderOf = (key: string): string => key.slice(0, key.lastIndexOf('/') + 1)

function commonFolder(folder: string, key: string): string {
  let common = folder
  while (!key.startsWith(common)) common = folderOf(common.slice(0, -1))
  return common
}

/** An object that has replaced or hidden the null version has a real version ID, so the ID shows that the old content is kept. */
const isKept = ({ effect, versionId = 'null' }: ActivityEvent): boolean =>
  (effect === 'deleted' || effect === 'replaced' || effect === 'restored') && versionId !== 'null'

/** Returns what the events of a row have in common, or undefined for an event that always has its own row. */
function groupOf(event: ActivityEvent): string | undefined {
  const { kind, effect, operation, user, accessKey, address, bucket, error, key } = event
  if (key === undefined && kind !== 'sign-in' && error === undefined) return undefined
  return JSON.stringify([kind, effect ?? operation, user, accessKey, address, bucket, error, isKept(event)])
}

/** A page ends between two seconds, so that its cursor is a second. */
export async function pageOf(items: AsyncIterable<ActivityEvent | ActivityGap>): Promise<Pick<ActivityPage, 'rows' | 'cursor'>> {
  const rows: (OpenRow | ActivityGap)[] = []
  const open = new Map<string, OpenRow>()
  const gaps = new Map<string, { at: number; firstMs: number }>()
  let second = Number.POSITIVE_INFINITY
  let events = 0
  for await (const item of items) {
    const { timeMs } = item
    if (Math.floor(timeMs / 1000) < second) {
      for (const [group, { firstMs }] of open) if (firstMs - timeMs > PAUSE_MS) open.delete(group)
      if ((rows.length >= PAGE_ROWS && open.size === 0) || rows.length >= ROWS_MAX || events >= EVENTS_MAX) {
        for (const row of open.values()) row.isPartial = true
        return { rows, cursor: second }
      }
      second = Math.floor(timeMs / 1000)
    }
    events++
    if (item.kind === 'gap') {
      const group = `${item.cause} ${item.stream}`
      const known = gaps.get(group)
      const isRepeat = known && known.firstMs - timeMs <= PAUSE_MS && item.cause !== 'off' && item.cause !== 'on'
      const at = isRepeat ? known.at : rows.length
      rows[at] = {
        ...item,
        lost: item.lost && item.lost + ((rows[at] as ActivityGap | undefined)?.lost ?? 0),
        timeMs: rows[at]?.timeMs ?? timeMs,
      }
      gaps.set(group, { at, firstMs: timeMs })
      continue
    }
    const { key } = item
    const group = groupOf(item)
    const known = group === undefined ? undefined : open.get(group)
    const row = known ?? {
      ...item,
      count: 0,
      isRoot: item.user === SERVER_ROOT_UID,
      firstMs: timeMs,
      keys: [],
      folder: folderOf(key ?? ''),
      isRestorable: isKept(item),
      isPartial: false,
    }
    if (!known) rows.push(row)
    if (group !== undefined) open.set(group, row)
    row.count++
    row.firstMs = timeMs
    if (key === undefined) continue
    row.folder = commonFolder(row.folder, key)
    if (row.keys.length < KEYS_SHOWN && !row.keys.includes(key)) row.keys.push(key)
  }
  return { rows }
}
