// Type tests that hold for values of any realm. Jest, jsdom and node:vm have their own Uint8Array, Error and Promise, and some replace the globals,
// so `instanceof` gives wrong answers there. test/rules/realms.test.ts bans it for built-in classes.

const tagOf = (value: unknown): string => Object.prototype.toString.call(value)

/** Whether the value is a Uint8Array or a Buffer. */
export const isBytes = (value: unknown): value is Uint8Array =>
  value instanceof Uint8Array || (ArrayBuffer.isView(value) && (value as Uint8Array)[Symbol.toStringTag] === 'Uint8Array')

export const isError = (value: unknown): value is Error =>
  value instanceof Error || tagOf(value) === '[object Error]' || tagOf(value) === '[object DOMException]'

export const isPromise = <T>(value: T | Promise<T>): value is Promise<T> =>
  value instanceof Promise || typeof (value as Partial<Promise<T>> | null | undefined)?.then === 'function'

export const isAbortSignal = (value: unknown): value is AbortSignal =>
  typeof value === 'object' && value !== null && 'aborted' in value && typeof (value as AbortSignal).addEventListener === 'function'
