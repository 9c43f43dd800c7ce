// Adds and removes monitors in a running cluster. A new monitor is only prepared here. Once started, it copies the store from the others
// and asks to be added.
import { existsSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'
import { pb } from '../../proto/mod.ts'
import { type AdminCommand, ask } from '../../src/base/commands/ask.ts'
import { checkOptions, hostPort, isMissingPath, logUnless, processLog, SepiolaError, textOf } from '../../src/base/mod.ts'
import { writeCephFiles } from '../../src/datadir/ceph-files.ts'
import { readSmallFile } from '../../src/datadir/copies/small-files.ts'
import { daemonState, exitedAsRemoved, isAlive } from '../../src/datadir/daemon-state.ts'
import { writeFileDurably } from '../../src/datadir/files.ts'
import { assertReplaceable, isOwned, writeDaemonKeyring } from '../../src/datadir/folder-ownership.ts'
import { type ClusterLayout, parseDaemonId, paths, readLayout, writeLayout } from '../../src/datadir/layout.ts'
import { withDeadline } from '../../src/env/mod.ts'
import { entriesOf } from '../../src/env/node/mod.ts'
import { referencedTimers } from '../../src/env/node/timers.ts'
import type { MonMapSeed } from '../../src/mon/mod.ts'
import { formatKeyring, MON_KEY, parseKeyring } from '../../src/msg/mod.ts'
import { isFree, portsAfter, portsOf } from '../config/ports.ts'
import { requestMkfs } from '../daemons/mkfs.ts'
import { forgetFaults } from '../faults/forget.ts'
import { queryTimeoutMs } from './deadline.ts'

type Place = ClusterLayout['mons'][number]

const POLL_MS = 50

/** Fetches the complete current monmap. `mon dump` omits fields that a new monitor needs. */
export async function fetchMonMap(command: AdminCommand): Promise<MonMapSeed> {
  const { fsid, epoch, createdMs, modifiedMs, membersEpoch, mons } = pb.MonMap.decode(await command({ prefix: 'mon getmap' }))
  const at = (addr: pb.Addr.$Properties | null | undefined) => ({ host: addr?.host ?? '', port: addr?.port ?? 0 })
  const entries = mons.map(({ name, seat, addr, grpcAddr }) => ({
    name: name ?? '',
    seat: seat ?? '',
    addr: at(addr),
    ...(grpcAddr && { grpcAddr: at(grpcAddr) }),
  }))
  return { fsid, epoch, createdMs, modifiedMs, membersEpoch, mons: entries }
}

/** The key that all monitors share. @throws SepiolaError ENOENT. */
export function monitorsKey(dir: string): Uint8Array {
  // The folders of removed monitors stay, so a machine that has lost all its monitors can add one again.
  const removed = entriesOf(dir).flatMap(({ name }) => (name.startsWith('mon.') && isOwned(dir, name) ? name : []))
  for (const name of [...readLayout(dir).mons.map(({ id }) => `mon.${id}`), ...removed]) {
    try {
      const entry = parseKeyring(textOf(readSmallFile(paths.daemonKeyring(dir, name)))).get(MON_KEY)
      if (entry) return entry.key
    } catch (error) {
      // The keyring is damaged. Every other monitor's keyring has the same key.
      logUnless(error, processLog, `cannot read the keyring of ${name}`, isMissingPath)
    }
  }
  throw new SepiolaError(
    'ENOENT',
    `cannot read the monitors' shared key: every monitor keyring in ${dir} is missing or damaged; restore the cluster from a backup`,
  )
}

/** Returns the first unused name of a, b, ..., z, a2, b2, ... */
function freeMonitorName({ mons }: MonMapSeed, taken: readonly string[] = []): string {
  for (let i = 0; ; i++) {
    const name = `${String.fromCharCode(97 + (i % 26))}${i < 26 ? '' : Math.floor(i / 26) + 1}`
    if (!taken.includes(name) && !mons.some((mon) => mon.name === name)) return name
  }
}

/** Checks in advance that a monitor may join, because the leader would otherwise keep it waiting. @throws the monitors' error. */
export async function assertMonitorMayJoin(command: AdminCommand): Promise<void> {
  const { num_mons } = await ask(command, { prefix: 'mon stat' })
  if (num_mons > 1) await command({ prefix: 'mon ok-to-add-offline' })
}

/**
 * Prepares a monitor's folder. Any earlier store in it is removed when the monitor starts. If the monmap already has the monitor at this
 * address, it may have voted, so it participates only after the others have a quorum without it.
 * @throws SepiolaError EINVAL (the name is invalid), EEXIST (the monmap has the name at another address, or the address under another
 * name).
 */
export function prepareMonitor(dir: string, place: Place, monmap: MonMapSeed, key: Uint8Array): void {
  const { name } = parseDaemonId(`mon.${place.id}`)
  const clash = monmap.mons.find((mon) => (mon.name === place.id) !== (hostPort(mon.addr) === hostPort(place)))
  if (clash)
    throw new SepiolaError(
      'EEXIST',
      `cannot add ${name} at ${hostPort(place)}: the cluster already has mon.${clash.name} at ${hostPort(clash.addr)}`,
    )
  forgetFaults(dir, `mon.${place.id}`)
  requestMonitorStore(dir, place.id, monmap, key)
}

/** Requests that a monitor begin with an empty store at its next start. @throws SepiolaError EEXIST if its folder holds foreign files. */
export function requestMonitorStore(dir: string, id: string, monmap: MonMapSeed, key: Uint8Array): void {
  const name = `mon.${id}`
  const keyring = formatKeyring(new Map([[MON_KEY, { key, caps: { mon: 'allow *' } }]]))
  assertReplaceable(dir, [name])
  writeDaemonKeyring(dir, name, keyring)
  requestMkfs(dir, name, writeFileDurably, { monmap, keyring, hasForgotten: monmap.mons.some((mon) => mon.name === id) })
}

const quorumOf = async (command: AdminCommand): Promise<readonly string[]> => (await ask(command, { prefix: 'quorum_status' })).quorum_names

/** Resolves when the monitor is in the quorum. @throws SepiolaError ETIMEDOUT. */
export async function awaitMonitor(
  command: AdminCommand,
  id: string,
  options: { timeoutMs?: number; signal?: AbortSignal | undefined } = {},
): Promise<void> {
  checkOptions(options, { timeoutMs: 'number', signal: 'signal' })
  const { timeoutMs = 60_000, signal } = options
  const deadline = performance.now() + timeoutMs
  for (; performance.now() < deadline; await sleep(POLL_MS))
    if ((await withDeadline(referencedTimers, { ms: queryTimeoutMs(deadline), signal }, quorumOf(command)))?.includes(id)) return
  throw new SepiolaError('ETIMEDOUT', `mon.${id} did not join the quorum within ${timeoutMs / 1000} s: see its log for the reason`)
}

/**
 * Updates cluster.json from the monmap. `monHosts` lists all monitors, and this directory's monitors are dropped once they have been
 * removed. Their folders are kept until a monitor reuses the name. The caller must hold the directory lock.
 */
function follow(dir: string, monmap: MonMapSeed): ClusterLayout {
  const layout = readLayout(dir)
  const mons = layout.mons.filter((place) => isIn(monmap, dir, place) || isUndecided(dir, place))
  const monHosts = [...new Set([...monmap.mons.map(({ addr }) => hostPort(addr)), ...mons.map(hostPort)])]
  const next = { ...layout, mons, monHosts }
  if (JSON.stringify(next) !== JSON.stringify(layout)) writeLayout(dir, next)
  return next
}

/**
 * Whether the monitor is in the monmap. A different address counts only if the monitor exited as removed: another machine's monitor may
 * have taken the name, but a monitor that moved may not have reported its new address yet.
 */
const isIn = ({ mons }: MonMapSeed, dir: string, place: Place): boolean =>
  mons.some(
    ({ name, addr }) => name === place.id && (hostPort(addr) === hostPort(place) || !exitedAsRemoved(daemonState(dir, `mon.${name}`))),
  )
/** Whether the monitor may still be added, or may still learn that it has been removed. */
const isUndecided = (dir: string, { id }: Place): boolean =>
  existsSync(paths.mkfs(dir, `mon.${id}`)) || isAlive(daemonState(dir, `mon.${id}`))

/** Like `follow`, at startup. It waits up to `withinMs` for running monitors that are not in the monmap to be added or to exit. */
export async function settleMonitors(dir: string, command: AdminCommand, withinMs: number): Promise<void> {
  const deadline = performance.now() + withinMs
  for (; ; await sleep(POLL_MS)) {
    const monmap = await fetchMonMap(command)
    if (follow(dir, monmap).mons.every((place) => isIn(monmap, dir, place)) || performance.now() > deadline) return
  }
}

/**
 * Prepares another monitor in this directory. The monitor joins when it is started. The caller must hold the directory lock.
 * @param id if `mon add` has already registered this name, the monitor uses that address.
 * @returns its name.
 * @throws SepiolaError EINVAL, EEXIST, EBUSY, ENOENT (the directory has no monitor from which to copy the key).
 */
export async function makeMonitor(dir: string, command: AdminCommand, id?: string): Promise<string> {
  // Read the key before `follow` drops the last monitor that has it.
  const key = monitorsKey(dir)
  const monmap = await fetchMonMap(command)
  const layout = follow(dir, monmap)
  const ids = layout.mons.map((mon) => mon.id)
  const { name, id: chosen } = parseDaemonId(`mon.${id ?? freeMonitorName(monmap, ids)}`)
  if (ids.includes(chosen) || (await quorumOf(command)).includes(chosen))
    throw new SepiolaError('EEXIST', `${name} already exists in this cluster`)
  const entered = monmap.mons.find((mon) => mon.name === chosen)?.addr
  if (!entered) await assertMonitorMayJoin(command)
  else if (!(await isFree(entered.host, entered.port)))
    throw new SepiolaError(
      'EBUSY',
      `cannot add ${name}: its address ${hostPort(entered)} is in use by another program; stop that program, then try again`,
    )
  const last = layout.mons.at(-1)
  const host = entered?.host ?? last?.host ?? layout.osds[0]?.host ?? '127.0.0.1'
  const taken = [...portsOf(layout), ...monmap.mons.map(({ addr }) => addr.port)]
  const after = async (port = 65_535): Promise<number> => (await portsAfter(host, port, 1, taken))[0] as number
  const port = entered?.port ?? (await after(last?.port))
  taken.push(port)
  const place = { id: chosen, host, port, grpcPort: await after(last?.grpcPort) }
  prepareMonitor(dir, place, monmap, key)
  const next = { ...layout, mons: [...layout.mons, place], monHosts: [...new Set([...layout.monHosts, hostPort(place)])] }
  writeLayout(dir, next)
  writeCephFiles(dir, next)
  return name
}
