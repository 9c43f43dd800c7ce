// Adds and forgets OSDs while a cluster lives: a new one gets its id and key from the monitors; those that have been purged are forgotten.
import { randomUUID } from 'node:crypto'
import { checkOptions, SepiolaError } from '../../src/base/mod.ts'
import { daemonState, isAlive } from '../../src/datadir/daemon-state.ts'
import { lockDirectory } from '../../src/datadir/directory-lock.ts'
import { assertReplaceable, emptyDaemonFolder, writeDaemonKeyring } from '../../src/datadir/folder-ownership.ts'
import { crushLocation } from '../../src/datadir/identity.ts'
import { assertStoresClosed } from '../../src/datadir/in-use.ts'
import { type AdminCommand, askMonitors, requestKey } from '../../src/datadir/keys.ts'
import { type ClusterLayout, hostOf, readLayout, writeLayout } from '../../src/datadir/layout.ts'
import { createNodeEnv } from '../../src/env/node/mod.ts'
import { freePorts, portsOf } from '../config/ports.ts'
import { LEVELS, locationFrom } from '../config/topology.ts'
import { requestMkfs } from '../daemons/mkfs.ts'

/** Where a new OSD is to stand; a host that has OSDs already stands where they say. */
export interface OsdPlace {
  readonly host?: string
  /** Any other CRUSH type above hosts likewise. */
  readonly rack?: string
  readonly [level: string]: string | undefined
}

const OSDS_MAX = 1000
const text = (bytes: Uint8Array): string => new TextDecoder().decode(bytes)

function locationOf(layout: ClusterLayout, place: OsdPlace): Readonly<Record<string, string>> {
  checkOptions<Record<string, string | undefined>>(place, Object.fromEntries(['host', ...LEVELS].map((level) => [level, 'string'])))
  const { host, ...above } = place
  const own = layout.machine ? { root: 'default', host: layout.machine.name } : crushLocation()
  const name = host ?? (Object.keys(above).length === 0 ? (own['host'] as string) : undefined)
  if (name === undefined) throw new SepiolaError('EINVAL', 'an OSD in a rack needs a host there: name it with --host')
  const known = layout.osds.map((osd) => osd.location ?? own).find((location) => location['host'] === name)
  const asked = locationFrom(name, above)
  if (!known) return asked
  for (const [type, bucket] of Object.entries(above)) {
    if (bucket !== undefined && known[type] !== bucket) {
      throw new SepiolaError('EINVAL', `host ${name} is ${known[type] ? `in ${type} ${known[type]}` : `in no ${type}`}, not in ${bucket}`)
    }
  }
  return known
}

/** The monitors give a new OSD the lowest id that is free. */
export function nextOsdNames(taken: readonly number[], count: number): string[] {
  const names: string[] = []
  for (let id = 0; names.length < count; id++) if (!taken.includes(id)) names.push(`osd.${id}`)
  return names
}

const LOCK_TIMEOUT_MS = 20_000

/** Changes a directory that others may be about to change. @throws SepiolaError EBUSY. */
export async function withDirectoryLock<T>(dir: string, change: () => Promise<T>): Promise<T> {
  const claim = await lockDirectory(createNodeEnv().disk, dir, LOCK_TIMEOUT_MS)
  try {
    return await change()
  } finally {
    await claim.release()
  }
}

/** Makes a place for a new OSD; it is part of the cluster's directory once this resolves, and starts like any other. */
export async function makeOsd(dir: string, place: OsdPlace, command: AdminCommand): Promise<{ name: string; layout: ClusterLayout }> {
  const before = await forgetPurged(dir, readLayout(dir), command)
  const location = locationOf(before, place)
  if (before.osds.length >= OSDS_MAX) throw new SepiolaError('ENOSPC', `this cluster has ${OSDS_MAX} OSDs`)
  // Checked before the monitors create an OSD that would never start.
  const expected = nextOsdNames(await askMonitors<number[]>(command, { prefix: 'osd ls' }), 1)
  assertReplaceable(dir, expected)
  await assertStoresClosed(dir, expected)
  const uuid = randomUUID()
  const id = Number(text(await command({ prefix: 'osd new', uuid })).trim())
  if (!Number.isInteger(id)) throw new SepiolaError('EIO', 'the monitors gave no id for the new OSD')
  const name = `osd.${id}`
  const keyring = await requestKey(name, command)
  // The folder may hold the data of a purged OSD, or of an attempt that did not finish.
  assertReplaceable(dir, [name])
  emptyDaemonFolder(dir, name)
  writeDaemonKeyring(dir, name, keyring)
  requestMkfs(dir, name)
  const host = hostOf(before)
  const [port] = (await freePorts(host, 1, portsOf(before))) as [number]
  const layout = readLayout(dir)
  const next = { ...layout, osds: [...layout.osds, { id, uuid, host, port, location }].sort((a, b) => a.id - b.id) }
  writeLayout(dir, next)
  return { name, layout: next }
}

/**
 * Forgets OSDs that the monitors have no key for: they have been purged. Their data stays until an OSD takes the id again.
 * @throws SepiolaError EBUSY when the process of one still runs.
 */
export async function forgetPurged(dir: string, layout: ClusterLayout, command: AdminCommand): Promise<ClusterLayout> {
  const { auth_dump: entities } = JSON.parse(text(await command({ prefix: 'auth ls', format: 'json' }))) as {
    auth_dump: { entity: string }[]
  }
  const known = new Set(entities.map(({ entity }) => entity))
  const osds = layout.osds.filter(({ id }) => known.has(`osd.${id}`))
  if (osds.length === layout.osds.length) return layout
  const running = layout.osds.find((osd) => !osds.includes(osd) && isAlive(daemonState(dir, `osd.${osd.id}`)))
  if (running)
    throw new SepiolaError(
      'EBUSY',
      `osd.${running.id} has been purged and still runs: end it with 'sepiola cluster kill osd.${running.id}'`,
    )
  const next = { ...layout, osds }
  writeLayout(dir, next)
  return next
}
