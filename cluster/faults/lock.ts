// Commands that change faults read a file and write it back. They take turns, so that no command undoes the change of another.
import { setTimeout as sleep } from 'node:timers/promises'
import { isExpected } from '../../src/base/mod.ts'
import { paths } from '../../src/datadir/layout.ts'
import { type HeldLock, takeLock } from '../../src/env/node/mod.ts'

/** Longer than a command waits for a daemon to apply its faults. */
const WAIT_MS = 60_000
const POLL_MS = 20

/** @throws SepiolaError EBUSY if another command keeps the lock, and the errors of the file system. */
export async function lockFaults(dir: string, signal?: AbortSignal): Promise<HeldLock> {
  for (const until = performance.now() + WAIT_MS; ; await sleep(POLL_MS, undefined, { signal })) {
    try {
      return await takeLock(`${paths.faults(dir)}.lock`)
    } catch (error) {
      if (!isExpected(error, 'EBUSY') || performance.now() > until) throw error
    }
  }
}
