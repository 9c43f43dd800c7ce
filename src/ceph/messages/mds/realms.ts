// Snapshot realms, from which a CephFS client takes the snapshot context of its writes.
import { type Codec, type Reader, rest, struct, type Time, time, u32, u64, type Writer } from '../../encoding/mod.ts'

export interface SnapRealm {
  readonly ino: number
  readonly created: number
  readonly parent: number
  /** The oldest of the parent's snapshots that also cover this realm. */
  readonly parentSince: number
  readonly seq: number
  readonly snaps: readonly number[]
  readonly priorSnaps: readonly number[]
  /** The time and the version of the last change to the realm's snapshots. Only `timedRealms` has them. */
  readonly modified?: Time
  readonly changes?: number
}

const head = struct({ ino: u64, created: u64, parent: u64, parentSince: u64, seq: u64, snapCount: u32, priorCount: u32 })

function readIds(reader: Reader, count: number): number[] {
  const ids = []
  while (ids.length < count) ids.push(reader.u64())
  return ids
}
function readRealm(reader: Reader): SnapRealm {
  const { snapCount, priorCount, ...fields } = head.read(reader)
  return { ...fields, snaps: readIds(reader, snapCount), priorSnaps: readIds(reader, priorCount) }
}
function writeRealm(writer: Writer, { ino, created, parent, parentSince, seq, snaps, priorSnaps }: SnapRealm): void {
  head.write(writer, { ino, created, parent, parentSince, seq, snapCount: snaps.length, priorCount: priorSnaps.length })
  for (const id of snaps) writer.u64(id)
  for (const id of priorSnaps) writer.u64(id)
}

/** A realm and then its ancestors, up to the end of the input. */
const chainOf = (read: typeof readRealm, write: typeof writeRealm): Codec<readonly SnapRealm[]> => ({
  absent: [],
  read(reader) {
    const chain = []
    while (reader.left > 0) chain.push(read(reader))
    return chain
  },
  write(writer, chain) {
    for (const realm of chain) write(writer, realm)
  },
})
export const plainRealms = chainOf(readRealm, writeRealm)
/** The form for sessions with the feature `realmTimes`. */
export const timedRealms = chainOf(
  (reader) => reader.section(1, () => ({ ...readRealm(reader), modified: time.read(reader), changes: reader.u64() })),
  (writer, realm) =>
    writer.section(1, 1, () => {
      writeRealm(writer, realm)
      time.write(writer, realm.modified ?? {})
      writer.u64(realm.changes ?? 0)
    }),
)

/** The operation that moves inodes into the realm `split`. */
export const SNAP_SPLIT = 3
/** `tail` has the inode numbers, the numbers of the child realms, and a chain of realms. */
export const CLIENT_SNAP = {
  type: 0x312,
  version: 1,
  compat: 1,
  front: struct({ op: u32, split: u64, inodeCount: u32, childCount: u32, realmBytes: u32, tail: rest }),
}
