// The Processes interface: unique names for processes, and a check whether a named process has exited.
import { readFileSync, readlinkSync } from 'node:fs'
import { logUnless } from '../../base/expected-errors.ts'
import { processLog } from '../../base/log.ts'
import type { Processes } from '../types.ts'
import { hasExited } from './process/identity.ts'
import { isNotInProc, processStat } from './process/procfs.ts'
import { thisSystem } from './system.ts'

function bootId(): string | undefined {
  try {
    return /^[\w-]+$/.exec(readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim())?.[0]
  } catch (error) {
    return logUnless(error, processLog, 'cannot read the boot id', isNotInProc)
  }
}
/** Identifies this boot of the kernel. Containers on one kernel share it, and machines with the same hostname do not. */
export const thisBoot = bootId()

/** Identifies this boot and this pid namespace. Elsewhere, the same pid is a different process. */
function placeOfPids(): string | undefined {
  try {
    const [, space] = /^pid:\[(\d+)\]$/.exec(readlinkSync('/proc/self/ns/pid')) ?? []
    return thisBoot !== undefined && space !== undefined ? `${thisBoot}:${space}` : undefined
  } catch (error) {
    return logUnless(error, processLog, 'cannot read the pid namespace', isNotInProc)
  }
}
const place = placeOfPids()
/** One word that two processes share if a pid means the same to both. Only Linux has pid namespaces. */
export const pidNamespace = place ?? thisSystem

function nameOf(pid: number): string {
  try {
    return place === undefined ? '' : `${place}:${pid}:${processStat(pid).startTime}`
  } catch (error) {
    logUnless(error, processLog, 'cannot read the state of a process', isNotInProc)
    return ''
  }
}

const callbacks = new Set<() => void>()
/** One listener for all callbacks, because Node warns about many listeners. */
function atExit(): void {
  for (const callback of [...callbacks].reverse()) {
    try {
      callback()
    } catch (error) {
      // The process is exiting anyway, and the remaining callbacks must still run.
      logUnless(error, processLog, 'a cleanup failed at exit')
    }
  }
}

export const nodeProcesses: Processes = {
  self: nameOf(process.pid),
  pid: process.pid,
  isGone(name) {
    // A caller may append its own words to a name.
    const [, at, pid, startTime] = /^([\w-]+:\d+):(\d{1,10}):(\d+)$/.exec(name.split(' ', 1)[0] as string) ?? []
    return place !== undefined && at === place && startTime !== undefined && hasExited({ pid: Number(pid), startTime }, 'linux')
  },
  find(pid, library) {
    try {
      return Number.isSafeInteger(pid) && readFileSync(`/proc/${pid}/maps`, 'latin1').includes(`/${library}.`) ? nameOf(pid) : ''
    } catch (error) {
      logUnless(error, processLog, 'cannot list the libraries of a process', isNotInProc)
      return ''
    }
  },
  onExit(callback) {
    if (callbacks.size === 0) process.on('exit', atExit)
    callbacks.add(callback)
    return () => {
      if (callbacks.delete(callback) && callbacks.size === 0) process.off('exit', atExit)
    }
  },
}
