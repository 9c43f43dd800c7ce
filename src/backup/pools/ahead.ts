// Concurrent work on a stream whose order must be kept.

/** Yields the results in item order, computing at most `limit` of them ahead. When it ends, also by an error, no work is left running. */
export async function* inOrder<T, R>(
  items: AsyncIterable<T> | Iterable<T>,
  limit: number,
  make: (item: T) => Promise<R>,
): AsyncGenerator<R> {
  const ahead: Promise<R>[] = []
  try {
    for await (const item of items) {
      const made = make(item)
      // A failure is thrown when its result is due.
      made.catch(() => {})
      ahead.push(made)
      if (ahead.length >= limit) yield await (ahead.shift() as Promise<R>)
    }
    while (ahead.length > 0) yield await (ahead.shift() as Promise<R>)
  } finally {
    await Promise.allSettled(ahead)
  }
}
