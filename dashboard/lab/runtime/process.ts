// `process` for a worker, with the only event that the simulator's checks use. A browser reports it a few events later than Node does.

type Listener = (reason: unknown) => void
const listeners = new Set<Listener>()
const scope = globalThis as unknown as EventTarget

scope.addEventListener('unhandledrejection', (event) => {
  if (listeners.size > 0) event.preventDefault()
  for (const listener of listeners) listener((event as Event & { readonly reason: unknown }).reason)
})

export const process = {
  /** Read when the gateway's HTTP server is loaded, although it never runs here. */
  versions: {},
  on: (_event: 'unhandledRejection', listener: Listener): void => void listeners.add(listener),
  off: (_event: 'unhandledRejection', listener: Listener): void => void listeners.delete(listener),
}
