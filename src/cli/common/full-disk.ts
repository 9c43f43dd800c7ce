// A notice that explains why a local cluster with a full disk does not respond. Its monitors are waiting for space and cannot report that
// themselves.
import { setTimeout as sleep } from 'node:timers/promises'
import type { CliIo } from './io.ts'

const CHECK_EVERY_MS = 3000

/** Prints at most one line, and only while the command is still running. */
export async function noteFullDisk(dir: string, io: Pick<CliIo, 'err'>, over: AbortSignal): Promise<void> {
  for (;;) {
    await sleep(CHECK_EVERY_MS, undefined, { ref: false })
    if (over.aborted) return
    const note = (await import('../../datadir/access.ts')).fullDiskNote(dir)
    if (note !== undefined && !over.aborted) return io.err(`note: ${note}`)
  }
}
