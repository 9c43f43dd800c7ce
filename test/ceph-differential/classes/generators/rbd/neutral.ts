// Replaces the values in the records of the class `rbd` that depend on the cluster: the OSD's time, random UUIDs and clients' addresses.
import { addr, decode, entity, list, map, rest, section, str, struct, type Value } from '../../../../../src/ceph/encoding/mod.ts'
import type { ClassGenerator, World } from '../../types.ts'

const UUID = /[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}/g
const TIME_BYTES = 8
const RECENT_SECONDS = 3600

/** The drawn times are in 1970, so a recent time comes from the OSD's clock. */
function timeless(bytes: Uint8Array): Buffer {
  const copy = Buffer.from(Buffer.from(bytes).toString('latin1').replace(UUID, 'UUID'), 'latin1')
  const now = Date.now() / 1000
  for (let at = 0; at + TIME_BYTES <= copy.length; at++)
    if (Math.abs(copy.readUInt32LE(at) - now) < RECENT_SECONDS) copy.write('---now--', at)
  return copy
}

const instance = struct({ entity, addr })
const report = struct({ origin: section(1, 1, { instance }), status: rest })
const peerList = list(section(2, 1, { fields: rest }))

const clientOf = ({ entity, addr }: Value<typeof instance>, world: World): unknown => ({
  entity: { ...entity, number: world.globalIds.indexOf(entity.number) },
  addr: { ...addr, nonce: world.ordinal('nonce', addr.nonce) },
})

export const output: NonNullable<ClassGenerator['output']> = (method, bytes, world) => {
  if (method === 'mirror_image_instance_get') return clientOf(decode(instance, bytes), world)
  if (method === 'mirror_image_instance_list') return decode(map(str, instance), bytes).map(([id, found]) => [id, clientOf(found, world)])
  if (method !== 'mirror_peer_list') return timeless(bytes)
  // Peers are listed in the order of their ids, some of which are random.
  return decode(peerList, bytes)
    .map(({ fields }) => timeless(fields))
    .sort(Buffer.compare)
}

export const stored: NonNullable<ClassGenerator['stored']> = (place, key, bytes, world) => {
  if (place !== 'omap') return bytes
  // The probe `mirror_peer_list` shows the peers with random ids.
  if (key.match(UUID)) return undefined
  // Only Ceph 20 records the order of a group's snapshots.
  if (/^snap_(max_order$|order_)/.test(key)) return undefined
  if (!key.includes('status_global_')) return timeless(bytes)
  const { origin, status } = decode(report, bytes)
  return [clientOf(origin.instance, world), timeless(status)]
}
