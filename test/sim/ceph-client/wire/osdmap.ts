// An OSDMap as a client decodes it: only the client section is read, but the checksum covers the whole map.
import { type CrushMap, decodeCrushMap } from '../../../../src/crush/mod.ts'
import { type Address, checksum, In, insist } from './encoding.ts'

export const MapFlag = { full: 2, pauseReads: 4, pauseWrites: 8 } as const
export const PoolFlag = { hashed: 1, full: 2 } as const
export const OsdState = { exists: 1, up: 2 } as const

export interface Pool {
  readonly id: number
  readonly erasure: boolean
  readonly size: number
  readonly minSize: number
  readonly rule: number
  readonly pgNum: number
  readonly pgpNum: number
  readonly pgNumPending: number
  readonly flags: number
  /** Names by id. */
  readonly snaps: ReadonlyMap<number, string>
  /** The epoch in which clients must resend all pending requests. */
  readonly resendEpoch: number
}
/** PGs are named POOL.SEED. */
export interface OsdMap {
  readonly epoch: number
  readonly pools: ReadonlyMap<number, Pool>
  readonly poolNames: ReadonlyMap<number, string>
  readonly flags: number
  readonly states: readonly number[]
  readonly weights: readonly number[]
  readonly addresses: readonly (Address | undefined)[]
  readonly pgTemp: ReadonlyMap<string, readonly number[]>
  readonly primaryTemp: ReadonlyMap<string, number>
  readonly affinities: readonly number[]
  readonly crush: CrushMap
  readonly upmap: ReadonlyMap<string, readonly number[]>
  readonly upmapItems: ReadonlyMap<string, readonly (readonly [from: number, to: number])[]>
}

const numbers = (from: In): number[] => from.list(() => from.s32())
const texts = (from: In): unknown => from.list(() => [from.text(), from.text()])
const namedTexts = (from: In): unknown => from.list(() => [from.text(), texts(from)])
function pgName(from: In): string {
  const name = `${from.skip(1).s64()}.${from.u32()}`
  from.skip(4)
  return name
}

function readPool(id: number, from: In): Pool {
  const shape = { erasure: from.u8() === 3, size: from.u8(), rule: from.u8() }
  insist(from.u8() === 2, 'names are not hashed by rjenkins')
  const [pgNum, pgpNum] = [from.u32(), from.u32()]
  const snaps = from.skip(24).map(() => [from.s64(), from.section(2).skip(16).text()])
  from.list(() => from.skip(16)) // removed snapshots
  const flags = from.skip(8).s64()
  const minSize = from.skip(4).u8()
  from.skip(16).list(() => from.skip(8)) // quotas, tiers
  insist(from.skip(9).s64() === -1 && from.s64() === -1, 'a pool redirects its clients to a tier')
  texts(from) // properties
  from.section(1) // hit sets
  from.skip(44).text() // up to the erasure profile
  from.skip(34).section(2) // up to the options
  namedTexts(from.skip(4)) // applications
  return { id, ...shape, pgNum, pgpNum, snaps, flags, minSize, pgNumPending: from.skip(16).u32(), resendEpoch: from.skip(8).u32() }
}

export function readOsdMap(bytes: Buffer): OsdMap {
  insist(bytes.readUInt32LE(bytes.length - 4) === checksum(-1, bytes.subarray(0, -4)), 'an OSDMap has the wrong checksum')
  const from = new In(bytes).section(8).section(9)
  const first = {
    epoch: from.skip(16).u32(),
    pools: new Map(
      from
        .skip(16)
        .list(() => readPool(from.s64(), from.section(29)))
        .map((pool) => [pool.id, pool]),
    ),
    poolNames: from.map(() => [from.s64(), from.text()]),
    flags: from.skip(4).u32(),
    states: numbers(from.skip(4)),
    weights: numbers(from),
    addresses: from.list(() => from.addresses().find(({ kind }) => kind === 2)),
    pgTemp: from.map(() => [pgName(from), numbers(from)]),
    primaryTemp: from.map(() => [pgName(from), from.s32()]),
    affinities: numbers(from),
    crush: decodeCrushMap(from.bytes()),
  }
  namedTexts(from) // erasure profiles
  return {
    ...first,
    upmap: from.map(() => [pgName(from), numbers(from)]),
    upmapItems: from.map(() => [pgName(from), from.list(() => [from.s32(), from.s32()] as const)]),
  }
}
