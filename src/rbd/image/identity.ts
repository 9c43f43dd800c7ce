// The identity of the clients that share an image. Sepiola's protocol tells clients apart by the nonce in their address. Ceph's protocol
// uses the global id in their name, and gives a notifier no address.
import { globalIdOf, isDrawnGlobalId } from '../../base/mod.ts'
import type { RadosClient, Watcher } from '../../librados/types.ts'

/** A watcher, locker or notifier. */
export type ClientInstance = Pick<Watcher, 'client' | 'addr'>

/** The nonce in an instance's address HOST:0/NONCE. */
export const nonceOf = (addr: string): number => Number(addr.slice(addr.lastIndexOf('/') + 1))

export const ownInstance = (rados: RadosClient): ClientInstance => ({ client: `client.${rados.instanceId}`, addr: rados.addr })
/** The number by which this client's notifications name their sender. */
export const ownNumber = (rados: RadosClient): number => (rados.protocol === 'ceph' ? (rados.instanceId ?? 0) : nonceOf(rados.addr))

export const isSameInstance = (rados: RadosClient, a: ClientInstance, b: ClientInstance): boolean =>
  rados.protocol === 'ceph' ? a.client === b.client : nonceOf(a.addr) === nonceOf(b.addr)

/** Through Ceph's protocol all clients look alike, so every other client is treated as librbd. */
export const mayBeLibrbd = (rados: RadosClient, other: ClientInstance): boolean =>
  rados.protocol === 'ceph'
    ? !isSameInstance(rados, other, ownInstance(rados))
    : isDrawnGlobalId(globalIdOf(other.client, nonceOf(other.addr)))
