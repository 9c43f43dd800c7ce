// Detects unused memory, into which the page cache can grow without displacing anything.
import { readFileSync } from 'node:fs'
import { performance } from 'node:perf_hooks'
import { logUnless } from '../../../base/expected-errors.ts'
import { processLog } from '../../../base/log.ts'
import { isNotInProc } from '../process/procfs.ts'

/** A stream of a second or two must fit, because a reading is reused that long. */
const FREE_BYTES_MIN = 1 << 30
const KEPT_MS = 500

/** Returns the memory that neither programs nor the cache use, on the machine and within this process's cgroup. It is 0 without /proc. */
function unusedBytes(): number {
  try {
    const [, kib] = /^MemFree: +(\d+) kB/m.exec(readFileSync('/proc/meminfo', 'latin1')) ?? []
    return Math.min(Number(kib ?? 0) * 1024, process.availableMemory())
  } catch (error) {
    logUnless(error, processLog, 'cannot measure the free memory', isNotInProc)
    return 0
  }
}

let known = { isFree: false, untilMs: 0 }

export function isMemoryFree(): boolean {
  const now = performance.now()
  if (now >= known.untilMs) known = { isFree: unusedBytes() >= FREE_BYTES_MIN, untilMs: now + KEPT_MS }
  return known.isFree
}
