// Server-Sent Events: keeps a response open and pushes events into it.
import { clearInterval, setInterval } from 'node:timers'
import type { Call } from './route.ts'

export interface EventStream {
  send(event: string, data: unknown): void
}

/** Proxies close a response that is idle for a minute. */
const KEEP_ALIVE_MS = 15_000
/** A reader that lags by more than this is disconnected. It then reconnects and starts from the current state. */
const UNREAD_BYTES_MAX = 16 << 20

/** Starts an event stream, which lasts until the call's signal aborts. */
export function eventStream({ response, signal }: Call): EventStream {
  const write = (text: string): void => {
    if (response.writableLength > UNREAD_BYTES_MAX) response.destroy()
    else if (!signal.aborted) response.write(text)
  }
  // The last header disables buffering in nginx.
  response.writeHead(200, { 'content-type': 'text/event-stream', 'cache-control': 'no-store, no-transform', 'x-accel-buffering': 'no' })
  write('retry: 1000\n\n')
  if (!signal.aborted) {
    const timer = setInterval(() => write(':\n\n'), KEEP_ALIVE_MS)
    signal.addEventListener('abort', () => clearInterval(timer))
  }
  return { send: (event, data) => write(`event: ${event}\ndata: ${JSON.stringify(data)}\n\n`) }
}
