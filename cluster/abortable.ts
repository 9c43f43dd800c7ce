// The `signal` option of the public calls that can wait.
import { type AbortOptions, signalOf, untilAborted } from '../src/base/mod.ts'
import { isDaemonName, refuseName } from './faults/misplaced-names.ts'

export { runUnlessAborted as abortable } from '../src/base/mod.ts'

/** As `abortable`, but the work begins even if the signal has aborted. A test's signal has usually aborted when the test must clean up. */
export async function cleanUp(options: AbortOptions | undefined, work: () => Promise<void>): Promise<void> {
  return untilAborted(signalOf(options), work())
}

/** `kill` takes its options after the process signal, or in its place. @throws SepiolaError EINVAL for a second name. */
export function killArguments(
  second: NodeJS.Signals | AbortOptions | undefined,
  third: AbortOptions | undefined,
): [NodeJS.Signals, AbortOptions | undefined] {
  refuseName('kill', isDaemonName(second) ? second : third)
  return typeof second === 'object' && second ? ['SIGKILL', second] : [second ?? 'SIGKILL', third]
}
