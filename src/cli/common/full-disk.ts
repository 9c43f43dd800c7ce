// Explains why a command gets no answer from a local cluster whose disk is full: the monitors then wait for space, and cannot report it themselves.
import { setTimeout as sleep } from 'node:timers/promises'
import type { CliIo } from './io.ts'

const CHECK_EVERY_MS = 3000

/** Prints at most one line, and only while the command still runs. */
export async function noteFullDisk(dir: string, io: Pick<CliIo, 'err'>, over: AbortSignal): Promise<void> {
  for (;;) {
    await sleep(CHECK_EVERY_MS, undefined, { ref: false })
    if (over.aborted) return
    const note = (await import('../../datadir/access.ts')).fullDiskNote(dir)
    if (note !== undefined && !over.aborted) return io.err(`note: ${note}`)
  }
}
