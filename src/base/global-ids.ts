// Global ids, the numbers by which Ceph identifies clients in locks, watches and notifies. For Sepiola's own clients they are derived from
// the name and nonce, and are below 2^48. For Ceph's clients a monitor picks them at random from the next 2^48 numbers, and OSDs identify
// such a client as client.ID.
import { utf8 } from './bytes.ts'
import { xxh64 } from './checksums/xxhash.ts'
import type { EntityName } from './ids.ts'

const SPAN = 2 ** 48

export const isDrawnGlobalId = (id: number): boolean => id >= SPAN && id < 2 * SPAN
export const drawGlobalId = (random: { below(bound: number): number }): number =>
  SPAN + random.below(2 ** 24) * 2 ** 24 + random.below(2 ** 24)

/** The name of one of Ceph's clients in request ids, locks and watches. */
export const clientOfGlobalId = (id: number): EntityName => `client.${id}` as EntityName

/** Returns the global id of either kind of client, from its name and nonce. It is stable across reconnects and never 0. */
export function globalIdOf(name: string, nonce: number): number {
  const drawn = Number(/^client\.(\d{15})$/.exec(name)?.[1])
  return isDrawnGlobalId(drawn) ? drawn : Number(xxh64(utf8(`${name}/${nonce}`)) % BigInt(SPAN)) || 1
}
