// An MDS's reply to a CephFS request.
import { bool, bytes, type Codec, type Input, list, s32, section, str, struct, u16, u32, type Value } from '../../encoding/mod.ts'
import { inodeStat } from './inode.ts'

/** `trace` is a `dentryStat` and then an `inodeStat`, as far as the flags announce them. A safe reply after an unsafe reply has no trace. */
export const CLIENT_REPLY = {
  type: 26,
  version: 1,
  compat: 1,
  front: struct({
    op: u32,
    result: s32,
    mapEpoch: u32,
    isSafe: bool,
    hasDentry: bool,
    hasTarget: bool,
    trace: bytes,
    extra: bytes,
    realms: bytes,
  }),
}

export const dirfrag = section(1, 1, { frag: u32, rank: s32, replicas: list(s32) })
/** All zeros mean that the name has no lease. */
export const lease = section(2, 1, { mask: u16, durationMs: u32, seq: u32, alternateName: str })
export const dentryStat = struct({ dir: inodeStat, dirfrag, name: str, lease })

/** The flag of a listing's last page. */
export const LISTING_END = 1
/** The entries are sorted by the hashes of their names, and the MDS has honoured the request's `offsetHash`. */
export const LISTING_BY_HASH = (1 << 9) | (1 << 10)
export const listingHead = struct({ dirfrag, count: u32, flags: u16 })
const entry = struct({ name: str, lease, inode: inodeStat })
const listing = struct({ head: listingHead, entries: list(entry) })
/** The `extra` of a listing. The entries have no count of their own, because the head has it. */
export const listingPage: Codec<Value<typeof listing>, Input<typeof listing>> = {
  absent: listing.absent,
  read(reader) {
    const head = listingHead.read(reader)
    const entries = []
    while (entries.length < head.count) entries.push(entry.read(reader))
    return { head, entries }
  },
  write(writer, { head, entries = [] }) {
    listingHead.write(writer, { ...head, count: entries.length })
    for (const item of entries) entry.write(writer, item)
  },
}
/** The `extra` of a reply with a virtual xattr. */
export const virtualXattrValue = section(1, 1, { value: bytes })
