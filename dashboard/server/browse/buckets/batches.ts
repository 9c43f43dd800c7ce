// Batches: copies, moves or deletes the objects of a selection, and reports the progress as an event stream.
//
// A batch continues after an object that the gateway refuses or cannot read (status 500). It stops if the gateway is unavailable, or if the
// browser disconnects.
import { clearInterval, setInterval } from 'node:timers'
import { forEachLimit } from '../../../../src/base/mod.ts'
import { type BatchProgress, NO_PROGRESS, type Selection } from '../../../contract/browse.ts'
import { eventStream } from '../../http/event-stream.ts'
import { type Call, HttpError } from '../../http/route.ts'
import { OPERATORS, Shares } from '../../http/shares.ts'
import { nonEmpty, optional } from '../../parameters.ts'
import { transferKey } from './copy.ts'
import type { Senders } from './multipart.ts'
import { folderOf, isEntryName, isFolder, objectsOf, rootsOf } from './selection.ts'

const BATCHES_MAX = 16
const OBJECTS_AT_A_TIME = 4
const PROBLEMS_MAX = 100
const REPORT_EVERY_MS = 500

type Step = (key: string, onCopied: (bytes: number) => void) => Promise<'done' | 'skipped'>

/** A user can write the same bucket as BUCKET and as TENANT:BUCKET. */
const mayBeSameBucket = (a: string, b: string): boolean => a === b || a.endsWith(`:${b}`) || b.endsWith(`:${a}`)

/** Returns the start of the selected keys, and the text that replaces it. @throws HttpError 400. */
function renamingOf(call: Call, { prefix, names }: Selection): [from: string, to: string] {
  const [toPrefix, toName] = [folderOf(call, 'toPrefix'), optional(call, 'toName')]
  if (toName === '') return [prefix, toPrefix]
  const name = names !== 'all' && names.length === 1 && names[0]
  if (!name || !isEntryName(toName) || isFolder(name) !== isFolder(toName))
    throw new HttpError(400, `invalid name '${toName}': it must rename one entry, and only a folder's name has a slash, at its end`)
  return [prefix + name, toPrefix + toName]
}

/** @throws HttpError 400. */
function transferStep(senders: Senders, call: Call, selection: Selection, isMove: boolean): Step {
  const { bucket } = selection
  const toBucket = nonEmpty(call, 'toBucket')
  if (toBucket.includes('/')) throw new HttpError(400, `invalid bucket name '${toBucket}': it must not contain a slash`)
  const [from, to] = renamingOf(call, selection)
  const mayReplace = optional(call, 'replace') === 'true'
  const roots = rootsOf(selection)
  // A copy inside the selection would be copied again, or would replace an object that has yet to be copied.
  function targetOf(source: string) {
    const key = to + source.slice(from.length)
    if (mayBeSameBucket(bucket, toBucket) && roots.some((root) => (isFolder(root) ? key.startsWith(root) : key === root)))
      throw new HttpError(400, `the destination '${toBucket}/${key}' is itself part of the selection; choose another folder or name`)
    return { bucket: toBucket, key }
  }
  targetOf(roots[0] ?? '')
  return async (key, onCopied) => {
    const target = targetOf(key)
    if (target.key === '') throw new HttpError(400, 'an object that is named like its folder has no name at the top of a bucket')
    return transferKey(senders, { source: { bucket, key }, target, mayReplace, isMove, onCopied })
  }
}

/** @throws HttpError 400. */
function stepOf(senders: Senders, call: Call, selection: Selection): Step {
  const action = nonEmpty(call, 'action')
  if (action === 'copy' || action === 'move') return transferStep(senders, call, selection, action === 'move')
  if (action !== 'delete') throw new HttpError(400, `invalid action '${action}': expected copy, move or delete`)
  return (key) => senders.ask({ method: 'DELETE', bucket: selection.bucket, key }).then(() => 'done')
}

async function attempt(step: Step, key: string, progress: BatchProgress): Promise<void> {
  let reason: string | undefined
  const outcome = await step(key, (bytes) => (progress.bytes += bytes)).catch((error) => {
    if (!(error instanceof HttpError) || error.status > 500) throw error
    reason = error.message
    return 'failed' as const
  })
  progress[outcome]++
  if (outcome !== 'done' && progress[outcome] <= PROBLEMS_MAX) progress.problems.push({ key, reason })
}

export class Batches {
  readonly #running = new Shares(BATCHES_MAX)

  /** @throws HttpError 400 or 503 before anything has changed. */
  async run(senders: Senders, call: Call, selection: Selection): Promise<void> {
    const step = stepOf(senders, call, selection)
    const { party = OPERATORS } = call
    if (!this.#running.take(party, 1)) throw new HttpError(503, 'too many copies, moves or deletions are running; try again later')
    const progress = structuredClone(NO_PROGRESS)
    const stream = eventStream(call)
    const timer = setInterval(() => stream.send('progress', progress), REPORT_EVERY_MS)
    try {
      await forEachLimit(objectsOf(senders.ask, selection), OBJECTS_AT_A_TIME, ({ key }) => attempt(step, key, progress))
    } catch (error) {
      if (!(error instanceof HttpError)) throw error
      progress.error = error.message
    } finally {
      clearInterval(timer)
      this.#running.giveBack(party, 1)
    }
    stream.send('progress', { ...progress, isOver: true })
    call.response.end()
  }
}
