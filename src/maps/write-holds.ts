// Write holds: pool snapshots whose name asks the OSDs to delay the pool's writes briefly, so that the snapshots of several pools show one
// instant (docs/internals/backup.md). To an OSD of an earlier release they are ordinary snapshots.
import type { Pool } from './types.ts'

export const WRITE_HOLD_MS_MAX = 10_000

export interface WriteHold {
  readonly snapshot: string
  /** OSDs that booted after this epoch ignore the hold, so a forgotten hold does not apply again after each restart. */
  readonly epoch: number
  /** How long an OSD delays writes, from the moment it sees the snapshot. */
  readonly ms: number
}

export const holdSnapshotName = (prefix: string, epoch: number, ms: number): string => `${prefix}.hold-${epoch}-${ms}`
/** The name of the snapshot that ends a hold early. */
export const releaseSnapshotName = (hold: string): string => `${hold}.released`

/** Returns a pool's holds that have not been released. */
export function writeHoldsOf({ poolSnaps }: Pick<Pool, 'poolSnaps'>): WriteHold[] {
  return poolSnaps.flatMap(({ name }) => {
    const parsed = /\.hold-(\d{1,10})-(\d{1,5})$/.exec(name)
    if (!parsed || poolSnaps.some((other) => other.name === releaseSnapshotName(name))) return []
    return [{ snapshot: name, epoch: Number(parsed[1]), ms: Math.min(Number(parsed[2]), WRITE_HOLD_MS_MAX) }]
  })
}
