// The deadline of a wait for the monitors, in either protocol.
import { causedBy } from '../../base/causes.ts'
import { SepiolaError } from '../../base/mod.ts'
import type { Deadline } from '../../env/mod.ts'

/** @param timeoutMs 0 means no timeout. @param describe returns the message of the error ETIMEDOUT. */
export const monitorDeadline = (timeoutMs: number, signal: AbortSignal | undefined, describe: () => string): Deadline<never> => ({
  ms: timeoutMs > 0 ? timeoutMs : undefined,
  signal,
  late() {
    throw causedBy(new SepiolaError('ETIMEDOUT', describe()), { kind: 'no-monitor' })
  },
})
