// A limit for the calls of a file system client, which waits forever for a lost message.

/** Settles like `work`, or rejects with `message` after `limitMs`. */
export function answeredWithin(limitMs: number, message: string, work: Promise<void>): Promise<void> {
  const { promise, reject } = Promise.withResolvers<void>()
  const timer = setTimeout(() => reject(new Error(message)), limitMs)
  return Promise.race([work, promise]).finally(() => clearTimeout(timer))
}
