// The name `localhost` resolves to 127.0.0.1 and to ::1, and many clients try only one of them. A server that listens on one therefore
// listens on the other too.

/** Returns the loopback address that a listener on `address` does not cover, or undefined if it covers both or neither. */
export const otherLoopback = (address: string): string | undefined =>
  address === '127.0.0.1' || address === '0.0.0.0' ? '::1' : address === '::1' ? '127.0.0.1' : undefined

export const isLoopback = (host: string): boolean => host === 'localhost' || host === '::1' || /^(::ffff:)?127\.[\d.]+$/.test(host)
