// The option `timeoutMs` of the calls that consist of many operations. A call that has timed out is aborted, but may still take effect.
import { type CallOptions, type IoCtx, RadosError } from '../../librados/types.ts'

class TimeLimit {
  readonly #abort = new AbortController()
  readonly #io: IoCtx
  readonly #timeoutMs: number

  constructor(io: IoCtx, timeoutMs: number) {
    if (!(timeoutMs > 0)) throw new RangeError(`invalid timeout ${timeoutMs}: expected a non-negative number of milliseconds`)
    this.#io = io
    this.#timeoutMs = timeoutMs
  }
  /** Replaces the timeout with a signal. */
  applyTo<O extends CallOptions>({ timeoutMs: _, ...options }: O): O {
    return { ...options, signal: AbortSignal.any([this.#abort.signal, ...(options.signal ? [options.signal] : [])]) } as O
  }
  wait<T>(work: Promise<T>): Promise<T> {
    return new Promise((resolve, reject) => {
      const timer = this.#io.client.env.timers.after(this.#timeoutMs, () => {
        const error = new RadosError('ETIMEDOUT', `timed out after ${this.#timeoutMs} ms waiting for an image in pool ${this.#io.poolName}`)
        reject(error)
        this.#abort.abort(error)
      })
      work.then(resolve, reject).finally(() => timer.cancel())
    })
  }
}

const limitOf = (io: IoCtx, { timeoutMs = 0 }: CallOptions): TimeLimit | undefined =>
  timeoutMs === 0 ? undefined : new TimeLimit(io, timeoutMs)

/** Limits the time of a whole call. @throws RadosError ETIMEDOUT. */
export function timeLimited<O extends CallOptions, T>(io: IoCtx, options: O | undefined, run: (options: O) => Promise<T>): Promise<T> {
  const given = options ?? ({} as O)
  const limit = limitOf(io, given)
  return limit ? limit.wait(run(limit.applyTo(given))) : run(given)
}

/** Limits the wait for each item, because the reader sets the pace of a stream. */
export function timeLimitedItems<O extends CallOptions, T>(
  io: IoCtx,
  options: O | undefined,
  run: (options: O) => AsyncGenerator<T>,
): AsyncGenerator<T> {
  const given = options ?? ({} as O)
  const limit = limitOf(io, given)
  return limit ? limitedItems(limit, run(limit.applyTo(given))) : run(given)
}

async function* limitedItems<T>(limit: TimeLimit, items: AsyncGenerator<T>): AsyncGenerator<T> {
  try {
    for (let next = await limit.wait(items.next()); !next.done; next = await limit.wait(items.next())) yield next.value
  } finally {
    // After a timeout, this waits behind the step that is still running.
    items.return(undefined).catch(() => {})
  }
}
