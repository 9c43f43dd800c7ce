// Counts disks once that several OSDs share: each may take what is free there, all of them together only once.
import type { OSDMap } from '../../../maps/mod.ts'
import type { OsdReport, PgMapService } from './service.ts'

interface FileSystem {
  readonly free: number
  /** Of what its OSDs have left, the sum that needs its free space. */
  readonly claimed: number
  readonly osds: ReadonlySet<number>
}

/** Of OSDs that say where they are; the others share nothing that could be known. */
function fileSystems(stats: readonly OsdReport[]): FileSystem[] {
  const found = new Map<string, { free: number; claimed: number; osds: Set<number> }>()
  for (const { osd, fileSystem, fileSystemFreeBytes, fileSystemClaimBytes } of stats) {
    if (fileSystem === '') continue
    const one = found.get(fileSystem) ?? { free: 0, claimed: 0, osds: new Set() }
    one.free = Math.max(one.free, fileSystemFreeBytes)
    one.claimed += fileSystemClaimBytes
    one.osds.add(osd)
    found.set(fileSystem, one)
  }
  return [...found.values()]
}

/** By how much the sum of what these OSDs have, and of what they have left, is too high. */
export const doubleCountedBytes = (stats: readonly OsdReport[]): number =>
  fileSystems(stats).reduce((sum, { claimed, free }) => sum + Math.max(0, claimed - free), 0)

/**
 * What may be written to OSDs that get these shares of it, until the first of them, or a file system that several are on, is full.
 * Infinity: nothing is known of any.
 */
export function writableBytes(map: OSDMap, pgmap: PgMapService, shares: ReadonlyMap<number, number>): number {
  const stats = [...shares].flatMap(([osd, share]) => (share > 0 ? (pgmap.osdStat(osd) ?? []) : []))
  const usable = ({ availBytes, totalBytes }: Pick<OsdReport, 'availBytes' | 'totalBytes'>): number =>
    Math.max(0, availBytes - totalBytes * (1 - map.fullRatio))
  const shareOf = (osd: number): number => shares.get(osd) as number
  const perOsd = stats.map((stat) => usable(stat) / shareOf(stat.osd))
  const perFileSystem = fileSystems(stats)
    .filter(({ osds, claimed, free }) => osds.size > 1 && claimed > free)
    .map(({ osds, claimed, free }) => {
      const there = stats.filter(({ osd }) => osds.has(osd))
      const sum = (key: 'availBytes' | 'totalBytes'): number => there.reduce((total, stat) => total + stat[key], free - claimed)
      return (
        usable({ availBytes: sum('availBytes'), totalBytes: sum('totalBytes') }) / there.reduce((total, { osd }) => total + shareOf(osd), 0)
      )
    })
  return Math.min(Number.POSITIVE_INFINITY, ...perOsd, ...perFileSystem)
}
