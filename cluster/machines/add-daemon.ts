// Adds a daemon to a running cluster. The first machine creates it as client.admin. A machine that has joined requests it from the
// monitors.
import type { AdminCommand } from '../../src/datadir/keys.ts'
import { type ClusterLayout, daemonsOf, hasJoined, type JoinedLayout, readLayout } from '../../src/datadir/layout.ts'
import { checkJoined } from '../config/machine-settings.ts'
import { invalid } from '../config/options.ts'
import { makeOsd, type OsdPlace, withDirectoryLock } from '../provision/osds.ts'
import { makeServer } from '../provision/servers.ts'
import { updateMembership } from './membership.ts'
import { openSession, ownCaller } from './session.ts'

const QUORUM_MS = 30_000

async function requestDaemon(dir: string, kind: 'osd' | 'mds' | 'rgw'): Promise<{ name: string; layout: ClusterLayout }> {
  const was = readLayout(dir) as JoinedLayout
  await using session = await openSession(was.monHosts, ownCaller(dir, was), QUORUM_MS)
  // This update drops the OSDs that have been purged.
  const before = (await updateMembership(dir, was, {}, session)) as JoinedLayout
  const wanted = { [kind === 'osd' ? 'osds' : kind]: before[`${kind}s`].length + 1 }
  checkJoined(wanted)
  const layout = await updateMembership(dir, before, wanted, session)
  const added = daemonsOf(layout).find(({ name }) => !daemonsOf(before).some((one) => one.name === name))
  return { name: added?.name as string, layout }
}

/** Creates an OSD in the data directory, without starting it. @throws SepiolaError EINVAL, EBUSY. */
export const addOsd = (dir: string, place: OsdPlace, command: AdminCommand): Promise<{ name: string; layout: ClusterLayout }> =>
  withDirectoryLock(dir, () => {
    if (!hasJoined(readLayout(dir))) return makeOsd(dir, place, command)
    if (Object.values(place).some((bucket) => bucket !== undefined))
      throw invalid(
        "cannot set a CRUSH location for an OSD on a machine that has joined a cluster. Add the OSD without a location, then move the machine's host bucket with 'sepiola osd crush move'",
      )
    return requestDaemon(dir, 'osd')
  })

/**
 * Creates a monitor, metadata server or gateway in the data directory, without starting it.
 * @param id the id for a monitor.
 * @returns the daemon's name.
 * @throws SepiolaError EINVAL, EEXIST, EBUSY.
 */
export const addServer = (dir: string, kind: 'mon' | 'mds' | 'rgw', command: AdminCommand, id?: string): Promise<string> =>
  withDirectoryLock(dir, async () => {
    const layout = readLayout(dir)
    if (!hasJoined(layout)) return makeServer(dir, kind, command, id)
    if (kind !== 'mon') return (await requestDaemon(dir, kind)).name
    throw invalid(
      `cannot add a monitor this way on a machine that has joined a cluster: run 'sepiola down', then 'sepiola join --token TOKEN --mons ${layout.mons.length + 1}'`,
    )
  })
