// The way of a byte, in two halves: from a name to RADOS objects (Lookup), and from one object to its disks (Placement).
// The first reads objects, and so needs active PGs. The second needs only the map, and can always be drawn.

export const INTERFACES = ['s3', 'cephfs', 'rbd', 'rados'] as const
export type StorageInterface = (typeof INTERFACES)[number]
/** How the names of `sepiola locate` begin. */
export const interfacePrefix: Readonly<Record<StorageInterface, string>> = { s3: 's3://', cephfs: 'cephfs:', rbd: 'rbd:', rados: 'rados:' }
export const interfaceOf = (name: string): StorageInterface | undefined => INTERFACES.find((door) => name.startsWith(interfacePrefix[door]))

/** One byte of a RADOS object. */
export interface ObjectPosition {
  readonly pool: string
  readonly namespace: string
  readonly oid: string
  /** 0: the head. */
  readonly snap: number
  readonly offset: number
}

export interface LookupQuery {
  /** As `sepiola locate` takes it. */
  readonly name: string
  /** In place of the name's +OFFSET. */
  readonly byte?: number | undefined
  /** Of a RADOS object. */
  readonly namespace?: string | undefined
}
export interface Lookup {
  /** While the lookup is stuck: the way that was found last, if any. */
  readonly way?: DataPath | undefined
  /** It got no answer: about this object, or else from a monitor or metadata server. */
  readonly stuck?: { readonly at?: ObjectPosition | undefined }
}
export interface DataPath {
  readonly door: StorageInterface
  /** Without an offset. */
  readonly name: string
  readonly size: number
  readonly byte: number
  readonly steps: readonly LookupStep[]
  /** Those around the byte, in order. An object that a clone lacks is followed by its parent's. */
  readonly objects: readonly DataObject[]
  /** How many there are in all, without those of parents. */
  readonly count: number
  /** A byte of the objects before these, and of those after them. */
  readonly earlier?: number | undefined
  readonly later?: number | undefined
}
export type StepKind =
  | 'pool'
  | 'bucket'
  | 'index'
  | 'versions'
  | 'head'
  | 'name'
  | 'header'
  | 'snapshot'
  | 'object map'
  | 'dentry'
  | 'layout'
export interface LookupStep {
  readonly what: StepKind
  /** As `sepiola locate --format json` names them. */
  readonly details: Readonly<Record<string, unknown>>
  /** The object that is read at this step, and how long that took. */
  readonly spot?: ObjectPosition | undefined
  readonly ms?: number | undefined
}
export interface DataObject {
  /** The byte that is followed if the object has it, else its first. */
  readonly spot: ObjectPosition
  /** Where its first byte lies in the whole, and how many it stands for. */
  readonly at: number
  readonly bytes: number
  readonly hasByte: boolean
  readonly isAbsent: boolean
  /** The parent image that it belongs to. */
  readonly parent?: string | undefined
}

export interface Placement {
  readonly epoch: number
  readonly hash: number
  readonly pgNum: number
  /** 1.a, and its 10. */
  readonly pg: string
  readonly seed: number
  /** Its primary's word; absent if none answers. */
  readonly state?: string | undefined
  readonly size: number
  readonly minSize: number
  /** `shard` has the byte. */
  readonly erasure?: { readonly k: number; readonly unit: number; readonly shard: number } | undefined
  readonly crush: CrushTrace
  /** OSDs after each stage: CRUSH, upmaps, who is up, pg_temp. NO_OSD is a shard without one. */
  readonly raw: readonly number[]
  readonly upmapped: readonly number[]
  readonly up: readonly number[]
  readonly acting: readonly number[]
  readonly primary: number
  readonly copies: readonly Copy[]
}
export interface Copy {
  readonly osd: number
  /** incoming: it is being filled, and does not serve yet. away: it belongs here, but is down. */
  readonly role: 'primary' | 'replica' | 'incoming' | 'away'
  readonly shard?: number | undefined
  readonly state: 'ok' | 'absent' | 'missing' | 'backfill' | 'down' | 'no answer' | 'no pg'
  readonly version?: string | undefined
  readonly need?: string | undefined
  readonly size?: number | undefined
  /** Of a snapshot: the clone that stands for it; 0: the head. */
  readonly clone?: number | undefined
  /** Where the OSD's block file has the byte; of another shard, the byte at the same place. */
  readonly diskOffset?: number | undefined
}

export interface CrushTrace {
  readonly rule: string
  /** As a decompiled map has them. */
  readonly steps: readonly string[]
  readonly input: number
  /** The part of the tree that the descents touch. */
  readonly roots: readonly TreeItem[]
  readonly descents: readonly Descent[]
  /** Failed descents that are left out. */
  readonly omitted: number
}
export interface TreeItem {
  readonly id: number
  readonly name: string
  readonly type: string
  readonly weight: number
  readonly children: readonly TreeItem[]
  /** Children that are left out. */
  readonly more: number
}
export interface Descent {
  readonly step: number
  readonly slot: number
  /** `straws`: from 0 to 1, by item; absent where the bucket draws none. */
  readonly draws: readonly {
    readonly bucket: number
    readonly r: number
    readonly winner: number
    readonly straws?: Readonly<Record<number, number>> | undefined
  }[]
  /** The last winner, and what became of it. */
  readonly item: number
  readonly name: string
  readonly verdict: 'chosen' | 'collision' | 'out' | 'unusable'
}

export const PROBE_NAMESPACE = 'sepiola-dashboard-probe'
export const PROBE_BYTES = 4096
export interface Timing {
  readonly kind: 'read' | 'write'
  readonly totalMs: number
  readonly stages: readonly Stage[]
  /** Of a read: the byte and the next few. None: a hole, or an object without data. */
  readonly bytes?: readonly number[]
  /** Of a write. */
  readonly probe?: { readonly oid: string; readonly isRemoved: boolean }
}
export interface Stage {
  readonly what: 'request' | 'queue' | 'read' | 'prepare' | 'commit' | 'forward' | 'ack' | 'reply'
  /** Absent: the client. */
  readonly osd?: number | undefined
  readonly fromMs: number
  readonly ms: number
}

export interface Suggestion {
  readonly name: string
  /** It only leads to further names: a bucket, a directory, a pool. */
  readonly isFolder: boolean
}
export interface Sample {
  readonly name: string
  readonly failure?: string
}

export const POOL_SIZE_MAX = 10
export interface Redundancy {
  readonly size: number
  readonly minSize: number
  /** Copies or shards that give an object: 1, or k. */
  readonly needed: number
}
export interface Loss {
  readonly lost: number
  readonly left: number
  /** Reads and writes alike: below min_size both wait. */
  readonly serves: boolean
  /** What was acknowledged while all copies were there survives, even if the lost ones never return. */
  readonly keepsData: boolean
  /** Further losses that the data survives. */
  readonly spare: number
}
/** For each number of copies that a clean PG loses at once. @param places how many CRUSH can place. */
export function losses({ size, minSize, needed }: Redundancy, places = size): Loss[] {
  const copies = Math.min(size, places)
  return Array.from({ length: copies + 1 }, (_, lost) => {
    const left = copies - lost
    return { lost, left, serves: left >= minSize, keepsData: left >= needed, spare: Math.max(0, left - needed) }
  })
}
