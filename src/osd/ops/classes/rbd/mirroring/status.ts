// Status reports on mirrored images from local and remote daemons. A status is up while its daemon watches `rbd_mirroring`.
import { globalIdOf } from '../../../../../base/mod.ts'
import {
  AddrKind,
  bool,
  list,
  map,
  pair,
  section,
  since,
  str,
  struct,
  time,
  timeOf,
  trailing,
  u8,
  u32,
  type Value,
} from '../../../../../ceph/encoding/mod.ts'
import { addrOf } from '../../../caller.ts'
import { fail } from '../../../result.ts'
import { cephInstance, cephInstanceOf, nothing, reads, writes } from '../../encodings.ts'
import { listRange, Table } from '../../fields.ts'
import type { ClassObject, ObjectClass } from '../../types.ts'
import { imageIdsByGlobalId, type MirrorPeer, MirrorState, mirroredImages, mirrorImage, mirrorPeer, PeerDirection } from './records.ts'

/** Higher values are stages towards replaying. */
const Health = { unknown: 0, error: 1 } as const
/** The UUID that denotes the local site. */
const THIS_SITE = ''

const statusFields = { state: u8, description: str, updated: time, up: bool }
const siteStatus = struct({ mirrorUuid: str, ...statusFields })
type SiteStatus = Value<typeof siteStatus>
const givenStatus = section(2, 1, { mirrorUuid: since(2, str), ...statusFields })
const imageStatus = section(2, 1, { local: struct(statusFields), hasLocal: bool, remotes: list(siteStatus) })
type ImageStatus = Value<typeof imageStatus>

const report = struct({ origin: section(1, 1, { daemon: cephInstance }), status: section(1, 1, statusFields) })
type Report = Value<typeof report>
const REMOTE = 'remote_status_global_'
const localReports = new Table('status_global_', report)
/** Keyed by site UUID. */
const remoteReportsOf = (globalId: string) => new Table(`${REMOTE}${globalId}_`, report)

const isUp = ({ watchers }: ClassObject, { origin }: Report): boolean =>
  watchers.some(({ client, nonce }) => globalIdOf(client, nonce) === origin.daemon.entity.number)
const isReported = ({ hasLocal, remotes }: ImageStatus): boolean => hasLocal || remotes.length > 0

async function statusOf(object: ClassObject, globalId: string): Promise<ImageStatus> {
  const shown = (mirrorUuid: string, found: Report): SiteStatus => ({ ...found.status, mirrorUuid, up: isUp(object, found) })
  const local = await localReports.at(globalId).find(object)
  const remotes = (await remoteReportsOf(globalId).list(object)).map(([site, found]) => shown(site, found))
  return { local: local ? shown(THIS_SITE, local) : siteStatus.absent, hasLocal: local !== undefined, remotes }
}

export async function removeReports(object: ClassObject, globalId: string): Promise<void> {
  if (!object.exists) return
  await localReports.at(globalId).remove(object)
  const remotes = remoteReportsOf(globalId)
  if (object.isReadable) for (const site of await remotes.names(object)) await remotes.at(site).remove(object)
}

/** Returns the worst state among the sites that have a copy, or unknown if any of them has not reported. */
function healthOf({ local, remotes }: ImageStatus, peers: readonly MirrorPeer[]): number {
  const targets = peers.filter(({ direction }) => direction !== PeerDirection.receives)
  if (targets.some((peer) => !remotes.some(({ mirrorUuid }) => mirrorUuid === peer.mirrorUuid))) return Health.unknown
  // Ceph overlooks a peer that only receives, unless it is the first.
  const onlySends = peers[0]?.direction === PeerDirection.sends && targets.every(({ direction }) => direction === PeerDirection.sends)
  const counted = [...(local.up && !onlySends ? [local] : []), ...(targets.length > 0 ? remotes : [])]
  if (counted.some(({ state }) => state === Health.error)) return Health.error
  return counted.length > 0 && counted.every(({ up }) => up) ? Math.min(...counted.map(({ state }) => state)) : Health.unknown
}

export const mirrorStatusMethods: ObjectClass = {
  // A report is ignored if mirroring is no longer enabled for its image.
  mirror_image_status_set: writes(pair(str, givenStatus), async (object, [globalId, { mirrorUuid, state, description }]) => {
    const id = await imageIdsByGlobalId.at(globalId).find(object)
    if (id === undefined || (await mirroredImages.at(id).find(object))?.state !== MirrorState.enabled) return
    const daemon = cephInstanceOf(object.caller.client, addrOf(object.caller), AddrKind.any)
    const field = mirrorUuid === THIS_SITE ? localReports.at(globalId) : remoteReportsOf(globalId).at(mirrorUuid)
    await field.set(object, { origin: { daemon }, status: { state, description, updated: timeOf(object.nowMs) } })
  }),

  mirror_image_status_remove: writes(str, removeReports),

  mirror_image_status_remove_down: writes(nothing, async (object) => {
    if (!object.isListable) return
    for (const table of [localReports, new Table(REMOTE, report)]) {
      for (const [name, found] of await table.list(object)) if (!isUp(object, found)) await table.at(name).remove(object)
    }
  }),

  mirror_image_status_get: reads(str, imageStatus, async (object, globalId) => {
    const status = await statusOf(object, globalId)
    return isReported(status) ? status : fail('ENOENT')
  }),

  mirror_image_status_list: reads(
    listRange,
    struct({ images: map(str, mirrorImage), statuses: map(str, imageStatus) }),
    async (object, range) => {
      const images = await mirroredImages.list(object, range)
      const statuses: [string, ImageStatus][] = []
      for (const [id, { globalId }] of images) statuses.push([id, await statusOf(object, globalId)])
      return { images, statuses: statuses.filter(([, status]) => isReported(status)) }
    },
  ),

  mirror_image_status_get_summary: reads(trailing(list(mirrorPeer)), map(u8, u32), async (object, peers) => {
    const counts = new Map<number, number>()
    for (const { globalId } of await mirroredImages.values(object)) {
      const health = healthOf(await statusOf(object, globalId), peers)
      counts.set(health, (counts.get(health) ?? 0) + 1)
    }
    return [...counts].sort(([a], [b]) => a - b)
  }),

  mirror_image_instance_get: reads(str, cephInstance, async (object, globalId) => {
    const found = await localReports.at(globalId).get(object)
    return isUp(object, found) ? found.origin.daemon : fail('ESTALE')
  }),

  mirror_image_instance_list: reads(listRange, map(str, cephInstance), async (object, { after, max }) => {
    const daemons: [string, Value<typeof cephInstance>][] = []
    for (const [id, { globalId }] of await mirroredImages.list(object, { after, max: Number.POSITIVE_INFINITY })) {
      if (daemons.length >= max) break
      const found = await localReports.at(globalId).find(object)
      if (found && isUp(object, found)) daemons.push([id, found.origin.daemon])
    }
    return daemons
  }),
}
