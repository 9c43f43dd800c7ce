// A program's arguments and interrupt signals. This file is loaded first, so it imports almost nothing.
import { readFileSync } from 'node:fs'
import { logUnless } from '../../base/expected-errors.ts'
import { processLog } from '../../base/log.ts'
import { decodeName } from '../../base/text/byte-names.ts'
import { isNotInProc } from './process/procfs.ts'

/**
 * Returns the arguments with non-UTF-8 bytes escaped. Node replaces such bytes with U+FFFD, which would make different names equal. Only
 * Linux exposes the original bytes. On other systems, file names are UTF-8 anyway.
 */
export function typedArguments(args: readonly string[]): readonly string[] {
  if (!args.some((arg) => arg.includes('\ufffd'))) return args
  try {
    // Each argument ends with a NUL, and Node's own arguments come first.
    const all = decodeName(readFileSync('/proc/self/cmdline')).split('\0').slice(0, -1)
    return all.length > args.length ? all.slice(-args.length) : args
  } catch (error) {
    logUnless(error, processLog, 'cannot read the bytes of the command line', isNotInProc)
    return args
  }
}

/**
 * Ctrl-C, a termination request, a closed terminal, and Ctrl-Break on Windows. On other systems SIGBREAK is just an event that never fires.
 */
export const INTERRUPTS = ['SIGINT', 'SIGTERM', 'SIGHUP', 'SIGBREAK'] as const

/** Calls back once per kind of signal. A second signal of the same kind terminates the process. */
export function onInterrupt(callback: () => void): void {
  for (const signal of INTERRUPTS) process.once(signal, callback)
}
