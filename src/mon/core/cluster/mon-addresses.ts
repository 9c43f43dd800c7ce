// Monitor address overrides. A "place" is the address at which a local monitor is started now. It overrides the address in older monmaps.
import type { pb } from '../../../../proto/mod.ts'

export type MonMapRecord = ReturnType<typeof pb.MonMap.decode>

/** Distinguishes a monitor from others that have had the same name. The cluster's initial monitors have the seat ''. */
export interface Seat {
  readonly name: string
  readonly seat: string
}
/** The address on which a monitor listens. */
export interface MonPlace {
  readonly name: string
  readonly host: string
  readonly port: number
  readonly grpcPort: number
}
export type SeatedPlace = MonPlace & Seat

export const entryOf = ({ mons }: MonMapRecord, { name, seat }: Seat): pb.MonInfo.$Properties | undefined =>
  mons.find((mon) => mon.name === name && (mon.seat ?? '') === seat)

/**
 * Returns the places that apply. A place may belong to a removed monitor whose name has been or will be reused. Another monitor's place
 * therefore applies only to the seat that it has when this monitor starts, and only if that seat is on this monitor's host.
 */
export function applicablePlaces(map: MonMapRecord, places: readonly MonPlace[], self: Seat): SeatedPlace[] {
  const home = entryOf(map, self)?.addr?.host ?? places.find(({ name }) => name === self.name)?.host
  return places.flatMap((place) => {
    if (place.name === self.name) return { ...place, ...self }
    const mon = map.mons.find(({ name }) => name === place.name)
    return mon && mon.addr?.host === home ? { ...place, seat: mon.seat ?? '' } : []
  })
}

/** Returns the map with the places applied, or the same object if no address changes. */
export function withPlaces(map: MonMapRecord, places: readonly SeatedPlace[]): MonMapRecord {
  const mons = map.mons.map((mon) => {
    const place = places.find((one) => entryOf(map, one) === mon)
    if (!place) return mon
    const { host, port, grpcPort } = place
    const { addr, grpcAddr } = mon
    if (addr?.host === host && addr.port === port && (!grpcAddr || grpcAddr.port === grpcPort)) return mon
    return { ...mon, addr: { ...addr, host, port }, grpcAddr: grpcAddr && { ...grpcAddr, host, port: grpcPort } }
  })
  return mons.every((mon, i) => mon === map.mons[i]) ? map : { ...map, mons }
}
