// ClusterLog: the subscription to the cluster log, which the monitors send.
import type { LogLine, MonitorPort } from '../ports/monitors.ts'

const UNREAD_LINES_MAX = 1000

export class ClusterLog {
  readonly #monitors: Pick<MonitorPort, 'followLog'>
  readonly #subscribers = new Set<(lines: LogLine[]) => void>()
  #closed = false

  constructor(monitors: Pick<MonitorPort, 'followLog'>) {
    this.#monitors = monitors
  }

  /** Yields log lines until the signal aborts or the connection closes. */
  async *watch(signal?: AbortSignal): AsyncIterable<LogLine> {
    const queue: LogLine[] = []
    let wake: (() => void) | undefined
    const subscriber = (lines: LogLine[]): void => {
      queue.push(...lines)
      queue.splice(0, queue.length - UNREAD_LINES_MAX)
      wake?.()
    }
    const onAbort = (): void => wake?.()
    signal?.addEventListener('abort', onAbort)
    this.#subscribers.add(subscriber)
    this.#monitors.followLog(true)
    try {
      while (!signal?.aborted && !this.#closed) {
        if (queue.length === 0) {
          await new Promise<void>((resolve) => {
            wake = resolve
          })
        }
        while (queue.length > 0) yield queue.shift() as LogLine
      }
    } finally {
      signal?.removeEventListener('abort', onAbort)
      this.#subscribers.delete(subscriber)
      if (this.#subscribers.size === 0) this.#monitors.followLog(false)
    }
  }
  take(lines: LogLine[]): void {
    for (const subscriber of this.#subscribers) subscriber(lines)
  }

  close(): void {
    this.#closed = true
    for (const subscriber of this.#subscribers) subscriber([])
  }
}
