// Listens to an event stream of the server. It is closed while the tab is hidden (browsers allow an origin six connections), and opened again after a loss.
import { apiUrl, checkSession } from '../kit/mod.ts'

const RETRY_MS = { first: 1000, max: 8000 }

interface Listener<T> {
  /** @param isFirst of its connection. */
  onMessage(message: T, isFirst: boolean): void
  onLost?(): void
  /** A stream that says nothing for so long is lost. */
  readonly silenceMs?: number
}

/** @returns what ends it. */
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
    // The server has refused it: the session may be over.
    if (source?.readyState === EventSource.CLOSED) checkSession().catch(() => {})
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
