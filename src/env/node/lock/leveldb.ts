// Checks LevelDB's own kernel lock, fcntl(2) on the file LOCK, without changing the store. Every release holds this lock while a store is open.
import { existsSync, mkdtempSync, realpathSync, symlinkSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { logUnless } from '../../../base/expected-errors.ts'
import { processLog } from '../../../base/log.ts'
import { Lock } from '../../scheduling/lock.ts'
import { loadLevel } from '../level.ts'
import { removeEmptyFolder, removeFile } from '../removal.ts'
import { thisSystem } from '../system.ts'

/** Real paths of the stores that this process has open. A process loses an fcntl lock when it closes any descriptor of the file, so these are not probed. */
const storesOpenHere = new Set<string>()

/** LevelDB locks LOCK before it looks for a store, so opening an empty folder whose LOCK links to the store's fails with one of two errors. */
async function probeLock(store: string): Promise<boolean> {
  const lock = resolve(store, 'LOCK')
  if (thisSystem === 'windows' || !existsSync(lock)) return false
  const Level = await loadLevel()
  let probe: string | undefined
  try {
    probe = mkdtempSync(join(tmpdir(), 'sepiola-probe-'))
    symlinkSync(lock, join(probe, 'LOCK'))
    await new Level(probe, { createIfMissing: false }).open()
    return false
  } catch (error) {
    const { cause } = error as { cause?: { code?: string } }
    logUnless(error, processLog, `cannot probe ${lock}`, 'LEVEL_DATABASE_NOT_OPEN')
    return cause?.code === 'LEVEL_LOCKED'
  } finally {
    if (probe !== undefined) {
      for (const name of ['LOCK', 'LOG']) removeFile(join(probe, name))
      removeEmptyFolder(probe)
    }
  }
}

/** Another probe holds the lock for a moment, and so does a process that is exiting. */
const PROBES = 6
const PROBE_EVERY_MS = 40

/** Probes run one after the other, and never while this process opens the store: the end of a probe would release that lock. */
const probes = new Lock()

/** @param ifFree called with the store's real path, before any other probe runs. */
async function staysOpen(store: string, ifFree: (realPath: string) => void): Promise<boolean> {
  const realPath = realpathSync(store)
  const isOpen = async (): Promise<boolean> => {
    if (storesOpenHere.has(realPath) || (await probeLock(realPath))) return true
    ifFree(realPath)
    return false
  }
  for (let left = PROBES; await probes.run(isOpen); await sleep(PROBE_EVERY_MS)) if (--left === 0) return true
  return false
}

/** Whether any process, in any container, has the LevelDB store in this folder open. */
export const isStoreOpen = async (store: string): Promise<boolean> => existsSync(store) && staysOpen(store, () => {})

/**
 * Call this before reading or repairing a store's files. @returns a function to call once the store is closed, or undefined if it is open
 * elsewhere.
 */
export async function reserveStore(store: string): Promise<(() => void) | undefined> {
  let release: (() => void) | undefined
  await staysOpen(store, (realPath) => {
    storesOpenHere.add(realPath)
    release = () => void storesOpenHere.delete(realPath)
  })
  return release
}
