// The error of a connection attempt that has timed out, which is the same in every environment.
import { SepiolaError } from '../base/mod.ts'
import type { Endpoint } from './types.ts'

export const connectTimeoutError = ({ host, port }: Endpoint, timeoutMs: number): SepiolaError =>
  new SepiolaError('ETIMEDOUT', `connecting to ${host}:${port} timed out after ${timeoutMs} ms`)
