// Monitors that come and go while a cluster lives. A new one is only prepared here: once started, it copies the others' store and asks to be added.
import { existsSync, readFileSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'
import { pb } from '../../proto/mod.ts'
import { checkOptions, hostPort, SepiolaError, textOf } from '../../src/base/mod.ts'
import { writeCephFiles } from '../../src/datadir/ceph-files.ts'
import { daemonState, isAlive } from '../../src/datadir/daemon-state.ts'
import { writeFileDurably } from '../../src/datadir/files.ts'
import { assertReplaceable, writeDaemonKeyring } from '../../src/datadir/folder-ownership.ts'
import { type AdminCommand, askMonitors } from '../../src/datadir/keys.ts'
import { type ClusterLayout, parseDaemonId, paths, readLayout, writeLayout } from '../../src/datadir/layout.ts'
import type { MonMapSeed } from '../../src/mon/mod.ts'
import { formatKeyring, MON_KEY, parseKeyring } from '../../src/msg/mod.ts'
import { isFree, portsAfter, portsOf } from '../config/ports.ts'
import { requestMkfs } from '../daemons/mkfs.ts'

type Place = ClusterLayout['mons'][number]

const POLL_MS = 50
/** Among a removed monitor's last words (src/mon/quorum/members.ts). */
export const REMOVED = 'has been removed from the cluster'

/** The current one, whole: `mon dump` does not show all that a new monitor needs. */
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
  for (const { id } of readLayout(dir).mons) {
    try {
      const entry = parseKeyring(textOf(readFileSync(paths.daemonKeyring(dir, `mon.${id}`)))).get(MON_KEY)
      if (entry) return entry.key
    } catch {
      // Damaged, like its store: another monitor's has the same key.
    }
  }
  throw new SepiolaError('ENOENT', `no monitor's keyring in ${dir} holds the monitors' key`)
}

/** The first of a, b, ..., z, a2, b2, ... that nobody has. */
export function freeMonitorName({ mons }: MonMapSeed, taken: readonly string[] = []): string {
  for (let i = 0; ; i++) {
    const name = `${String.fromCharCode(97 + (i % 26))}${i < 26 ? '' : Math.floor(i / 26) + 1}`
    if (!taken.includes(name) && !mons.some((mon) => mon.name === name)) return name
  }
}

/** The leader would keep a monitor waiting that may not. @throws as `command` does, with the monitors' sentence. */
export async function assertMonitorMayJoin(command: AdminCommand): Promise<void> {
  const { num_mons } = await askMonitors<{ num_mons: number }>(command, { prefix: 'mon stat' })
  if (num_mons > 1) await command({ prefix: 'mon ok-to-add-offline' })
}

/**
 * Any earlier store in its folder is removed when the monitor starts. One that the monmap has already, at this address, may have voted: it takes part only
 * once the others have a quorum without it.
 * @throws SepiolaError EINVAL (the name), EEXIST (the monmap has the name at another address, or the address).
 */
export function prepareMonitor(dir: string, place: Place, monmap: MonMapSeed, key: Uint8Array): void {
  const { name } = parseDaemonId(`mon.${place.id}`)
  const clash = monmap.mons.find((mon) => (mon.name === place.id) !== (hostPort(mon.addr) === hostPort(place)))
  if (clash)
    throw new SepiolaError(
      'EEXIST',
      `the cluster has mon.${clash.name} at ${hostPort(clash.addr)}: ${name} cannot be at ${hostPort(place)}`,
    )
  requestMonitorStore(dir, place.id, monmap, key)
}

/** Has a monitor begin with an empty store at its next start. @throws SepiolaError EEXIST if its folder holds foreign files. */
export function requestMonitorStore(dir: string, id: string, monmap: MonMapSeed, key: Uint8Array): void {
  const name = `mon.${id}`
  const keyring = formatKeyring(new Map([[MON_KEY, { key, caps: { mon: 'allow *' } }]]))
  assertReplaceable(dir, [name])
  writeDaemonKeyring(dir, name, keyring)
  requestMkfs(dir, name, writeFileDurably, { monmap, keyring, hasForgotten: monmap.mons.some((mon) => mon.name === id) })
}

const quorumOf = async (command: AdminCommand): Promise<string[]> =>
  (await askMonitors<{ quorum_names: string[] }>(command, { prefix: 'quorum_status' })).quorum_names

/** Resolves when the monitor is in the quorum. @throws SepiolaError ETIMEDOUT. */
export async function awaitMonitor(command: AdminCommand, id: string, options: { timeoutMs?: number } = {}): Promise<void> {
  checkOptions(options, { timeoutMs: 'number' })
  const { timeoutMs = 60_000 } = options
  const deadline = performance.now() + timeoutMs
  for (; performance.now() < deadline; await sleep(POLL_MS)) if ((await quorumOf(command)).includes(id)) return
  throw new SepiolaError('ETIMEDOUT', `mon.${id} has not come to the quorum in ${timeoutMs / 1000} s: its log says what it waits for`)
}

/**
 * Has cluster.json follow the monmap: `monHosts` are those of all monitors, and this directory's own are forgotten once they have been removed.
 * Their folders stay until a monitor takes the name again. For whoever has claimed the directory.
 */
function follow(dir: string, monmap: MonMapSeed): ClusterLayout {
  const layout = readLayout(dir)
  const mons = layout.mons.filter((place) => isIn(monmap, dir, place) || isUndecided(dir, place))
  const monHosts = [...new Set([...monmap.mons.map(({ addr }) => hostPort(addr)), ...mons.map(hostPort)])]
  const next = { ...layout, mons, monHosts }
  if (JSON.stringify(next) !== JSON.stringify(layout)) writeLayout(dir, next)
  return next
}

/** By its address too, unless it does not run: another machine's monitor may have the name now, but one that has moved has yet to say so. */
const isIn = ({ mons }: MonMapSeed, dir: string, place: Place): boolean =>
  mons.some(({ name, addr }) => name === place.id && (hostPort(addr) === hostPort(place) || !exitedAsRemoved(dir, place)))
const exitedAsRemoved = (dir: string, { id }: Place): boolean => daemonState(dir, `mon.${id}`).ended?.includes(REMOVED) === true
/** It is about to be added, or to hear that it has been removed. */
const isUndecided = (dir: string, { id }: Place): boolean =>
  existsSync(paths.mkfs(dir, `mon.${id}`)) || isAlive(daemonState(dir, `mon.${id}`))

/** As `follow`, at a start: waits a while for monitors that run and are not in the monmap to be added, or to end. */
export async function settleMonitors(dir: string, command: AdminCommand, withinMs: number): Promise<void> {
  const deadline = performance.now() + withinMs
  for (; ; await sleep(POLL_MS)) {
    const monmap = await fetchMonMap(command)
    if (follow(dir, monmap).mons.every((place) => isIn(monmap, dir, place)) || performance.now() > deadline) return
  }
}

/**
 * Makes a place for one more monitor beside this directory's, for whoever has claimed it. It joins when it is started.
 * @param id where `mon add` has entered that name, the monitor takes that address.
 * @returns its name. @throws SepiolaError EINVAL, EEXIST, EBUSY, ENOENT (the directory has no monitor whose key it could have).
 */
export async function makeMonitor(dir: string, command: AdminCommand, id?: string): Promise<string> {
  // Before the last one that has it is forgotten.
  const key = monitorsKey(dir)
  const monmap = await fetchMonMap(command)
  const layout = follow(dir, monmap)
  const ids = layout.mons.map((mon) => mon.id)
  const { name, id: chosen } = parseDaemonId(`mon.${id ?? freeMonitorName(monmap, ids)}`)
  if (ids.includes(chosen) || (await quorumOf(command)).includes(chosen)) throw new SepiolaError('EEXIST', `this cluster has a ${name}`)
  const entered = monmap.mons.find((mon) => mon.name === chosen)?.addr
  if (!entered) await assertMonitorMayJoin(command)
  else if (!(await isFree(entered.host, entered.port)))
    throw new SepiolaError('EBUSY', `${hostPort(entered)}, the address of ${name}, is in use`)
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
