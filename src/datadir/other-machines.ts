// The file others.json, which exists while the cluster has other machines and lists the addresses of all monitors. Daemons update it when
// the monmap changes. At its next start the machine therefore knows, before any monitor replies, that other machines exist and where the
// monitors are.
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { isMissingPath, logUnless, processLog } from '../base/mod.ts'
import { removeWithCopy } from './copies/copy-file.ts'
import { readSmallFile } from './copies/small-files.ts'
import { writeFileDurably } from './files.ts'

const pathIn = (dir: string): string => join(dir, 'others.json')

export const hasOtherMachines = (dir: string): boolean => existsSync(pathIn(dir))

/** Returns an empty list if the file is missing or damaged. cluster.json still has the addresses from the last start. */
export function recordedMonHosts(dir: string): string[] {
  if (!hasOtherMachines(dir)) return []
  try {
    return (JSON.parse(readSmallFile(pathIn(dir)).toString()) as { monHosts: string[] }).monHosts.filter((one) => typeof one === 'string')
  } catch (error) {
    logUnless(error, processLog, `cannot read ${pathIn(dir)}`, isMissingPath)
    return []
  }
}

/** @param monHosts undefined if this is the only machine. */
export function recordOtherMachines(dir: string, monHosts: readonly string[] | undefined): void {
  if (!monHosts) removeWithCopy(pathIn(dir))
  else if (recordedMonHosts(dir).join() !== monHosts.join())
    writeFileDurably(pathIn(dir), `${JSON.stringify({ formatVersion: 1, monHosts })}\n`)
}
