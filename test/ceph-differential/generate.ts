// Draws histories of compound operations on a few objects. The values favour edges: empty data, ranges beyond the end, bytes from 0x80.
import { utf8 } from '../../src/base/mod.ts'
import { encode, str, struct } from '../../src/ceph/encoding/mod.ts'
import { SimRandom } from '../../src/env/sim/random.ts'
import type { ReadOp, StepFlag, WriteOp } from '../../src/librados/mod.ts'

/** A value that differs between clusters. run.ts replaces it. */
export type Reference =
  /** The id of the snapshot with this index. */
  | { readonly snap: number }
  /** The current version of an object, plus a difference. */
  | { readonly versionOf: number; readonly plus: number }

export interface DrawnStep {
  readonly method: keyof WriteOp | keyof ReadOp<[]>
  readonly args: readonly unknown[]
  readonly flags: readonly StepFlag[]
}
export interface DrawnOperation {
  readonly writes: boolean
  readonly object: number
  /** The number of snapshots in the context of a write. */
  readonly snapCount: number
  /** The index of the snapshot that a read uses. */
  readonly atSnap?: number
  readonly steps: readonly DrawnStep[]
}
export interface History {
  readonly seed: number
  readonly names: readonly string[]
  readonly operations: readonly DrawnOperation[]
}
export interface CopySource {
  readonly object: number
  readonly atSnap: number | undefined
  readonly version: Reference | undefined
}

export const SNAP_COUNT = 4
export const OPERATIONS_PER_HISTORY = 50
const OBJECT_BYTES_MAX = 128 << 20

const OBJECT_NAMES = ['a', 'é\udcff', 'with space/and.dot', '\0_#~', 'n'.repeat(2000)]
const XATTR_NAMES = ['x', 'x', 'x', 'y', '_', 'é\udc80', 'n'.repeat(100)]
const BAD_XATTR_NAMES = ['', 'x\0y', '\0', 'n'.repeat(101)]
const KEYS = ['a', 'a', 'ab', 'b', '', 'a\0', '\x7f', 'é', '\udcff', 'k'.repeat(1000)]
const VALUES = [[], [], [0], [1], [0x7f], [0x80], [0xff], [1, 0], [1, 0x80], [1, 0x7f], [0x35]].map((bytes) => Uint8Array.from(bytes))
/** Ceph 16 and 20 disagree on attributes that do not begin with a digit or exceed 64 bits, so this attribute never has such values. */
const NUMBER_XATTR = 'number'
const NUMBER_TEXTS = ['', '0', '5', '05', '12', '5x', '5 ', '18446744073709551615']
const NUMBERS = [0, 5, 12, 2n ** 64n - 1n]
const COMPARISONS = ['eq', 'ne', 'gt', 'gte', 'lt', 'lte']
const OFFSETS = [0, 0, 0, 1, 3, 8, 100, 4095, 4096, 9000, 70_000]
const LENGTHS = [0, 1, 4, 8, 8, 100, 4096, 8192]
const ADVICE: readonly StepFlag[] = ['fadvise_random', 'fadvise_sequential', 'fadvise_willneed', 'fadvise_dontneed', 'fadvise_nocache']
const numop = struct({ key: str, value: str })

type Arguments<Op> = Readonly<Record<Exclude<keyof Op, 'flags'>, () => unknown[]>>

function stepTables(random: SimRandom, objects: number, current: () => { object: number; snapCount: number }) {
  const pick = <T>(from: readonly T[]): T => random.pick(from)
  const maybe = <T>(value: T): T | undefined => (random.chance(0.5) ? value : undefined)
  const some = <T>(make: () => T): T[] => Array.from({ length: random.below(4) }, make)
  const length = (): number => pick(LENGTHS)
  // Only ranges that end beyond the largest object are large, so that no object is.
  const offset = (): number => (random.chance(0.03) ? pick([OBJECT_BYTES_MAX, 2 ** 40]) : pick(OFFSETS))
  const data = (): Uint8Array => new Uint8Array(length()).fill(pick([0, 1, 1, 0x80]))
  const key = (): string => pick(KEYS)
  const value = (): Uint8Array => pick(VALUES)
  const xattr = (): string => pick(random.chance(0.04) ? BAD_XATTR_NAMES : XATTR_NAMES)
  const version = (versionOf: number): Reference => ({ versionOf, plus: pick([0, 0, 0, 0, -1, 1]) })
  const snap = (): number | undefined => (current().snapCount > 0 ? random.below(current().snapCount) : undefined)
  const omapRange = (): unknown[] => [{ after: maybe(key()), prefix: maybe(pick(['a', 'é', ''])), max: maybe(random.below(3)) }]

  const guards = {
    assertExists: () => [],
    assertVersion: () => [version(current().object)],
    cmpXattr: () => (random.chance(0.3) ? [NUMBER_XATTR, pick(COMPARISONS), pick(NUMBERS)] : [xattr(), pick(COMPARISONS), value()]),
    omapCmp: () => [key(), pick(random.chance(0.1) ? COMPARISONS : ['eq', 'gt', 'lt']), value()],
    cmpExt: () => [data(), offset()],
  }
  const writes: Arguments<WriteOp> = {
    ...guards,
    create: () => [{ exclusive: random.chance(0.3) }],
    write: () => [data(), offset()],
    writeFull: () => [data()],
    append: () => [data()],
    writeSame: () => [pick(VALUES), offset(), random.chance(0.05) ? 2 ** 40 : length()],
    truncate: () => [offset()],
    zero: () => [offset(), random.chance(0.1) ? pick([OBJECT_BYTES_MAX, 2 ** 40]) : length()],
    remove: () => [],
    setXattr: () => (random.chance(0.3) ? [NUMBER_XATTR, pick(NUMBER_TEXTS)] : [xattr(), value()]),
    rmXattr: () => [xattr()],
    omapSet: () => [some(() => [key() || (random.chance(0.2) ? '' : 'c'), value()])],
    omapRmKeys: () => [some(key)],
    omapRmRange: () => [key(), key()],
    omapClear: () => [],
    omapSetHeader: () => [value()],
    setAllocHint: () => [{ expectedObjectSize: offset(), expectedWriteSize: offset(), flags: random.below(1024) }],
    rollback: () => [random.chance(0.03) ? 0 : { snap: snap() ?? 0 }],
    copyFrom() {
      const object = random.below(objects)
      return [{ object, atSnap: maybe(snap()), version: random.chance(0.3) ? version(object) : undefined } satisfies CopySource]
    },
    exec: () =>
      pick([
        ['numops', 'add', encode(numop, { key: 'sum', value: '2' })],
        ['numops', 'mul', encode(numop, { key: 'sum', value: '3' })],
        ['hello', 'record_hello', utf8('you')],
        ['numops', 'absent'],
      ]),
  }
  const reads: Omit<Arguments<ReadOp<[]>>, 'leaseOrRead' | 'omapGetGroups'> = {
    ...guards,
    stat: () => [],
    read: () => [offset(), maybe(length())],
    sparseRead: () => [offset(), maybe(length())],
    checksum: () => [
      pick(['crc32c', 'xxhash32', 'xxhash64']),
      { offset: maybe(offset()), length: maybe(length()), chunkSize: maybe(pick([1, 4, 4096])), init: maybe(7) },
    ],
    getXattr: () => [xattr()],
    getXattrs: () => [],
    omapGet: omapRange,
    omapGetPacked: omapRange,
    omapGetKeys: omapRange,
    omapGetByKeys: () => [some(key)],
    omapGetHeader: () => [],
    listSnaps: () => [],
    listWatchers: () => [],
    exec: () =>
      pick([
        ['hello', 'say_hello', utf8('you')],
        ['hello', 'replay'],
        ['absent', 'absent'],
      ]),
  }
  return { writes, reads }
}

/** If the call creates the object, only Ceph keeps a removed head (docs/reference/ceph-operations.md). */
const removesAfterCall = (steps: readonly DrawnStep[]): boolean =>
  steps.some(({ method }, at) => method === 'remove' && steps.slice(0, at).some((earlier) => earlier.method === 'exec'))

export function drawHistory(seed: number): History {
  const random = new SimRandom(seed, 'operations')
  const names = random
    .shuffle(OBJECT_NAMES)
    .slice(0, 2)
    .map((name) => `${seed}.${name}`)
  let [object, snapCount] = [0, 0]
  const tables = stepTables(random, names.length, () => ({ object, snapCount }))
  const snapChance = random.pick([0, 0.1, 0.1, 0.3])
  const operations = Array.from({ length: OPERATIONS_PER_HISTORY }, (): DrawnOperation => {
    object = random.below(names.length)
    if (snapCount < SNAP_COUNT && random.chance(snapChance)) snapCount++
    const writes = random.chance(0.7)
    const kinds = Object.entries(writes ? tables.writes : tables.reads)
    const steps = Array.from({ length: 1 + random.below(4) }, (): DrawnStep => {
      const [method, draw] = random.pick(kinds)
      const flags: StepFlag[] = []
      if (random.chance(0.3)) flags.push('failok')
      if (random.chance(0.1)) flags.push(random.pick([...ADVICE, 'excl']))
      return { method: method as DrawnStep['method'], args: draw(), flags }
    })
    if (snapCount > 0 && removesAfterCall(steps)) steps.unshift({ method: 'assertExists', args: [], flags: [] })
    const atSnap = !writes && snapCount > 0 && random.chance(0.3) ? { atSnap: random.below(snapCount) } : {}
    return { writes, object, snapCount, steps, ...atSnap }
  })
  return { seed, names, operations }
}
