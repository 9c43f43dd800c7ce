// The arguments and the interrupts of a program. Loaded before all else, so it imports next to nothing.
import { readFileSync } from 'node:fs'
import { decodeName } from '../../base/text/byte-names.ts'

/**
 * The arguments as they were typed, with bytes escaped that are not UTF-8: Node makes U+FFFD of those, and two names would become one. Only Linux shows a
 * process its bytes; elsewhere file names are UTF-8 anyway.
 */
export function typedArguments(args: readonly string[]): readonly string[] {
  if (!args.some((arg) => arg.includes('\ufffd'))) return args
  try {
    // A NUL ends each, and Node's own come first.
    const all = decodeName(readFileSync('/proc/self/cmdline')).split('\0').slice(0, -1)
    return all.length > args.length ? all.slice(-args.length) : args
  } catch {
    return args
  }
}

/** Ctrl-C, the request to end, the end of the terminal, and Windows' Ctrl-Break, which is an event like any other elsewhere. */
export const INTERRUPTS = ['SIGINT', 'SIGTERM', 'SIGHUP', 'SIGBREAK'] as const

/** Once for each of them: the second of a kind ends the process. */
export function onInterrupt(callback: () => void): void {
  for (const signal of INTERRUPTS) process.once(signal, callback)
}
