// Checks the settings that a command was given, and reports a wrong value as a usage error.
import { type ClusterOptions, checkWords } from '../../../cluster/mod.ts'
import { UsageError } from '../common/io.ts'

/** Runs a check and rethrows its error as a UsageError. */
export async function asUsage(check: () => unknown): Promise<void> {
  try {
    await check()
  } catch (error) {
    throw new UsageError((error as Error).message)
  }
}

/** Rejects values that are invalid regardless of the machine and its files. @throws UsageError. */
export const checkUsage = (given: ClusterOptions): Promise<void> => asUsage(() => checkWords(given))
