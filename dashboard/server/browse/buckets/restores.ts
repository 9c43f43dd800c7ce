// The routes that show a folder as it was, and that preview and restore an earlier state (src/s3/restore), with the caller's own key.
import { clearInterval, setInterval } from 'node:timers'
import { SepiolaError } from '../../../../src/base/mod.ts'
import {
  type BucketAccess,
  type Goal,
  type KeyResult,
  pastKeys,
  previewRestore,
  type RestoreRequest,
  type Root,
  restore,
  wasPresent,
} from '../../../../src/s3/restore/mod.ts'
import { PAGE_ENTRIES, type Page } from '../../../contract/browse.ts'
import { NAMED_MAX, noProgress, type PastEntry } from '../../../contract/restore.ts'
import { eventStream } from '../../http/event-stream.ts'
import { type Call, HttpError, type Routes } from '../../http/route.ts'
import { OPERATORS, Shares } from '../../http/shares.ts'
import { bucketOf, count, nonEmpty, optional } from '../../parameters.ts'
import type { Gateways } from '../../s3/gateways.ts'
import { folderOf, isFolder, rootsOf, selectionOf } from './selection.ts'

const RESTORES_MAX = 16
const REPORT_EVERY_MS = 500
/** The keys that one request for a page examines. */
const SCANNED_MAX = 5000

/** @throws HttpError 400. */
function timeOf(call: Call): number {
  nonEmpty(call, 'at')
  return count(call, 'at')
}

/** The cursor is the last key that was examined, after a sign: + if its folder is on an earlier page, and otherwise -. */
async function pastFolder(access: BucketAccess, call: Call): Promise<Page<PastEntry>> {
  const [prefix, key, cursor] = [folderOf(call, 'prefix'), optional(call, 'key'), optional(call, 'cursor')]
  const root = key ? { key, isPrefix: false } : { key: prefix + optional(call, 'search'), isPrefix: true }
  const subfolderOf = (one: string): string => (key ? '' : one.slice(0, one.indexOf('/', prefix.length) + 1))
  const after = cursor.slice(1) || undefined
  let shownFolder = cursor.startsWith('+') ? subfolderOf(after ?? '') : ''
  const finishedPrefix = (one: string): string | undefined => (shownFolder && one.startsWith(shownFolder) ? shownFolder : undefined)
  const entries: PastEntry[] = []
  let scanned = 0
  for await (const past of pastKeys(access, { root, atMs: timeOf(call), nowMs: Date.now(), after, finishedPrefix })) {
    const { key: found, ...version } = past
    const isPlaceholder = !key && found === prefix && !past.size
    if (wasPresent(past) && !isPlaceholder && !finishedPrefix(found)) {
      shownFolder = subfolderOf(found)
      const name = (shownFolder || found).slice(prefix.length)
      entries.push(shownFolder ? { kind: 'folder', name } : { kind: 'file', name, ...version })
    }
    if (++scanned === SCANNED_MAX || entries.length === PAGE_ENTRIES) return { entries, next: (finishedPrefix(found) ? '+' : '-') + found }
  }
  return { entries }
}

/** @throws HttpError 400. */
function goalOf(call: Call): Goal {
  const deleted = optional(call, 'deleted')
  if (deleted === '') return { atMs: timeOf(call), onlyDeleted: optional(call, 'onlyDeleted') === 'true' }
  if ((deleted === 'latest' || deleted === 'all') && !call.query.has('at')) return { deleted }
  throw new HttpError(400, `invalid value '${deleted}' for the parameter 'deleted': expected latest or all, without the parameter 'at'`)
}

/** The request names one key, or a selection. @throws HttpError 400. */
async function requestOf(call: Call): Promise<RestoreRequest> {
  const roots: Root[] = call.query.has('key')
    ? [{ key: nonEmpty(call, 'key'), isPrefix: false }]
    : rootsOf(await selectionOf(call)).map((key) => ({ key, isPrefix: isFolder(key) }))
  return { bucket: bucketOf(call), roots, goal: goalOf(call), includesUncertain: optional(call, 'uncertain') === 'true' }
}

/** Previews, or carries out the preview that `confirm` names. The progress is an event stream, and the work ends with the connection. */
async function stream(access: BucketAccess, call: Call, request: RestoreRequest): Promise<void> {
  const progress = noProgress()
  const events = eventStream(call)
  const report = (): void => events.send('progress', { ...progress, keys: progress.keys.splice(0) })
  const onKey = (result: KeyResult): void => void (++progress.counts[result.outcome] <= NAMED_MAX && progress.keys.push(result))
  const run = { ...access, clock: Date, onKey }
  const timer = setInterval(report, REPORT_EVERY_MS)
  try {
    const confirm = call.query.get('confirm')
    progress.summary = await (confirm === null ? previewRestore(run, request) : restore(run, request, confirm))
  } catch (error) {
    if (!(error instanceof SepiolaError)) throw error
    progress.error = error.message
  } finally {
    clearInterval(timer)
  }
  report()
  call.response.end()
}

export function restoreRoutes(gateways: Gateways): Routes {
  const running = new Shares(RESTORES_MAX)
  async function accessOf(call: Call): Promise<BucketAccess> {
    const bucket = bucketOf(call)
    return { client: await gateways.clientFor(call.signal, call, bucket), bucket, signal: call.signal }
  }
  return {
    'GET buckets/past': async (call) => pastFolder(await accessOf(call), call),
    'POST buckets/past': async (call) => {
      const { party = OPERATORS } = call
      const request = await requestOf(call)
      if (!running.take(party, 1)) throw new HttpError(503, 'too many previews and restores are running; try again later')
      try {
        await stream(await accessOf(call), call, request)
      } finally {
        running.giveBack(party, 1)
      }
    },
  }
}
