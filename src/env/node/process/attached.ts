// A helper process on the current runtime, which stays connected to its parent.
import { type ChildProcess, spawn } from 'node:child_process'
import { closeSync, readdirSync, readlinkSync, writeFileSync } from 'node:fs'
import { logUnless } from '../../../base/expected-errors.ts'
import { processLog } from '../../../base/log.ts'
import { runtimeWords } from '../runtime.ts'
import { ifInProc, isNotInProc } from './procfs.ts'

/** Starts a script with an IPC channel and a pipe for its standard error. The script receives 'disconnect' if this process exits. */
export const startAttached = (args: readonly string[], env: NodeJS.ProcessEnv): ChildProcess =>
  spawn(process.execPath, [...runtimeWords([]), ...args], { windowsHide: true, stdio: ['ignore', 'ignore', 'pipe', 'ipc'], env })

const STORE_FILE = /\/(?:store\.)?db\/[^/]+$/

/**
 * LevelDB lets child processes inherit its files, which then keep their space after a compaction has removed them. This closes them on
 * Linux. Call it only in a process that has opened no store.
 */
export function closeInheritedStores(): void {
  for (const fd of ifInProc(() => readdirSync('/proc/self/fd')) ?? [])
    if (STORE_FILE.test(ifInProc(() => readlinkSync(`/proc/self/fd/${fd}`)) ?? '')) closeSync(Number(fd))
}

/** Asks Linux to end this process before any other when memory runs out. */
export function yieldMemory(): void {
  try {
    writeFileSync('/proc/self/oom_score_adj', '1000')
  } catch (error) {
    // Other systems have no such file.
    logUnless(error, processLog, 'cannot adjust the OOM score', isNotInProc, 'EROFS')
  }
}
