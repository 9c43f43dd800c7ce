// Tells the daemons of a server when it is resting, so that they look for work less often (`everyUnlessResting` in src/env/scheduling/ticks.ts).
// A server rests once no daemon has read or written its store, or answered another process, for a while. A daemon that does either wakes
// all the others, also on other threads, by their next tick.
import type { Clock, Env } from '../../src/env/mod.ts'
import { countUse, hasNotice, usesOf } from './server-notice.ts'

/** Longer than the monitor waits for an OSD that hangs, so that a hang during a request is noticed as soon as in a busy server. */
const REST_AFTER_MS = 45_000

/** Returns a function that tells whether the server is resting. Call it regularly, because it dates a use by the call that first sees it. */
export function restingTest(notice: SharedArrayBuffer, clock: Pick<Clock, 'monotonic'>): () => boolean {
  let seen = { uses: usesOf(notice), atMs: clock.monotonic() }
  return () => {
    const uses = usesOf(notice)
    const nowMs = clock.monotonic()
    // A notice means that a daemon is not working, and its recovery must not be delayed.
    if (uses !== seen.uses || hasNotice(notice)) seen = { uses, atMs: nowMs }
    return nowMs - seen.atMs >= REST_AFTER_MS
  }
}

/** @param env its files, stores and connections must be plain objects, as those of `killable` are. */
export function withResting(env: Env, notice: SharedArrayBuffer): Env {
  const noteUse = countUse(notice)
  const counted =
    <Args extends unknown[], Result>(call: (...args: Args) => Result) =>
    (...args: Args): Result => {
      noteUse()
      return call(...args)
    }
  return {
    ...env,
    isResting: restingTest(notice, env.clock),
    disk: {
      ...env.disk,
      open: (path, mode) => env.disk.open(path, mode).then((file) => ({ ...file, read: counted(file.read), write: counted(file.write) })),
    },
    kv: { open: (path, options) => env.kv.open(path, options).then((kv) => ({ ...kv, batch: counted(kv.batch) })) },
    network: {
      ...env.network,
      listen: (at, onConnection) =>
        env.network.listen(at, (connection) => {
          if (!connection.isLocal) connection.write = counted(connection.write)
          onConnection(connection)
        }),
    },
  }
}
