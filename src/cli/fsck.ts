// `sepiola objectstore fsck`: checks or repairs the stores of stopped daemons, prints what it has found, and chooses the exit code.
import { existsSync, writeFileSync } from 'node:fs'
import { basename, join, resolve } from 'node:path'
import { fsckMonitor, isMonitorPath } from '../../cluster/provision/repair-monitor.ts'
import { isMissingPath, logUnless, processLog, SepiolaError } from '../base/mod.ts'
import { daemonContents, MARK } from '../datadir/contents.ts'
import { readSmallFile } from '../datadir/copies/small-files.ts'
import { DAEMON_FOLDER } from '../datadir/daemon-folder.ts'
import { osdFolderOn } from '../datadir/disks.ts'
import { assertPermitted } from '../datadir/permissions.ts'
import { isRefusedOutright, rehearse } from '../datadir/rehearsal.ts'
import { checkSmallFiles } from '../datadir/repair-files.ts'
import { dataDirectoryIn } from '../datadir/server-folder.ts'
import { daemonsWithStores } from '../datadir/stored-daemons.ts'
import type { Env } from '../env/mod.ts'
import { createNodeEnv } from '../env/node/mod.ts'
import type { Losses } from '../osd/mod.ts'
import type { CliIo } from './common/io.ts'
import { assertNotRootFor } from './common/owner.ts'

type Io = Pick<CliIo, 'out' | 'format'>

interface Problem {
  readonly kind: string
  readonly object?: string
  readonly detail: string
  readonly repaired: boolean
}
/** What fsck has found in one store. The JSON output is this object, with the further fields of the store's kind. */
interface Findings {
  readonly errors: readonly Problem[]
  /** Set by a repair that has finished. */
  readonly lost?: Losses
  readonly isLossListIncomplete?: true
}
interface StoreResult {
  readonly found: Findings
  /** The lines that the plain format prints after the errors. */
  readonly summary: string
  /** Whether the repair has given up records, or cannot rule that out. */
  readonly isLoss: boolean
}

const EXIT_ERRORS_REMAIN = 1
/** As for a backup or a salvage: the command has finished, but something is missing. */
const EXIT_LOSS = 3
const INCOMPLETE_LIST =
  'This list may be incomplete: fsck can name a lost object only while the log of its PG survives and mentions it. Compare your data with a backup.\n'

/** Damaged files alone do not prove that a record is lost. */
function afterLoss(errors: readonly Problem[]): string {
  const isProven = errors.some(({ kind, repaired }) => repaired && !['superblock', 'data', 'log', 'outdated'].includes(kind))
  const remedy = "If this OSD has the only replica of S3 data, start it and run 'sepiola bucket check --check-objects --fix'."
  return `${isProven ? 'Records were lost.' : 'Records may have been lost.'} ${remedy}\n`
}

export const jsonText = (value: unknown, { format }: Pick<Io, 'format'>): string =>
  `${JSON.stringify(value, undefined, format === 'json-pretty' ? 4 : undefined)}\n`

/** Returns the folder of the daemon that a path names. @throws SepiolaError if this user must not open its store. */
export function permittedFolder(given: string): string {
  const path = osdFolderOn(given)
  assertNotRootFor(`${path}/keyring`)
  const isOfDaemon = DAEMON_FOLDER.test(basename(path)) || existsSync(join(path, MARK))
  if (isOfDaemon) for (const contents of [daemonContents.osd, daemonContents.mon]) assertPermitted(path, contents)
  return path
}

/** Opening a store repairs its files if that loses nothing, even without `--repair`. */
export function reportingRepairs(onRepair: (what: string) => void): Env {
  const env = createNodeEnv()
  return { ...env, kv: { open: (path, options) => env.kv.open(path, { ...options, onRepair }) } }
}

/** @returns the error that the repair of an OSD would end with, if there is one. */
async function rehearseOsd(path: string): Promise<Problem | undefined> {
  if (await isRefusedOutright(join(path, 'db'))) return undefined
  return rehearse('osd', path, async (env, copy) => {
    let identity: Buffer | undefined
    try {
      identity = readSmallFile(join(path, 'osd.json'))
    } catch (error) {
      logUnless(error, processLog, `cannot read ${path}/osd.json`, isMissingPath, 'EIO')
    }
    if (identity) writeFileSync(join(copy, 'osd.json'), identity)
    const { fsckOsd, isFatal } = await import('../osd/mod.ts')
    const fatal = (await fsckOsd(env, copy, true, { skipsData: true })).errors.find(isFatal)
    return (
      fatal && { ...fatal, detail: `${fatal.detail.replaceAll(copy, () => path)}; the repair cannot succeed, so it has changed nothing` }
    )
  })
}

/** @param hasEarlierFailed the check of another store of the directory has failed, so a sound monitor stays as it is. */
async function checkStore(given: string, repair: boolean, hasEarlierFailed = false): Promise<StoreResult> {
  const path = permittedFolder(given)
  const ofFiles: Problem[] = []
  const checkFiles = (): void => void ofFiles.push(...checkSmallFiles(path, repair).map((problem) => ({ kind: 'file', ...problem })))
  const env = reportingRepairs((what) =>
    ofFiles.push({ kind: 'file', detail: `${what} was damaged or missing, and nothing is lost`, repaired: true }),
  )
  if (await isMonitorPath(env, path)) {
    const options = { repair, keepsSoundStoreClosed: hasEarlierFailed, beforeChanges: checkFiles }
    const { problems, repaired, losses = [], lostRecords } = await fsckMonitor(env, path, options)
    const errors = [...ofFiles, ...problems.map((detail) => ({ kind: 'monitor', detail, repaired }))]
    const isLoss = lostRecords !== undefined
    const lost = { objects: 0, records: lostRecords ?? 0, damagedObjects: 0 }
    const found = { errors, losses, ...(repair && { lost }), ...(isLoss && { isLossListIncomplete: true as const }) }
    return { found, summary: losses.map((loss) => `${loss}\n`).join(''), isLoss }
  }
  const fatal = repair ? await rehearseOsd(path) : undefined
  if (fatal) {
    const found = { errors: [fatal], collections: 0, objects: 0, bytes: 0, blocks: 0, omapKeys: 0, logFrames: 0 }
    return { found, summary: '', isLoss: false }
  }
  const { fsckOsd, hasLoss } = await import('../osd/mod.ts')
  checkFiles()
  const found = await fsckOsd(env, path, repair)
  const { collections, objects, bytes, omapKeys, blocks } = found
  const isLoss = hasLoss(found.errors)
  const advice = (found.isLossListIncomplete ? INCOMPLETE_LIST : '') + (isLoss ? afterLoss(found.errors) : '')
  return {
    found: { ...found, errors: [...ofFiles, ...found.errors] },
    summary: `${collections} collections, ${objects} objects, ${bytes} bytes, ${omapKeys} omap keys, ${blocks} blocks\n${advice}`,
    isLoss,
  }
}

function describeLosses({ objects, records, damagedObjects }: Losses, isIncomplete: boolean): string {
  const count = (number: number, noun: string, isBound: boolean): string[] =>
    number === 0 ? [] : [`${isBound ? 'at least ' : ''}${number} ${noun}${number === 1 ? '' : 's'}`]
  const counts = [
    ...count(objects, 'lost object', isIncomplete),
    ...count(records, 'lost record', true),
    ...count(damagedObjects, 'damaged object', false),
  ]
  return counts.join(', ') || 'records may be lost, but none could be counted'
}

function plainText({ found: { errors, lost, isLossListIncomplete }, summary, isLoss }: StoreResult): string {
  const lines = errors.map(({ kind, object, detail, repaired }) => {
    const outcome = !repaired ? '' : kind === 'lost' || kind === 'outdated' ? ' (accepted)' : ' (repaired)'
    return `${kind}: ${object === undefined ? '' : `${object}: `}${detail}${outcome}\n`
  })
  const repaired = errors.filter((error) => error.repaired).length
  const verdict = errors.length === 0 ? 'fsck success\n' : `fsck found ${errors.length} errors, ${repaired} repaired\n`
  const losses = lost && (isLoss || lost.damagedObjects > 0) ? `losses: ${describeLosses(lost, isLossListIncomplete === true)}\n` : ''
  return lines.join('') + summary + verdict + losses
}

const hasErrorsLeft = ({ found }: StoreResult): boolean => found.errors.some(({ repaired }) => !repaired)
const exitCodeOf = (results: readonly StoreResult[]): number =>
  results.some(hasErrorsLeft) ? EXIT_ERRORS_REMAIN : results.some(({ isLoss }) => isLoss) ? EXIT_LOSS : 0

/** Checks each store of a data directory. The OSDs come first, because a lost monitor is rebuilt from them. */
async function checkDirectory(dir: string, daemons: readonly string[], repair: boolean, io: Io): Promise<number> {
  const isPlain = io.format === 'plain'
  const results = new Map<string, StoreResult>()
  for (const name of daemons) {
    if (isPlain) io.out(`${name}:\n`)
    const hasEarlierFailed = [...results.values()].some(hasErrorsLeft)
    const result = await checkStore(join(resolve(dir), name), repair, hasEarlierFailed).catch((error: unknown) => {
      if (!(error instanceof SepiolaError) || !['ENOENT', 'EIO'].includes(error.code)) throw error
      return { found: { errors: [{ kind: 'store', detail: error.message, repaired: false }] }, summary: '', isLoss: false }
    })
    results.set(name, result)
    if (isPlain) io.out(plainText(result))
  }
  const where = (test: (result: StoreResult) => boolean): string =>
    daemons.filter((name) => test(results.get(name) as StoreResult)).join(', ')
  const failed = where(hasErrorsLeft)
  const damaged = where(({ found }) => found.errors.length > 0)
  const lossy = where(({ isLoss }) => isLoss)
  if (!isPlain) io.out(jsonText(Object.fromEntries([...results].map(([name, { found }]) => [name, found])), io))
  else if (failed) io.out(`fsck failed: errors remain in ${failed}\n`)
  else if (damaged) io.out(`fsck repaired ${damaged}${lossy ? `, with possible losses in ${lossy}` : ''}\n`)
  return exitCodeOf([...results.values()])
}

/** @param given a daemon's folder or disk, a data directory, or a server's folder. @returns the exit code. @throws SepiolaError. */
export async function runFsckCommand(given: string, repair: boolean, io: Io): Promise<number> {
  const dir = dataDirectoryIn(given)
  const daemons = daemonsWithStores(dir)
  if (daemons.length > 0) return checkDirectory(dir, daemons, repair, io)
  const result = await checkStore(given, repair)
  io.out(io.format === 'plain' ? plainText(result) : jsonText(result.found, io))
  return exitCodeOf([result])
}
