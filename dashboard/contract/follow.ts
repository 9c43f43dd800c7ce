// Types for the data path of a byte, in two parts: from a name to RADOS objects (Lookup), and from one object to its disks (Placement).
// A lookup reads objects, so it needs active PGs. A placement needs only the OSD map, so it is always available.

export const INTERFACES = ['s3', 'cephfs', 'rbd', 'rados'] as const
export type StorageInterface = (typeof INTERFACES)[number]
/** The name prefix of each interface in `sepiola locate`. */
export const interfacePrefix: Readonly<Record<StorageInterface, string>> = { s3: 's3://', cephfs: 'cephfs:', rbd: 'rbd:', rados: 'rados:' }
export const interfaceOf = (name: string): StorageInterface | undefined => INTERFACES.find((one) => name.startsWith(interfacePrefix[one]))

/** One byte of a RADOS object. */
export interface ObjectPosition {
  readonly pool: string
  readonly namespace: string
  readonly oid: string
  /** The snapshot ID; 0 is the head. */
  readonly snap: number
  readonly offset: number
}

export interface LookupQuery {
  /** A name in the syntax of `sepiola locate`. */
  readonly name: string
  /** Overrides the +OFFSET in the name. */
  readonly byte?: number | undefined
  /** The namespace of a RADOS object. */
  readonly namespace?: string | undefined
}
export interface Lookup {
  /** The data path. After a timeout, this is the last cached result, if there is one. */
  readonly way?: DataPath | undefined
  /** Set if the lookup timed out. `at` is the object that it waited for; without `at`, it waited for a monitor or metadata server. */
  readonly stuck?: { readonly at?: ObjectPosition | undefined }
}
export interface DataPath {
  readonly door: StorageInterface
  /** The name without an offset. */
  readonly name: string
  readonly size: number
  readonly byte: number
  readonly steps: readonly LookupStep[]
  /** The objects around the byte, in order. An object that a clone lacks is followed by the parent's object. */
  readonly objects: readonly DataObject[]
  /** The total number of objects, excluding those of parent images. */
  readonly count: number
  /** A byte offset in the previous page of objects. `later` is one in the next page. */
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
  /** The fields that `sepiola locate --format json` prints for the step. */
  readonly details: Readonly<Record<string, unknown>>
  /** The object that this step reads. `ms` is the duration of the read. */
  readonly spot?: ObjectPosition | undefined
  readonly ms?: number | undefined
}
export interface DataObject {
  /** The traced byte if this object contains it, otherwise the object's first byte. */
  readonly spot: ObjectPosition
  /** The offset of the object's first byte in the file, image or S3 object. `bytes` is the length that it covers. */
  readonly at: number
  readonly bytes: number
  readonly hasByte: boolean
  readonly isAbsent: boolean
  /** The parent image that the object belongs to. */
  readonly parent?: string | undefined
}

export interface Placement {
  readonly epoch: number
  readonly hash: number
  readonly pgNum: number
  /** The PG ID, such as 1.a, whose `seed` is 10. */
  readonly pg: string
  readonly seed: number
  /** The PG state reported by the primary; absent if no primary responds. */
  readonly state?: string | undefined
  readonly size: number
  readonly minSize: number
  /** `shard` is the shard that contains the byte. */
  readonly erasure?: { readonly k: number; readonly unit: number; readonly shard: number } | undefined
  readonly crush: CrushTrace
  /** The OSDs after each stage: CRUSH, upmaps, removal of down OSDs, pg_temp. NO_OSD marks a shard without an OSD. */
  readonly raw: readonly number[]
  readonly upmapped: readonly number[]
  readonly up: readonly number[]
  readonly acting: readonly number[]
  readonly primary: number
  readonly copies: readonly Copy[]
}
export interface Copy {
  readonly osd: number
  /** `incoming`: a backfill target that does not serve yet. `away`: mapped by CRUSH, but down. */
  readonly role: 'primary' | 'replica' | 'incoming' | 'away'
  readonly shard?: number | undefined
  readonly state: 'ok' | 'absent' | 'missing' | 'backfill' | 'down' | 'no answer' | 'no pg'
  readonly version?: string | undefined
  readonly need?: string | undefined
  readonly size?: number | undefined
  /** For a snapshot, the clone that holds its data; 0 is the head. */
  readonly clone?: number | undefined
  /** The offset of the byte in the OSD's block file. For other shards, the offset of the byte at the same position. */
  readonly diskOffset?: number | undefined
}

export interface CrushTrace {
  readonly rule: string
  /** The rule's steps in the syntax of a decompiled CRUSH map. */
  readonly steps: readonly string[]
  readonly input: number
  /** The part of the tree that the descents touch. */
  readonly roots: readonly TreeItem[]
  readonly descents: readonly Descent[]
  /** The number of failed descents that are omitted. */
  readonly omitted: number
}
export interface TreeItem {
  readonly id: number
  readonly name: string
  readonly type: string
  readonly weight: number
  readonly children: readonly TreeItem[]
  /** The number of children that are omitted. */
  readonly more: number
}
export interface Descent {
  readonly step: number
  readonly slot: number
  /** `straws` holds each item's straw length, from 0 to 1. It is absent if the bucket does not draw straws. */
  readonly draws: readonly {
    readonly bucket: number
    readonly r: number
    readonly winner: number
    readonly straws?: Readonly<Record<number, number>> | undefined
  }[]
  /** The winner of the last draw. `verdict` is its outcome. */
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
  /** For a read, the traced byte and the next few. Empty for a hole or an object without data. */
  readonly bytes?: readonly number[]
  /** For a write, the probe object. */
  readonly probe?: { readonly oid: string; readonly isRemoved: boolean }
}
export interface Stage {
  readonly what: 'request' | 'queue' | 'read' | 'prepare' | 'commit' | 'forward' | 'ack' | 'reply'
  /** Absent for the client. */
  readonly osd?: number | undefined
  readonly fromMs: number
  readonly ms: number
}

export interface Suggestion {
  readonly name: string
  /** The name is a container: a bucket, a directory or a pool. */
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
  /** The number of replicas or shards needed to read an object: 1, or k. */
  readonly needed: number
}
export interface Loss {
  readonly lost: number
  readonly left: number
  /** Whether the PG serves I/O. Below min_size, both reads and writes block. */
  readonly serves: boolean
  /** Whether data that was acknowledged at full redundancy survives, even if the lost replicas never return. */
  readonly keepsData: boolean
  /** The number of further losses that the data survives. */
  readonly spare: number
}
/**
 * Returns the effect of each number of simultaneous replica losses on a clean PG. @param places the number of replicas that CRUSH can
 * place.
 */
export function losses({ size, minSize, needed }: Redundancy, places = size): Loss[] {
  const copies = Math.min(size, places)
  return Array.from({ length: copies + 1 }, (_, lost) => {
    const left = copies - lost
    return { lost, left, serves: left >= minSize, keepsData: left >= needed, spare: Math.max(0, left - needed) }
  })
}
