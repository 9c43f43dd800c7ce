// Finds the OSDs and monitors of a data directory that may be damaged, so that cluster.json cannot be relied on.
import { statSync } from 'node:fs'
import { basename } from 'node:path'
import { SepiolaError } from '../base/mod.ts'
import { entriesOf, fileError } from '../env/node/mod.ts'
import { DAEMON_FOLDER } from './daemon-folder.ts'
import { daemonsOf, readLayout } from './layout.ts'
import { isOfServer } from './server-folder.ts'

function listedIn(dir: string): string[] {
  try {
    return daemonsOf(readLayout(dir)).map(({ name }) => name)
  } catch (error) {
    if (error instanceof SepiolaError) return []
    throw error
  }
}

function foldersIn(dir: string): string[] | undefined {
  try {
    if (!statSync(dir, { throwIfNoEntry: false })?.isDirectory()) return undefined
    return entriesOf(dir).flatMap((entry) => (DAEMON_FOLDER.test(entry.name) && !entry.isFile() ? entry.name : []))
  } catch (cause) {
    const isOwn = DAEMON_FOLDER.test(basename(dir)) || isOfServer(dir)
    throw fileError(`cannot read ${dir}`, cause, isOwn ? dir : undefined)
  }
}

/** Returns the names of the OSDs and then of the monitors, whether or not their folders exist. It changes nothing. */
export function daemonsWithStores(dir: string): string[] {
  const folders = foldersIn(dir)
  if (!folders) return []
  const names = [...new Set([...listedIn(dir), ...folders])].sort((a, b) => a.localeCompare(b, 'en', { numeric: true }))
  return ['osd.', 'mon.'].flatMap((kind) => names.filter((name) => name.startsWith(kind)))
}
