// Adds a daemon while a cluster lives. The first machine makes it by client.admin's rights; one that has joined asks the monitors for it.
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
  // Without the OSDs that have been purged.
  const before = (await updateMembership(dir, was, {}, session)) as JoinedLayout
  const wanted = { [kind === 'osd' ? 'osds' : kind]: before[`${kind}s`].length + 1 }
  checkJoined(wanted)
  const layout = await updateMembership(dir, before, wanted, session)
  const added = daemonsOf(layout).find(({ name }) => !daemonsOf(before).some((one) => one.name === name))
  return { name: added?.name as string, layout }
}

/** It is part of the directory once this resolves, and starts like any other. @throws SepiolaError EINVAL, EBUSY. */
export const addOsd = (dir: string, place: OsdPlace, command: AdminCommand): Promise<{ name: string; layout: ClusterLayout }> =>
  withDirectoryLock(dir, () => {
    if (!hasJoined(readLayout(dir))) return makeOsd(dir, place, command)
    if (Object.values(place).some((bucket) => bucket !== undefined))
      throw invalid("the OSDs of a machine that has joined are in its own host, which 'osd crush move' puts into a rack")
    return requestDaemon(dir, 'osd')
  })

/** Likewise. @param id of a monitor. @returns its name. @throws SepiolaError EINVAL, EEXIST, EBUSY. */
export const addServer = (dir: string, kind: 'mon' | 'mds' | 'rgw', command: AdminCommand, id?: string): Promise<string> =>
  withDirectoryLock(dir, async () => {
    const layout = readLayout(dir)
    if (!hasJoined(layout)) return makeServer(dir, kind, command, id)
    if (kind !== 'mon') return (await requestDaemon(dir, kind)).name
    throw invalid(
      `a machine that has joined gets a monitor by 'sepiola down', then 'sepiola join --token TOKEN --mons ${layout.mons.length + 1}'`,
    )
  })
