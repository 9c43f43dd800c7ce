// others.json: there while other machines are part of the cluster, with the addresses of all monitors. Daemons keep it as they hear of changes, so that a
// machine knows at its next start, before any monitor answers, that it is not alone and whom to ask.
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { removeFile } from '../env/node/mod.ts'
import { writeFileDurably } from './files.ts'

const pathIn = (dir: string): string => join(dir, 'others.json')

export const hasOtherMachines = (dir: string): boolean => existsSync(pathIn(dir))

/** None where the file is missing or damaged: cluster.json has those of the last start. */
export function recordedMonHosts(dir: string): string[] {
  if (!hasOtherMachines(dir)) return []
  try {
    return (JSON.parse(readFileSync(pathIn(dir), 'utf8')) as { monHosts: string[] }).monHosts.filter((one) => typeof one === 'string')
  } catch {
    return []
  }
}

/** @param monHosts undefined: this machine is the only one. */
export function recordOtherMachines(dir: string, monHosts: readonly string[] | undefined): void {
  if (!monHosts) removeFile(pathIn(dir))
  else if (recordedMonHosts(dir).join() !== monHosts.join())
    writeFileDurably(pathIn(dir), `${JSON.stringify({ formatVersion: 1, monHosts })}\n`)
}
