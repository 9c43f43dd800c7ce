// `joinCluster`: adds this machine to a cluster that runs elsewhere, or restarts a machine that has joined. A failed join leaves nothing
// behind, either here or at the monitors. The exception is a machine whose OSDs may already hold data: it remains a member and is stopped.
import { resolve } from 'node:path'
import { checkOptions, hostPort, SepiolaError, unless } from '../src/base/mod.ts'
import { abandonCreation, clearDirectory } from '../src/datadir/creation.ts'
import { lockDirectory } from '../src/datadir/directory-lock.ts'
import { inspectDisk } from '../src/datadir/disks.ts'
import { ownCredentials } from '../src/datadir/identity.ts'
import { hasCluster, hasJoined, type JoinedLayout, paths, readLayout, writeLayout } from '../src/datadir/layout.ts'
import { startCommand } from '../src/datadir/running.ts'
import { assertRunsDaemons, commandWord, createNodeEnv, removeFile } from '../src/env/node/mod.ts'
import type { JoinReply } from '../src/mon/types.ts'
import { MON_KEY, parseKeyring } from '../src/msg/mod.ts'
import { Cluster } from './cluster.ts'
import { checkJoined, checkMachineName } from './config/machine-settings.ts'
import { type ClusterOptions, invalid } from './config/options.ts'
import { assertPorts } from './config/ports.ts'
import { CLUSTER_OPTIONS, checkCounts, checkSettings } from './config/settings/checks.ts'
import { enrol, withdraw } from './machines/enrol.ts'
import { type Invitation, openJoinSession, readToken } from './machines/invitation.ts'
import { applicationFor, portChooser } from './machines/membership.ts'
import { openSession, ownCaller } from './machines/session.ts'
import { readUnfinishedJoin, unfinishedJoinOf, withUnfinishedJoin } from './machines/unfinished-join.ts'
import { checkDisk, checkDisks } from './provision/disks.ts'
import { assertMonitorMayJoin, awaitMonitor, fetchMonMap, prepareMonitor } from './provision/monitors.ts'
import { withDirectoryLock } from './provision/osds.ts'

export interface JoinOptions extends Omit<ClusterOptions, 'mode' | 'dir'> {
  readonly dir: string
  /** Returns the credentials for joining. It is called only for a new machine, or to add monitors. @param saved those of an unfinished join. */
  invitation(saved?: Invitation): Invitation
  /** A token, if the caller has one. It must belong to the cluster that the directory has joined. */
  readonly token?: string | undefined
}

const QUORUM_MS = 15_000

/** @throws SepiolaError EEXIST. */
async function joinedIn(dir: string, token: string | undefined): Promise<JoinedLayout> {
  const layout = readLayout(dir)
  const other = 'choose another directory with --dir'
  if (!hasJoined(layout)) throw new SepiolaError('EEXIST', `${dir} holds its own cluster: start it with ${startCommand(dir)}, or ${other}`)
  const cluster = token === undefined ? '' : (await unless(readToken(token), 'EINVAL'))?.cluster
  if (!layout.fsid.startsWith(cluster ?? ''))
    throw new SepiolaError('EEXIST', `${dir} has already joined a cluster, and the token is for a different one: ${other}`)
  return layout
}

async function enrolIn(dir: string, options: JoinOptions): Promise<JoinReply> {
  const invitation = options.invitation()
  const lock = await lockDirectory(createNodeEnv().disk, dir)
  try {
    if (hasCluster(dir))
      throw new SepiolaError('EBUSY', `another program has just created a cluster in ${dir}: choose another directory with --dir`)
    options.onProgress?.('contacting the monitors')
    const entry = await openJoinSession(invitation, options.signal)
    await using _session = entry.session
    return await enrol(dir, entry, options, unfinishedJoinOf(options, invitation))
  } finally {
    await lock.release()
  }
}

/** Rolls back the join of a machine whose daemons have been stopped. @returns the error, extended with the machine's resulting state. */
async function rollBackJoin(dir: string, error: unknown): Promise<unknown> {
  const layout = readLayout(dir) as JoinedLayout
  const { name } = layout.machine
  const isForgotten = await withdraw(layout.monHosts, ownCaller(dir, layout), name)
  if (isForgotten) {
    abandonCreation(dir)
    clearDirectory(dir)
  }
  const at = `--dir ${commandWord(dir)}`
  const outcome = isForgotten
    ? 'this machine has not joined'
    : `this machine has joined as ${name} but is stopped: finish with 'sepiola join ${at}', which remembers the flags, or remove it with 'sepiola leave ${at}'`
  return error instanceof SepiolaError ? new SepiolaError(error.code, `${error.message}\n${outcome}`, { cause: error }) : error
}

/**
 * Adds monitors one at a time. An addition is never interrupted, because a monitor that is in the monmap and not running may break the
 * quorum.
 */
async function addMonitors(cluster: Cluster, options: JoinOptions, admitted: JoinReply | undefined): Promise<void> {
  const { dir } = cluster
  const { mons = 0, signal } = options
  const current = (): JoinedLayout => readLayout(dir) as JoinedLayout
  if (current().mons.length >= mons) return
  const apply = async (): Promise<JoinReply> => {
    await using session = (await openJoinSession(options.invitation(readUnfinishedJoin(dir)?.invitation), signal)).session
    return await session.send({ prefix: 'machine join' }, applicationFor(dir, current(), ownCredentials(dir, current()).key, mons))
  }
  const admission = admitted ?? (await apply())
  const key = parseKeyring(admission.keyring).get(MON_KEY)?.key as Uint8Array
  await using session = await openSession(current().monHosts, ownCaller(dir, current()), QUORUM_MS)
  while (current().mons.length < mons && !signal?.aborted) {
    const id = admission.mons.find((one) => !current().mons.some((mon) => mon.id === one)) as string
    options.onProgress?.(`mon.${id} is joining the quorum`)
    await assertMonitorMayJoin(session.command)
    await withDirectoryLock(dir, async () => {
      const layout = current()
      const { host } = layout.machine
      const choose = portChooser(layout, options)
      const place = { id, host, port: await choose('mon', host), grpcPort: await choose('grpc', host) }
      await assertPorts({ ...layout, mons: [place], osds: [], mdss: [], rgws: [] })
      prepareMonitor(dir, place, await fetchMonMap(session.command), key)
      writeLayout(dir, { ...layout, mons: [...layout.mons, place], monHosts: [...layout.monHosts, hostPort(place)] })
    })
    await cluster.start(`mon.${id}`)
    await awaitMonitor(session.command, id)
  }
}

/**
 * Joins this machine to a cluster, or restarts a machine that has joined. Resolves when its daemons are part of the cluster or are waiting
 * for a quorum. A failure to add monitors is reported to `onWarning`.
 * @throws SepiolaError EINVAL, ECONNREFUSED (no monitor is reachable), EACCES (the token or key is rejected), EEXIST (the directory or the
 * name is in use), and the errors of `Cluster.start`.
 */
export async function joinCluster(options: JoinOptions): Promise<Cluster> {
  options = checkOptions<JoinOptions & ClusterOptions>(options, { ...CLUSTER_OPTIONS, invitation: 'function', token: 'string' })
  const startedAt = performance.now()
  const dir = resolve(options.dir)
  options = withUnfinishedJoin(options, readUnfinishedJoin(dir))
  const { mons, machine, invitation: _, token, ...rest } = options
  const disks = checkDisks(options)
  assertRunsDaemons()
  checkJoined(options)
  checkCounts({ mons }, { isJoined: true })
  await checkSettings(options)
  if (typeof machine === 'string') checkMachineName(machine)
  const isNew = !hasCluster(dir)
  if (isNew && !(mons || options.osds || options.disks || options.mds || options.rgw))
    throw invalid('cannot join a cluster without daemons: set disks, or set osds, mons, mds or rgw to 1 or more')
  if (!isNew) await joinedIn(dir, token)
  // Whether an OSD on a disk belongs to the cluster is known only after the join. The disks are added when the machine starts.
  if (isNew) for (const path of disks) checkDisk(dir, path, inspectDisk(dir, path).identity?.ceph_fsid)
  const admission = isNew ? await enrolIn(dir, options.disks ? { ...options, osds: 0 } : options) : undefined
  let cluster: Cluster | undefined
  try {
    cluster = await Cluster.start({ ...rest, ...(isNew ? { tls: undefined } : {}), machine: machine ?? true, dir, mode: 'processes' })
    const failed = isNew ? cluster.daemons().find(({ pid }) => pid === undefined) : undefined
    if (failed) throw new SepiolaError('EIO', `${failed.name} ${failed.ended ?? 'could not start'}`)
  } catch (error) {
    await cluster?.stop()
    throw isNew ? await rollBackJoin(dir, error) : error
  }
  await addMonitors(cluster, options, admission).catch((error: Error) =>
    options.onWarning?.(`this machine is running with fewer monitors than requested: ${error.message}`),
  )
  if (cluster.layout.mons.length >= (mons ?? 0)) removeFile(paths.joining(dir))
  cluster.startedInMs = performance.now() - startedAt
  return cluster
}
