// The maintenance requests that librbd sends to the lock owner. Serving them lets `rbd resize` or `rbd flatten` run without competing with
// a guest for the lock.
//
//   request -> immediate reply 0 -> periodic `progress` -> `complete` with the result
//
// - A duplicate request is not executed again.
// - librbd restarts a request when the owner changes, so a request may change the image only during the tenure that accepted it.
// - Other requests get EOPNOTSUPP. librbd then acquires the lock and does the work itself.

import { isInterruption, logFailure, negativeErrno, SepiolaError } from '../../base/mod.ts'
import { SnapKind } from '../../ceph/encoding/mod.ts'
import { type Request, type RequestId, SnapshotFlag } from '../records/notify.ts'
import { flattenImage } from './flatten.ts'
import { rebuildObjectMap } from './maintenance.ts'
import { type LongCallOptions, resizeImage } from './resize.ts'
import type { ImageSession } from './session.ts'
import { createSnapshot, isSnapName, removeSnapshot } from './snapshots.ts'
import { sparsifyImage } from './sparsify.ts'

/** Makes librbd restart the request. */
const ERESTART = -85
const RUNNING_MAX = 64
const RESULTS_KEPT = 1024
const PROGRESS_EVERY_MS = 200

type Work = (options: LongCallOptions) => Promise<unknown>

function workFor(session: ImageSession, request: Request): Work | undefined {
  if ('namespace' in request && request.namespace.kind !== SnapKind.user) return undefined
  switch (request.op) {
    case 'flatten':
      return (options) => flattenImage(session, options)
    case 'resize':
      return (options) => resizeImage(session, request.size, { ...options, allowShrink: request.allowShrink })
    case 'createSnapshot': {
      const { name, flags } = request
      if (flags & SnapshotFlag.skipObjectMap || !isSnapName(name)) return undefined
      const skipQuiesce = (flags & SnapshotFlag.skipQuiesce) !== 0
      const ignoreQuiesceError = (flags & SnapshotFlag.ignoreQuiesceError) !== 0
      return ({ signal }) => createSnapshot(session, name, { skipQuiesce, ignoreQuiesceError, signal })
    }
    case 'removeSnapshot':
      return (options) => removeSnapshot(session, request.name, options)
    case 'rebuildObjectMap':
      return (options) => rebuildObjectMap(session, options)
    case 'sparsify':
      return (options) => sparsifyImage(session, request.blockBytes, options)
    case 'setMetadata':
      return () => session.setMetadata(request.key, request.value)
    case 'unknown':
      return undefined
  }
}

export class OwnerRequests {
  readonly #session: ImageSession
  readonly #running = new Set<string>()
  /** The results of recent requests, oldest first. */
  readonly #results = new Map<string, number>()

  constructor(session: ImageSession) {
    this.#session = session
  }

  /** Starts a request. `tenure` aborts when the lock is released. @returns whether this client handles the request. */
  accept(request: Request, tenure: AbortSignal): boolean {
    const work = workFor(this.#session, request)
    if (!work || !('id' in request)) return false
    const { id } = request
    const key = `${id.from.instance} ${id.from.handle} ${id.number}`
    const known = this.#results.get(key)
    if (known !== undefined) this.#complete(id, known)
    if (known !== undefined || this.#running.has(key)) return true
    if (this.#running.size === RUNNING_MAX) return false
    this.#running.add(key)
    void this.#run(id, work, tenure).then((result) => {
      this.#running.delete(key)
      if (result !== ERESTART) this.#results.set(key, result)
      if (this.#results.size > RESULTS_KEPT) this.#results.delete(this.#results.keys().next().value as string)
      this.#complete(id, result)
    })
    return true
  }

  /** Sends the result. A requester that misses it sends the request again. */
  #complete(id: RequestId, result: number): void {
    this.#session.peers
      .notify('complete', { id, result })
      .catch(logFailure(this.#session.io.client.env.log, 'cannot send the result of a request', isInterruption, 'ENOENT'))
  }

  async #run(id: RequestId, work: Work, signal: AbortSignal): Promise<number> {
    const { peers, io } = this.#session
    const { clock } = io.client.env
    let reportedAt = clock.monotonic()
    const onProgress = (done: number, total: number): void => {
      if (clock.monotonic() - reportedAt < PROGRESS_EVERY_MS) return
      reportedAt = clock.monotonic()
      peers
        .notify('progress', { id, done, total })
        .catch(logFailure(this.#session.io.client.env.log, 'cannot send the progress of a request', isInterruption, 'ENOENT'))
    }
    try {
      await work({ signal, onProgress })
      return 0
    } catch (error) {
      const code = error instanceof SepiolaError ? error.code : 'EIO'
      return signal.aborted || code === 'ESHUTDOWN' ? ERESTART : negativeErrno(code)
    }
  }
}
