// Places of monitors: where a machine's monitors are started now, whatever the maps say that were made before they moved.
import type { pb } from '../../../../proto/mod.ts'

export type MonMapRecord = ReturnType<typeof pb.MonMap.decode>

/** One monitor among all that have had its name. Those that the cluster was made with have the seat ''. */
export interface Seat {
  readonly name: string
  readonly seat: string
}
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
 * A place may be that of a monitor which has been removed, and whose name another has now or will have. So another's place counts only for the
 * seat that it has at this monitor's start, and only if that is on this monitor's host.
 */
export function applicablePlaces(map: MonMapRecord, places: readonly MonPlace[], self: Seat): SeatedPlace[] {
  const home = entryOf(map, self)?.addr?.host ?? places.find(({ name }) => name === self.name)?.host
  return places.flatMap((place) => {
    if (place.name === self.name) return { ...place, ...self }
    const mon = map.mons.find(({ name }) => name === place.name)
    return mon && mon.addr?.host === home ? { ...place, seat: mon.seat ?? '' } : []
  })
}

/** The map with the monitors at their places; itself when they are there already. */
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
