// What the librados contract runs against, and helpers for its tests.
import { fromUtf8 } from '../../../src/base/mod.ts'
import { type Rados, RadosError, type RadosIoCtx } from '../../../src/librados/mod.ts'

export interface Scene {
  readonly rados: Rados
  /** A second client. */
  readonly other: Rados
  /** A namespace of its own for each test, in a pool with four PGs. */
  readonly io: RadosIoCtx
  /** The same namespace, through the second client. */
  readonly otherIo: RadosIoCtx
  /** Opens another connection, which the caller closes. */
  connect(): Promise<Rados>
  /** Creates a pool with one PG. */
  newPool(name: string): Promise<RadosIoCtx>
}

/** Resolves to the code with which a call fails, or to 'ok'. */
export const codeOf = (call: Promise<unknown>): Promise<string> =>
  call.then(
    () => 'ok',
    (error) => (error instanceof RadosError ? error.code : Promise.reject(error)),
  )
export const textOf = async (read: Promise<Uint8Array>): Promise<string> => fromUtf8(await read)
export const textPairs = (pairs: Iterable<readonly [string, Uint8Array]>): string[] =>
  [...pairs].map(([key, value]) => `${key}=${fromUtf8(value)}`)
