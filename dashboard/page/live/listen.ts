// Subscribes to a server event stream, and reconnects after a failure. The stream is closed while the tab is hidden, because browsers allow
// only six connections per origin.
import { apiUrl, checkSession } from '../kit/mod.ts'

const RETRY_MS = { first: 1000, max: 8000 }

interface Listener<T> {
  /** @param isFirst whether this is the first message of its connection. */
  onMessage(message: T, isFirst: boolean): void
  onLost?(): void
  /** The stream is treated as lost after this long without a message. */
  readonly silenceMs?: number
}

/** @returns a function that unsubscribes. */
export function listen<T>(path: string, listener: Listener<T>): () => void {
  let source: EventSource | undefined
  let timer: ReturnType<typeof setTimeout> | undefined
  let retryMs = RETRY_MS.first

  function next(step?: () => void, ms?: number): void {
    clearTimeout(timer)
    if (step && ms) timer = setTimeout(step, ms)
  }
  function close(): void {
    source?.close()
    next()
  }
  function lost(): void {
    // The server rejected the stream, so the session may have expired.
    if (source?.readyState === EventSource.CLOSED) checkSession().catch((error) => console.debug('cannot check the session', error))
    close()
    listener.onLost?.()
    next(open, retryMs)
    retryMs = Math.min(RETRY_MS.max, retryMs * 2)
  }
  function open(): void {
    close()
    if (document.hidden) return
    let count = 0
    source = new EventSource(apiUrl(path))
    source.onerror = lost
    source.onmessage = ({ data }) => {
      retryMs = RETRY_MS.first
      next(lost, listener.silenceMs)
      listener.onMessage(JSON.parse(data), count++ === 0)
    }
    next(lost, listener.silenceMs)
  }

  document.addEventListener('visibilitychange', open)
  open()
  return () => {
    document.removeEventListener('visibilitychange', open)
    close()
  }
}
