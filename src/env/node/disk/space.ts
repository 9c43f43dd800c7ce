// The size and the free space of a file system, in bytes.
//
// statfs(2) counts blocks in f_frsize. f_bsize is only the preferred size of a transfer: virtiofs reports 1 MiB and counts in 4 KiB.
import { spawnSync } from 'node:child_process'
import { type StatsFs, statSync } from 'node:fs'
import { logUnless } from '../../../base/expected-errors.ts'
import { processLog } from '../../../base/log.ts'
import { type System, thisSystem } from '../system.ts'

const PAGE_BYTES = 4096
/** The statfs type of all FUSE file systems, including virtiofs. */
const FUSE = 0x65735546

const unitsByDevice = new Map<number, number | undefined>()

/** Asks the `stat` program of coreutils or BusyBox for f_frsize, once per file system. */
function askForUnit(path: string): number | undefined {
  const { dev } = statSync(path)
  if (!unitsByDevice.has(dev)) {
    unitsByDevice.set(dev, undefined)
    const unit = Number(spawnSync('stat', ['-f', '-c', '%S', '--', path], { encoding: 'latin1', timeout: 5000 }).stdout)
    if (unit > 0) unitsByDevice.set(dev, unit)
  }
  return unitsByDevice.get(dev)
}

function unitOf(path: string, { frsize, bsize, type }: StatsFs & { frsize?: number }, system: System, ask: typeof askForUnit): number {
  if (frsize) return frsize
  // Older versions of Node omit f_frsize. Only on Linux do they report a size other than the unit.
  if (system !== 'linux' || bsize <= PAGE_BYTES) return bsize
  const likely = type === FUSE ? PAGE_BYTES : bsize
  try {
    return ask(path) ?? likely
  } catch (error) {
    logUnless(error, processLog, `cannot find the block size of ${path}`, 'NotCapable', 'ERR_ACCESS_DENIED')
    return likely // The runtime does not allow child processes.
  }
}

/** @param found the result of statfs for the path. */
export function spaceOf(path: string, found: StatsFs, system = thisSystem, ask = askForUnit): { totalBytes: number; freeBytes: number } {
  const unit = unitOf(path, found, system, ask)
  return { totalBytes: found.blocks * unit, freeBytes: found.bavail * unit }
}
