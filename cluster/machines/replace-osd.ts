// Replaces the disk of an OSD, which keeps its id and its place in the CRUSH map. The cluster then recovers the data from the other OSDs.
//
//   check the new disk -> stop the OSD -> note the replacement -> monitors (check, new uuid and key) -> new disk -> cluster.json -> start
//
// The new uuid is derived from the old one, so that an interrupted replacement continues when it is run again. No data is deleted before
// the monitors have agreed.
import { existsSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'
import { SepiolaError } from '../../src/base/mod.ts'
import { isAlive } from '../../src/datadir/daemon-state.ts'
import { isSameFile, linkedDisk } from '../../src/datadir/disk-links.ts'
import { readDiskRecords, recordReplacement } from '../../src/datadir/disk-records.ts'
import { assertLinkable, diskOf, formatDisk, isOsdPresent } from '../../src/datadir/disks.ts'
import { assertReplaceable, emptyDaemonFolder, writeDaemonKeyring } from '../../src/datadir/folder-ownership.ts'
import { assertStoresClosed } from '../../src/datadir/in-use.ts'
import type { AdminCommand } from '../../src/datadir/keys.ts'
import { type ClusterLayout, daemonsOf, paths, readLayout, writeLayout } from '../../src/datadir/layout.ts'
import { commandWord } from '../../src/env/node/mod.ts'
import { requestMkfs } from '../daemons/mkfs.ts'
import type { Runner } from '../daemons/runner.ts'
import { assertBlockStore, checkDisk, diskPath, osdAt, osdOn, systemDiskWarnings } from '../provision/disks.ts'
import { withDirectoryLock } from '../provision/osds.ts'
import { assertErasable, changeOsd, isInCluster } from './add-disk.ts'
import { uuidOfOsd } from './membership.ts'
import { openSession, ownCaller } from './session.ts'

type Osd = ClusterLayout['osds'][number]

export interface ReplaceOptions {
  /** The new disk. Default: the OSD's current path. */
  readonly disk?: string | undefined
  /** Replaces the disk even if data is lost. */
  readonly force?: boolean | undefined
  readonly signal?: AbortSignal | undefined
  onProgress(text: string): void
  onWarning(text: string): void
}

const QUORUM_MS = 30_000
/** The time for the OSD to be marked down, and for the PGs to peer without it. */
const SETTLE_MS = 90_000
const POLL_MS = 200

const successorOf = ({ uuid }: Osd): string => uuidOfOsd(uuid, 0)
const codeOf = (error: unknown): unknown => (error as { code?: unknown }).code

/** Checks the place for the new OSD. @param path undefined for the OSD's folder itself. */
async function checkTarget(dir: string, layout: ClusterLayout, osd: Osd, path: string | undefined, command: AdminCommand): Promise<void> {
  const name = `osd.${osd.id}`
  if (path === undefined) return assertReplaceable(dir, [name])
  assertBlockStore(layout.store)
  const disk = checkDisk(dir, path, layout.fsid)
  const other = osdOn(disk, dir, layout) ?? osdAt(dir, layout, path) ?? name
  const isOwn = disk.identity?.osd_fsid === osd.uuid
  if (other !== name || (!isOwn && (await isInCluster(disk, command)))) {
    const user = other === name ? `osd.${disk.identity?.whoami}` : other
    throw new SepiolaError('EEXIST', `cannot use the disk ${path}: it belongs to ${user}. Choose an empty disk.`)
  }
  assertLinkable(dir, name, disk)
  if (diskOf(dir, name) === undefined) assertReplaceable(dir, [name])
  const isCurrent = isSameFile(disk.folder, paths.data(dir, name))
  if (isOwn && !isCurrent)
    throw new SepiolaError(
      'EEXIST',
      `cannot use the disk ${path}: it holds the data of ${name}. To start the OSD with that data, run 'sepiola cluster add-osd --disk ${commandWord(path)}'.`,
    )
  if (!isCurrent || disk.markedAs === undefined) await assertErasable(disk)
}

const refusal = (name: string, why: string, advice: string): SepiolaError =>
  new SepiolaError('EBUSY', `cannot replace ${name}: ${why}. ${advice}`)

/** Stops an OSD that still runs, if it gets another disk and the cluster can do without it. */
async function stopOld(dir: string, name: string, path: string | undefined, runner: Runner, force: boolean, command: AdminCommand) {
  const current = diskOf(dir, name)
  if (path === undefined || (current !== undefined && isSameFile(current, path)))
    throw refusal(name, 'it is running', `Name the new disk with --disk, or stop the OSD with 'sepiola cluster kill ${name}' to erase it.`)
  if (!force) {
    await command({ prefix: 'osd ok-to-stop', ids: [name] }).catch((error: Error) => {
      const advice = "Add the new disk with 'sepiola cluster add-osd --disk PATH' and drain this OSD instead."
      throw codeOf(error) === 'EBUSY' ? refusal(name, `it is running, and without it ${error.message}`, advice) : error
    })
  }
  await runner.stop(name)
}

/** Repeats the request until the monitors can decide. @returns the new keyring. */
async function askMonitors(layout: ClusterLayout, osd: Osd, options: ReplaceOptions, command: AdminCommand): Promise<string> {
  const { force = false, signal, onProgress } = options
  const change = { kind: 'replace', id: osd.id, uuid: osd.uuid, successor: successorOf(osd), force } as const
  for (const until = performance.now() + SETTLE_MS; ; await sleep(POLL_MS, undefined, { signal })) {
    try {
      return await changeOsd(layout, change, command)
    } catch (error) {
      const { message } = error as Error
      if (codeOf(error) === 'EAGAIN' && performance.now() < until) onProgress(`waiting: ${message}`)
      else if (codeOf(error) !== 'EAGAIN' && codeOf(error) !== 'EBUSY') throw error
      else
        throw refusal(
          `osd.${osd.id} without losing data`,
          message,
          'Start the OSDs that are down, and try again. If this disk is beyond repair, pass --force to give up the data that only it had.',
        )
    }
  }
}

async function prepareSuccessor(dir: string, name: string, runner: Runner, options: ReplaceOptions): Promise<number> {
  const layout = readLayout(dir)
  const listed = layout.osds.find(({ id }) => `osd.${id}` === name)
  const noted = readDiskRecords(dir).replacing.find(({ osd }) => `osd.${osd.id}` === name)
  const isRunning = runner.states().some((state) => state.name === name && isAlive(state))
  if (listed && noted && listed.uuid === successorOf(noted.osd) && (isRunning || existsSync(paths.mkfs(dir, name)))) {
    const isSameDisk = options.disk === undefined || diskPath(options.disk) === noted.disk
    if (isSameDisk && isOsdPresent(dir, name, layout)) return listed.id
  }
  // A start between the steps may have dropped the OSD from cluster.json.
  const osd = listed ?? noted?.osd
  if (!osd) {
    const all = daemonsOf(layout).flatMap((daemon) => (daemon.kind === 'osd' ? [daemon.name] : []))
    throw new SepiolaError('ENOENT', `${name} is not on this machine, which has ${all.join(', ') || 'no OSDs'}; see 'sepiola disk ls'`)
  }
  const earlier = noted?.osd.uuid === osd.uuid ? noted : undefined
  const path = options.disk === undefined ? (earlier?.disk ?? linkedDisk(paths.data(dir, name))) : diskPath(options.disk)
  await using session = await openSession(layout.monHosts, ownCaller(dir, layout), QUORUM_MS, options.signal)
  const { command } = session
  await checkTarget(dir, layout, osd, path, command)
  if (isRunning) await stopOld(dir, name, path, runner, options.force === true, command)
  await assertStoresClosed(dir, isOsdPresent(dir, name, layout) ? [name] : [])
  recordReplacement(dir, osd.id, { osd, disk: path })
  const keyring = await askMonitors(layout, osd, options, command).catch((error: Error) => {
    // After any other error, the monitors may have made the change.
    if (['EBUSY', 'ENOENT', 'EACCES', 'EINVAL'].includes(codeOf(error) as string)) recordReplacement(dir, osd.id, undefined)
    if (isRunning) options.onWarning(`${name} has been stopped; start it with 'sepiola cluster start ${name} --dir ${commandWord(dir)}'`)
    throw error
  })
  if (path !== undefined) {
    for (const text of systemDiskWarnings(dir, path)) options.onWarning(text)
    formatDisk(dir, name, path)
  }
  emptyDaemonFolder(dir, name)
  writeDaemonKeyring(dir, name, keyring)
  requestMkfs(dir, name)
  const osds = [...layout.osds.filter(({ id }) => id !== osd.id), { ...osd, uuid: successorOf(osd) }]
  writeLayout(dir, { ...layout, osds: osds.sort((a, b) => a.id - b.id) })
  return osd.id
}

/**
 * Replaces the disk of one of this machine's OSDs, and starts the OSD.
 * @throws SepiolaError EBUSY (data would be lost, or the OSD is running), ENOENT or EEXIST (the disk), ETIMEDOUT (no quorum).
 */
export function replaceOsd(dir: string, name: string, runner: Runner, options: ReplaceOptions): Promise<void> {
  return withDirectoryLock(dir, async () => {
    const id = await prepareSuccessor(dir, name, runner, options)
    if (!runner.states().some((state) => state.name === name && isAlive(state))) await runner.start(name, options.signal)
    recordReplacement(dir, id, undefined)
  })
}
