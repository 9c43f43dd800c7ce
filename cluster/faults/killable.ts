// A killable Env, for daemons that share one process.
import { allEnded, isInterruption, logFailure, processLog } from '../../src/base/mod.ts'
import type { Connection, Disk, DiskFile, Env, Kv, Listener, TimerHandle } from '../../src/env/mod.ts'

/**
 * Wraps an Env so that an in-process daemon can be killed like a process. After `kill()`, none of its timers, connections, disk calls or
 * store calls has any effect or completes. As with SIGKILL, data that was already handed to the operating system is kept.
 */
export function killable(env: Env): {
  env: Env
  kill(): Promise<void>
  setPaused(paused: boolean): void
  whilePaused(): Promise<void> | undefined
} {
  let alive = true
  let paused = false
  const parked: (() => void)[] = []
  const cleanups = new Set<() => void | Promise<void>>()
  const inFlight = new Set<Promise<unknown>>()
  const never = <T>(): Promise<T> => new Promise<T>(() => {})
  const run = (callback: () => void): void => {
    if (!alive) return
    if (paused) parked.push(callback)
    else callback()
  }
  const whileAlive = <T>(start: () => Promise<T>): Promise<T> => {
    if (!alive) return never()
    return new Promise<T>((resolve, reject) => {
      start().then(
        (value) => run(() => resolve(value)),
        (error) => run(() => reject(error)),
      )
    })
  }
  /**
   * Wraps calls that acquire or release a resource. A kill waits for them, so that the restarted daemon finds its store, lock and port
   * free.
   */
  const holding = <T>(start: () => Promise<T>): Promise<T> =>
    whileAlive(() => {
      const call = start().finally(() => inFlight.delete(call))
      inFlight.add(call)
      return call
    })
  const track = (timer: TimerHandle): TimerHandle => {
    const cancel = (): void => {
      cleanups.delete(cancel)
      timer.cancel()
    }
    cleanups.add(cancel)
    return { cancel }
  }
  const after = (delayMs: number, callback: () => void): TimerHandle => {
    const timer = track(
      env.timers.after(delayMs, () => {
        timer.cancel() // stop tracking a timer that has fired
        run(callback)
      }),
    )
    return timer
  }
  const guard = (inner: Connection): Connection => {
    const destroy = (): void => inner.destroy()
    cleanups.add(destroy)
    const connection: Connection = {
      remote: inner.remote,
      mustEncrypt: inner.mustEncrypt,
      isForDaemonsOnly: inner.isForDaemonsOnly,
      isLocal: inner.isLocal,
      get bufferedBytes() {
        return inner.bufferedBytes
      },
      onData: undefined,
      onDrain: undefined,
      onClose: undefined,
      write: (chunks, sent) => alive && inner.write(chunks, sent && (() => run(sent))),
      pause: () => inner.pause(),
      resume: () => inner.resume(),
      end: () => inner.end(),
      destroy: (error) => inner.destroy(error),
    }
    inner.onData = (chunk) => {
      const kept = paused ? chunk.slice() : chunk
      run(() => connection.onData?.(kept))
    }
    // While chunks are parked, the next bytes on the socket are not the bytes that the receiver expects next.
    inner.place = () => (paused ? undefined : connection.place?.())
    inner.onDrain = () => run(() => connection.onDrain?.())
    inner.onClose = (error) => {
      cleanups.delete(destroy)
      run(() => connection.onClose?.(error))
    }
    return connection
  }
  const guardFile = (file: DiskFile): DiskFile => {
    const close = (): Promise<void> => file.close()
    cleanups.add(close)
    return {
      read: (offset, length, into) => whileAlive(() => file.read(offset, length, into)),
      write: (offset, chunks, isBulk) => whileAlive(() => file.write(offset, chunks, isBulk)),
      sync: () => whileAlive(() => file.sync()),
      truncate: (size) => whileAlive(() => file.truncate(size)),
      size: () => whileAlive(() => file.size()),
      isDetached: () => whileAlive(async () => (await file.isDetached?.()) ?? false),
      close: () => {
        cleanups.delete(close)
        return holding(close)
      },
    }
  }
  const guardKv = (kv: Kv): Kv => {
    const close = (): Promise<void> => kv.close()
    const readText = kv.readText?.bind(kv)
    cleanups.add(close)
    return {
      get: (key) => kv.get(key),
      verify: () => kv.verify?.(),
      voucherKey: kv.voucherKey,
      isDetached: () => whileAlive(async () => (await kv.isDetached?.()) ?? false),
      getMany: (keys) => whileAlive(() => kv.getMany(keys)),
      batch: (ops, options) => whileAlive(() => kv.batch(ops, options)),
      async *iterate(range) {
        for await (const entry of kv.iterate(range)) {
          if (!alive) await never()
          yield entry
        }
      },
      ...(readText && { readText: (range) => whileAlive(() => readText(range)) }),
      deleteRange: (range) => whileAlive(() => kv.deleteRange(range)),
      approximateSize: (range) => whileAlive(() => kv.approximateSize(range)),
      compact: (range) => whileAlive(async () => kv.compact?.(range)),
      close: () => {
        cleanups.delete(close)
        return holding(close)
      },
    }
  }
  const disk: Disk = {
    open: (path, mode) => holding(() => env.disk.open(path, mode).then(guardFile)),
    mkdir: (path) => whileAlive(() => env.disk.mkdir(path)),
    list: (path) => whileAlive(() => env.disk.list(path)),
    stat: (path) => whileAlive(() => env.disk.stat(path)),
    rename: (from, to) => whileAlive(() => env.disk.rename(from, to)),
    unlink: (path) => whileAlive(() => env.disk.unlink(path)),
    removeTree: (path) => whileAlive(() => env.disk.removeTree(path)),
    syncDirectory: (path) => whileAlive(() => env.disk.syncDirectory(path)),
    space: (path) => whileAlive(() => env.disk.space(path)),
    lock: (path) =>
      holding(async () => {
        const lock = await env.disk.lock(path)
        const release = (): Promise<void> => lock.release()
        cleanups.add(release)
        return {
          release(): Promise<void> {
            cleanups.delete(release)
            return lock.release()
          },
        }
      }),
  }
  const killed: Env = {
    clock: env.clock,
    random: env.random,
    log: env.log,
    rare: env.rare,
    ...(env.isBackground ? { isBackground: true } : {}),
    ...(env.machine ? { machine: env.machine } : {}),
    ...(env.loadPerCpu ? { loadPerCpu: env.loadPerCpu } : {}),
    ...(env.tracing ? { tracing: env.tracing } : {}),
    timers: {
      after: (delayMs, callback) => (alive ? after(delayMs, callback) : { cancel() {} }),
      every: (intervalMs, callback) => (alive ? track(env.timers.every(intervalMs, () => !paused && run(callback))) : { cancel() {} }),
      soon: (callback) => alive && env.timers.soon(() => run(callback)),
    },
    network: {
      listen: (at, onConnection) =>
        holding(async (): Promise<Listener> => {
          const listener = await env.network.listen(at, (connection) => (alive ? onConnection(guard(connection)) : connection.destroy()))
          const close = (): Promise<void> => listener.close()
          cleanups.add(close)
          return {
            endpoint: listener.endpoint,
            close(): Promise<void> {
              cleanups.delete(close)
              return listener.close()
            },
          }
        }),
      connect: (to, options) =>
        whileAlive(async () => {
          const connection = await env.network.connect(to, options)
          if (!alive) connection.destroy()
          return connection
        }).then(guard),
    },
    disk,
    kv: { open: (path, options) => holding(() => env.kv.open(path, options).then(guardKv)) },
  }
  return {
    env: killed,
    setPaused(next): void {
      paused = next
      if (!paused) for (const callback of parked.splice(0)) run(callback)
    },
    /** For work that bypasses the Env, such as HTTP. */
    whilePaused: () => (paused ? new Promise((resolve) => run(resolve)) : undefined),
    async kill(): Promise<void> {
      alive = false
      parked.length = 0
      const cleanUp = (): Promise<unknown> => {
        const all = [...cleanups]
        cleanups.clear()
        return allEnded([
          ...inFlight,
          ...all
            .map(async (cleanup) => cleanup())
            .map((done) => done.catch(logFailure(processLog, 'cannot release a resource of a killed daemon', isInterruption))),
        ])
      }
      await cleanUp()
      // Close the resources that were still being opened during the first pass.
      await cleanUp()
    },
  }
}
