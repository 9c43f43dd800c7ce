// Salvages a store that does not open: writes its readable records to a new store, and moves its files to a folder beside it.
//
// The new store is complete before any file moves, so a salvage that fails, as for lack of space, changes nothing.
// From then on, a marker in the store's folder names the step, so an interrupted salvage resumes, and nothing else opens the store meanwhile.
// The last marker holds the report until the loss is accepted: the keys that may be outdated in hexadecimal, the number of lost
// records after a minus sign, and then the description.
import { appendFileSync, createReadStream, mkdirSync, writeFileSync } from 'node:fs'
import { basename, dirname } from 'node:path'
import { createInterface } from 'node:readline'
import { SepiolaError } from '../../../../base/mod.ts'
import { isRecoveryFile, KV_FILE, RECOVERY_FOLDER, SALVAGE_FOLDER } from '../../../kv/files.ts'
import { MixedFiles } from '../../../kv/mixed-files.ts'
import type { KvOpenOptions } from '../../../types.ts'
import { isPresent, syncFile, syncFolder } from '../../files.ts'
import { loadLevel } from '../../level.ts'
import { entriesOf, removeContents, removeEmptyFolder, removeFile, renameOverSync } from '../../removal.ts'
import { codeOf } from '../../system.ts'
import { guard, kvError } from '../errors.ts'
import { logName, logNumbers } from '../names.ts'
import { StoreFolder } from '../protection/folder.ts'
import { readAround } from '../sectors.ts'
import { survivorsOf } from './merge.ts'
import { surveyStore } from './survey.ts'

type NamePattern = Pick<RegExp, 'test'>

const MOVING = 'SALVAGE-MOVING'
const REBUILDING = 'SALVAGE-REBUILDING'
const REPORT = 'SALVAGE-REPORT'
const RECOVERY_FILE = { test: isRecoveryFile }
const BATCH_BYTES = 1 << 20
const LOSSES_NAMED = 10

const originalsAt = (path: string, number: number): string => `${path}.damaged-${number}`
function lastOriginals(path: string): number {
  const prefix = basename(originalsAt(path, 0)).slice(0, -1)
  const numbers = entriesOf(dirname(path)).map(({ name }) => (name.startsWith(prefix) ? Number(name.slice(prefix.length)) : 0))
  return Math.max(0, ...numbers.filter(Number.isSafeInteger))
}

const filesIn = (folder: string, names: NamePattern): string[] =>
  entriesOf(folder).flatMap(({ name }) => (names.test(name) && ![MOVING, REBUILDING, 'LOCK'].includes(name) ? [name] : []))

/** Copies the readable bytes of a store's files. Unreadable pages become zeros. */
export function copyStore(path: string, to: string): void {
  for (const [inner, names] of [['', KV_FILE] as const, [`/${RECOVERY_FOLDER}`, RECOVERY_FILE] as const]) {
    mkdirSync(to + inner, { recursive: true, mode: 0o700 })
    for (const name of filesIn(path + inner, names)) copyReadable(`${path}${inner}/${name}`, `${to}${inner}/${name}`)
  }
}
export const copyReadable = (from: string, to: string): void => writeFileSync(to, readAround(from)?.bytes ?? '', { mode: 0o600 })

async function moveFiles(folder: string, names: NamePattern, to: string): Promise<void> {
  if (!isPresent(folder)) return
  mkdirSync(to, { recursive: true, mode: 0o700 })
  for (const name of filesIn(folder, names)) {
    try {
      renameOverSync(`${folder}/${name}`, `${to}/${name}`)
    } catch (error) {
      if (codeOf(error) !== 'EXDEV') throw error
      copyReadable(`${folder}/${name}`, `${to}/${name}`)
      await syncFile(`${to}/${name}`)
      await syncFolder(to)
      removeFile(`${folder}/${name}`)
    }
  }
  for (const changed of [to, dirname(to), folder]) await syncFolder(changed)
}

function discardStage(path: string): void {
  removeContents(`${path}/${SALVAGE_FOLDER}`, { files: KV_FILE })
  removeEmptyFolder(`${path}/${SALVAGE_FOLDER}`)
}

/** Writes the survivors of the store in `from` to a new store in `path`, with the report. @param originals where the damaged files will be. */
async function rebuild(from: string, path: string, originals: string): Promise<void> {
  const marker = `${path}/${REPORT}`
  mkdirSync(path, { mode: 0o700 })
  const earlier = readAround(`${from}/${REPORT}`)?.bytes
  writeFileSync(marker, earlier ? `${earlier}\n` : '', { mode: 0o600 })
  const survey = surveyStore(new StoreFolder(from))
  const Level = await loadLevel()
  const db = new Level<Uint8Array, Uint8Array>(path, { keyEncoding: 'view', valueEncoding: 'view' })
  await db.open()
  const counts = { kept: 0, outdated: 0 }
  try {
    let [batch, bytes, outdated] = [db.batch(), 0, '']
    const flush = async (): Promise<void> => {
      await batch.write()
      appendFileSync(marker, outdated)
      ;[batch, bytes, outdated] = [db.batch(), 0, '']
    }
    for (const { key, value, mayBeOutdated } of survivorsOf(survey)) {
      batch.put(key, value)
      counts.kept++
      counts.outdated += Number(mayBeOutdated)
      if (mayBeOutdated) outdated += `${key.toString('hex')}\n`
      bytes += key.length + value.length
      if (bytes >= BATCH_BYTES) await flush()
    }
    await flush()
  } finally {
    await db.close()
  }
  const more = survey.losses.length - LOSSES_NAMED
  const losses = [...survey.losses.slice(0, LOSSES_NAMED), ...(more > 0 ? [`${more} more files are damaged`] : [])]
  if (counts.outdated > 0) losses.push(`${counts.outdated} records may be outdated`)
  const text = `the database was rebuilt from ${counts.kept} readable records: ${losses.join('; ') || 'the files that are left show no damage, but cannot prove that they are complete'}`
  appendFileSync(marker, `-${survey.lostRecords}\n`)
  appendFileSync(marker, JSON.stringify(`${text}; the damaged files are in ${originals}`))
  for (const name of [REPORT, ...logNumbers(path).map(logName)]) await syncFile(`${path}/${name}`)
  await syncFolder(path)
}

async function salvage(path: string): Promise<void> {
  const has = (marker: string): boolean => isPresent(`${path}/${marker}`)
  const stage = `${path}/${SALVAGE_FOLDER}`
  const isResumed = has(MOVING) || has(REBUILDING)
  const originals = originalsAt(path, lastOriginals(path) + (isResumed ? 0 : 1))
  const moveOriginals = async (): Promise<void> => {
    await moveFiles(path, KV_FILE, originals)
    await moveFiles(`${path}/${RECOVERY_FOLDER}`, RECOVERY_FILE, `${originals}/${RECOVERY_FOLDER}`)
    renameOverSync(`${path}/${MOVING}`, `${path}/${REBUILDING}`)
    await syncFolder(path)
  }
  discardStage(path)
  if (has(MOVING)) await moveOriginals()
  if (isResumed) for (const name of filesIn(path, KV_FILE)) removeFile(`${path}/${name}`)
  try {
    await rebuild(isResumed ? originals : path, stage, originals)
    if (!isResumed) {
      mkdirSync(originals, { mode: 0o700 })
      await syncFolder(dirname(path))
      writeFileSync(`${path}/${MOVING}`, '', { mode: 0o600 })
    }
  } catch (error) {
    discardStage(path)
    if (!isResumed && !has(MOVING)) removeEmptyFolder(originals)
    throw error
  }
  await syncFolder(path)
  if (has(MOVING)) await moveOriginals()
  await moveFiles(stage, KV_FILE, path)
  discardStage(path)
  removeFile(`${path}/${REBUILDING}`)
  await syncFolder(path)
}

async function report(path: string, { onDamage, onOutdated, onLostRecords }: KvOpenOptions): Promise<void> {
  for await (const line of createInterface({ input: createReadStream(`${path}/${REPORT}`) })) {
    if (/^[0-9a-f]+$/.test(line)) onOutdated?.(Buffer.from(line, 'hex'))
    else if (/^-\d+$/.test(line)) onLostRecords?.(Number(line.slice(1)))
    else if (line.startsWith('"') && line.endsWith('"')) onDamage?.(JSON.parse(line))
  }
}

/**
 * Opens a store, and salvages it first if it is damaged and the options allow that.
 * @param what the operation, for errors. @param open opens the store as it is.
 */
export async function openOrSalvage<T>(
  path: string,
  what: string,
  options: KvOpenOptions,
  open: (options: KvOpenOptions) => Promise<T>,
): Promise<T> {
  const refusal = (why: string): SepiolaError => new SepiolaError('EIO', `${what}: ${why}`, { retriable: false })
  const hasMarker = (marker: string): boolean => {
    try {
      return isPresent(`${path}/${marker}`)
    } catch (cause) {
      throw kvError(what, cause)
    }
  }
  const finish = async (given: KvOpenOptions): Promise<T> => {
    const hasReport = hasMarker(REPORT)
    if (hasReport && !options.onDamage && !options.salvage) throw refusal('it has been salvaged, but the loss has not been accepted')
    const opened = await open(given)
    if (hasReport) await guard(what, report(path, options))
    if (hasReport && options.acceptDamage) removeFile(`${path}/${REPORT}`)
    return opened
  }
  const isInterrupted = [MOVING, REBUILDING].some(hasMarker)
  if (isInterrupted && !options.salvage) throw refusal('its salvage was interrupted')
  if (!options.salvage) return finish(options)
  try {
    // LevelDB would open a store with a gap in its log, but would drop readable records and remove the log.
    if (!isInterrupted) return await finish({ ...options, onDamage: undefined })
  } catch (error) {
    if (!(error instanceof SepiolaError) || (error.code !== 'EIO' && !(error instanceof MixedFiles))) throw error
  }
  await guard(what, salvage(path))
  return finish(options)
}
