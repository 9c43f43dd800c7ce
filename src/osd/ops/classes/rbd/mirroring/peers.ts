// The mirroring mode of a pool, and its peer sites.
import { decodeName, nameBytes } from '../../../../../base/mod.ts'
import { converted, list, rest, str, struct, timeOf, u8, u32 } from '../../../../../ceph/encoding/mod.ts'
import { fail } from '../../../result.ts'
import { nothing, reads, writes } from '../../encodings.ts'
import { Field, Table } from '../../fields.ts'
import type { ClassObject, ObjectClass } from '../../types.ts'
import { drawUuid } from '../ids.ts'
import { type MirrorPeer, mirrorPeer, PeerDirection } from './records.ts'

const Mode = { disabled: 0, image: 1, pool: 2 } as const
const mode = new Field('mirror_mode', u32)
const ownUuid = new Field('mirror_uuid', converted(rest, decodeName, nameBytes))
const peers = new Table('mirror_peer_', mirrorPeer)

const isEnabled = async (object: ClassObject): Promise<boolean> => (await mode.orDefault(object)) !== Mode.disabled
const allPeers = async (object: ClassObject): Promise<MirrorPeer[]> => (object.isReadable ? peers.values(object) : [])

/** A peer from which this site receives needs the name of a client. */
const isComplete = ({ id, site, client, direction }: MirrorPeer): boolean =>
  id !== '' && site !== '' && direction <= PeerDirection.both && (direction === PeerDirection.sends || client !== '')

async function changePeer(object: ClassObject, change: Partial<MirrorPeer> & { id: string }): Promise<void> {
  const field = peers.at(change.id)
  await field.set(object, { ...(await field.get(object)), ...change })
}

export const mirrorPeerMethods: ObjectClass = {
  mirror_uuid_get: reads(nothing, str, (object) => ownUuid.get(object)),
  mirror_uuid_set: writes(str, async (object, given) =>
    given === '' || (await isEnabled(object)) ? fail('EINVAL') : ownUuid.set(object, given),
  ),

  mirror_mode_get: reads(nothing, u32, (object) => mode.get(object)),
  mirror_mode_set: writes(u32, async (object, next) => {
    if (next !== Mode.disabled) return next <= Mode.pool && (await ownUuid.has(object)) ? mode.set(object, next) : fail('EINVAL')
    if ((await allPeers(object)).length > 0) fail('EBUSY')
    for (const field of [mode, ownUuid]) await field.discard(object)
  }),

  mirror_peer_list: reads(nothing, list(mirrorPeer), allPeers),

  mirror_peer_add: writes(mirrorPeer, async (object, peer) => {
    if (!isComplete(peer) || !(await isEnabled(object))) fail('EINVAL')
    if (peer.id === (await ownUuid.get(object)) || peer.direction === PeerDirection.sends) fail('EINVAL')
    for (const { id, site, mirrorUuid } of await allPeers(object)) {
      if (id === peer.id) fail('ESTALE')
      if (site === peer.site || (mirrorUuid !== '' && mirrorUuid === peer.mirrorUuid)) fail('EEXIST')
    }
    await peers.at(peer.id).set(object, { ...peer, unusedPool: undefined })
  }),

  // A site that pulls from this one announces itself. It is matched by UUID, then by name, and is otherwise added. It never takes the name
  // of another peer.
  mirror_peer_ping: writes(struct({ site: str, mirrorUuid: str, direction: u8 }), async (object, { site, mirrorUuid, direction }) => {
    if (direction !== PeerDirection.sends || site === '' || mirrorUuid === '' || !(await isEnabled(object))) fail('EINVAL')
    const all = await allPeers(object)
    const named = all.find((peer) => peer.site === site)
    const known =
      named?.mirrorUuid === '' || named?.mirrorUuid === mirrorUuid ? named : (all.find((peer) => peer.mirrorUuid === mirrorUuid) ?? named)
    const peer = known ?? { ...mirrorPeer.absent, id: drawUuid(object), direction }
    const seen = {
      ...peer,
      site: named ? peer.site : site,
      mirrorUuid,
      direction: peer.direction === PeerDirection.receives ? PeerDirection.both : peer.direction,
      lastSeen: timeOf(object.nowMs),
    }
    await (isComplete(seen) ? peers.at(peer.id).set(object, seen) : fail('EINVAL'))
  }),

  mirror_peer_remove: writes(str, (object, id) => peers.at(id).discard(object)),

  mirror_peer_set_client: writes(struct({ id: str, client: str }), changePeer),
  mirror_peer_set_direction: writes(struct({ id: str, direction: u8 }), changePeer),
  mirror_peer_set_cluster: writes(struct({ id: str, site: str }), async (object, change) => {
    if ((await allPeers(object)).some(({ id, site }) => id !== change.id && site === change.site)) fail('EEXIST')
    await changePeer(object, change)
  }),
}
