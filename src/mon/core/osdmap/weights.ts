// CRUSH weights that follow capacity. An OSD's weight is its capacity in TiB, and OSDs that share a file system divide its capacity. An OSD
// in a folder and an OSD on its own disk therefore fill at the same rate.
//
// Weights are computed only when an OSD first boots with a new disk or a new capacity, so changes in free space never move data. The monitors
// note each weight that they set in the OSD's metadata. A weight that differs from the note was set by an administrator, and is kept.
import { adjustWeight } from '../../../maps/mod.ts'
import type { OsdMetadata, PendingMap } from './pending.ts'

/** The metadata key of the weight that the monitors last set. */
export const AUTOMATIC_WEIGHT = 'crush_weight_automatic'
/** The capacity that the smallest step of a 16.16 fixed-point weight stands for. */
const BYTES_PER_STEP = 2 ** 40 / 0x10000
const WEIGHT_MAX = 100 * 0x10000
/** The weights of restored OSDs, and the weights on other file systems, are left alone if they are this close to the capacity. */
const TOLERANCE = 0.2

/** The space of an OSD when it last booted. */
export interface BootSpace {
  readonly total: number
  readonly used: number
  /** The free space of its file system. */
  readonly free: number
}

/** Divides the capacity of one file system evenly among its OSDs. An OSD of a smaller fixed size leaves the rest to the others. */
export function shareCapacity(osds: readonly BootSpace[]): number[] {
  // The OSDs booted at different times. Each of these sums is a lower bound, and one is exact if they booted together or the first was empty.
  const together = osds.reduce((sum, { used }) => sum + used, 0) + Math.min(...osds.map(({ free }) => free))
  let left = Math.max(together, ...osds.map(({ total, used, free }) => Math.max(total, used + free)))
  const shares = osds.map(() => 0)
  const smallestFirst = [...osds.entries()].sort(([, a], [, b]) => a.total - b.total)
  for (const [n, [index, { total }]] of smallestFirst.entries()) {
    shares[index] = Math.min(total, left / (osds.length - n))
    left -= shares[index]
  }
  return shares
}

const weightOf = (bytes: number): number => Math.min(WEIGHT_MAX, Math.max(1, Math.round(bytes / BYTES_PER_STEP)))

function spaceOf(metadata: OsdMetadata): BootSpace {
  const bytes = (key: string): number => (/^\d{1,16}$/.test(metadata[key] ?? '') ? Number(metadata[key]) : 0)
  return { total: bytes('bluestore_bdev_size'), used: bytes('osd_used_bytes'), free: bytes('file_system_free_bytes') }
}

interface Member {
  readonly id: number
  readonly metadata: OsdMetadata
  readonly weight: number
}

/** Older releases made no note. They gave an OSD the free space of its whole file system, which is then close to `capacity`. */
function isAutomatic({ metadata, weight }: Member, capacity: number): boolean {
  const noted = metadata[AUTOMATIC_WEIGHT]
  return noted === undefined ? weight >= weightOf(capacity) / 2 && weight <= weightOf(capacity) * 2 : String(weight) === noted
}

/** Whether an OSD has been expanded since its last boot, or has moved from the data directory to a disk. Older releases report neither. */
export function hasNewCapacity(before: OsdMetadata | undefined, now: OsdMetadata): boolean {
  if (before?.['osd_limit_bytes'] === undefined) return false
  if (before['disk'] === undefined && now['disk'] !== undefined) return true
  // Restoring a snapshot creates the store again, with the free space of that moment as its limit.
  const tolerance = before['osd_store_id'] === now['osd_store_id'] ? 0 : TOLERANCE
  return Math.abs(Number(now['osd_limit_bytes']) / Number(before['osd_limit_bytes']) - 1) > tolerance
}

/**
 * Sets the weight of an OSD that has booted with a new capacity, and corrects the automatic weights of the others.
 * @param isNew whether the OSD has a new, empty disk, which also overrides a weight that an administrator has set.
 * @param stored returns an OSD's committed metadata.
 */
export function weighByCapacity(
  pending: PendingMap,
  booted: number,
  isNew: boolean,
  stored: (id: number) => OsdMetadata | undefined,
): void {
  const newcomer = isNew ? booted : undefined
  const fileSystems = new Map<string, Member[]>()
  for (const { id } of pending.osds) {
    const metadata = pending.metadata.has(id) ? pending.metadata.get(id) : stored(id)
    const fileSystem = metadata?.['file_system']
    if (!metadata || fileSystem === undefined || pending.crush.parentOf(id) === undefined) continue
    fileSystems.set(fileSystem, [...(fileSystems.get(fileSystem) ?? []), { id, metadata, weight: pending.crush.itemWeight(id) }])
  }
  const changes: Member[] = []
  for (const all of fileSystems.values()) {
    // A drained OSD needs no share.
    const members = all.filter(({ id, weight }) => id === newcomer || weight > 0)
    const shares = shareCapacity(members.map(({ metadata }) => spaceOf(metadata)))
    const capacity = shares.reduce((sum, share) => sum + share, 0)
    const ratio = members.reduce((sum, { weight }) => sum + weight, 0) / weightOf(capacity)
    if (!members.some(({ id }) => id === booted) && Math.abs(ratio - 1) <= TOLERANCE) continue
    for (const [i, member] of members.entries()) {
      if (member.id === newcomer || isAutomatic(member, capacity)) changes.push({ ...member, weight: weightOf(shares[i] as number) })
    }
  }
  if (changes.length === 0) return
  pending.editCrush((crush) => {
    for (const { id, weight } of changes) adjustWeight(crush, id, weight)
  })
  for (const { id, metadata, weight } of changes) pending.metadata.set(id, { ...metadata, [AUTOMATIC_WEIGHT]: String(weight) })
}
