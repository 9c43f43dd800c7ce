// What the benchmark has started, so that it is stopped however the run ends.

const pending = new Set<() => Promise<void>>()

/** Registers `stop` for `stopAll`. @returns a function that runs it earlier. It runs only once. */
export function stopLater(stop: () => Promise<void>): () => Promise<void> {
  let stopping: Promise<void> | undefined
  const once = (): Promise<void> => (stopping ??= stop().finally(() => pending.delete(once)))
  pending.add(once)
  return once
}

/** Stops the newest first, also what is started meanwhile, and continues after a failure. */
export async function stopAll(): Promise<void> {
  while (pending.size > 0) for (const stop of [...pending].toReversed()) await stop().catch((error) => process.stderr.write(`${error}\n`))
}
