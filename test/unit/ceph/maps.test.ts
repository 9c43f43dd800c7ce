import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { type Codec, decode, encode, u16 } from '../../../src/ceph/encoding/mod.ts'
import { monMapTable } from '../../../src/ceph/maps/monmap.ts'
import { incrementalTable, osdMapTable } from '../../../src/ceph/maps/osdmap-table.ts'
import * as mapMessages from '../../../src/ceph/messages/maps.ts'
import * as monitorMessages from '../../../src/ceph/messages/monitor.ts'
import { cephOsdMap } from '../../../src/ceph/mod.ts'
import { OSDMap, PoolFlag, pgKey } from '../../../src/maps/mod.ts'
import { randomOsdMap } from '../../support/random-osdmap.ts'
import { fromHex, hex, readFrames, recording, sessions } from './messenger/recorded.ts'

const folder = join(import.meta.dirname, '../../corpus/ceph-wire/maps')
const expectSame = (codec: Codec<unknown>, bytes: Uint8Array): void => expect(hex(encode(codec, decode(codec, bytes)))).toBe(hex(bytes))

describe('what Ceph wrote is read and written again byte for byte', () => {
  test.each(readdirSync(folder))('%s', (file) => {
    const tables = { monMap: monMapTable, osdMap: osdMapTable, incremental: incrementalTable }
    const map: { type: keyof typeof tables; hex: string } = JSON.parse(readFileSync(join(folder, file), 'utf8'))
    expectSame(tables[map.type], fromHex(map.hex))
  })

  test.each(sessions)("the monitor's messages of %s, and the maps in them", (name) => {
    const kinds = Object.values({ ...mapMessages, ...monitorMessages }).filter((kind) => typeof kind === 'object' && 'front' in kind)
    const frames = recording(name).frames.filter(
      (each) => each.frame === 'MESSAGE' && 'peer' in each && each.peer === 'mon' && !each.leftOut,
    )
    expect(frames.length).toBeGreaterThan(5)
    for (const { head, front } of frames.flatMap((each) => readFrames(fromHex(each.hex)))) {
      const [type, version, compat] = [16, 20, 37].map((at) => decode(u16, head.subarray(at)))
      const kind = kinds.find((each) => each.type === type)!
      expect(kind).toMatchObject({ version, compat })
      expectSame(kind.front, front)
      if (kind !== mapMessages.OSD_MAP) continue
      const { maps, incrementals } = decode(mapMessages.OSD_MAP.front, front)
      for (const [, bytes] of maps) expectSame(osdMapTable, bytes)
      for (const [, bytes] of incrementals) expectSame(incrementalTable, bytes)
    }
  })
})

/** All that places PGs, from Ceph's form back into Sepiola's. As in Ceph 16, a rule counts only for the pools that its mask admits. */
function asClientsSee(map: OSDMap): OSDMap {
  const seen = decode(osdMapTable, cephOsdMap(map)).forClients
  const { rules } = OSDMap.fromPb({ crush: seen.crush }).crush
  const lists = (entries: typeof seen.pgTemp) => entries.map(([pg, osds]) => ({ pg, osds: [...osds] }))
  return OSDMap.fromPb({
    crush: seen.crush,
    maxOsd: seen.maxOsd,
    osds: seen.states.map((state, id) => ({
      id,
      exists: (state & 1) !== 0,
      up: (state & 2) !== 0,
      weight: seen.weights[id]!,
      primaryAffinity: seen.primaryAffinities[id]!,
    })),
    pools: seen.pools.map(([id, { type, size, pgNum, pgpNum, flags, stripeWidth, crushRule: wanted }]) => {
      const crushRule = rules.findIndex(
        (rule) => rule?.ruleset === wanted && rule.type === type && rule.minSize <= size && size <= rule.maxSize,
      )
      return { id, type, size, pgNum, pgpNum, flags, stripeWidth, crushRule, dataChunks: 2, codingChunks: size - 2 }
    }),
    pgTemp: lists(seen.pgTemp),
    pgUpmap: lists(seen.pgUpmap),
    primaryTemp: seen.primaryTemp.map(([pg, osd]) => ({ pg, osd })),
    pgUpmapItems: seen.pgUpmapItems.map(([pg, moves]) => ({ pg, from: moves.map(([from]) => from), to: moves.map(([, to]) => to) })),
  })
}

describe("an OSDMap in Ceph's form", () => {
  const maps = Array.from({ length: 40 }, (_, seed) => randomOsdMap(seed))

  test('places every PG as the original does', () => {
    for (const map of maps) {
      const seen = asClientsSee(map)
      const pgs = [...map.pools.keys()].flatMap((pool) => [...map.pgsOfPool(pool)])
      const placed = pgs.map((pg) => ({
        ...seen.pgToUpActing(pg),
        actingPrimary: seen.primaryTemp.get(pgKey(pg.pool, pg.seed)) ?? seen.pgToUpActing(pg).actingPrimary,
      }))
      expect(placed, `epoch ${map.epoch}`).toEqual(pgs.map((pg) => map.pgToUpActing(pg)))
      expect(seen.crush.rules.map((rule) => rule?.ruleset)).toEqual([0, 1])
    }
  })

  test('has the flags, snapshots, addresses and blocklist of the original', () => {
    for (const map of maps) {
      const { forClients, forOsds } = decode(osdMapTable, cephOsdMap(map))
      expect(forClients.flags).toBe(map.flags | 0x58_8000)
      expect(map.osds.map(({ id }) => forClients.addrs[id])).toEqual(map.osds.map(({ addr }) => [{ ...addr, kind: 2 }]))
      expect(forOsds.blocklist.map(([{ host, nonce }]) => `${host}/${nonce}`)).toEqual(['10.0.0.7/41', '::1/42'])
      for (const [id, pool] of forClients.pools) {
        const { flags, pgNumEpoch, quotaMaxBytes, removedSnaps } = map.pools.get(id)!
        expect(pool).toMatchObject({ resendEpoch: pgNumEpoch, quotaMaxBytes, snapSeq: 9, snaps: [[9, { name: 'last' }]] })
        expect(pool.flags).toBe(flags & PoolFlag.ecOverwrites ? flags - PoolFlag.ecOverwrites + 4 : flags)
        expect(new Map(forClients.newRemovedSnaps).get(id)?.flat()).toEqual(removedSnaps)
      }
    }
  })

  test('makes Linux recompute its targets in every epoch after a merge, because it can skip the epoch of the merge', () => {
    const fields = { ...maps[0]!.toPb(), epoch: 70 }
    const forcedAt = (merges: { source: number; target: number }[]): number | undefined => {
      const map = OSDMap.fromPb({ ...fields, pools: [{ ...fields.pools![0], pgNumEpoch: 60, merges }] })
      return decode(osdMapTable, cephOsdMap(map)).forClients.pools[0]?.[1].resendEpochBeforeNautilus
    }
    expect([forcedAt([]), forcedAt([{ source: 1, target: 0 }])]).toEqual([60, 70])
  })

  test('is not handed out where it would be read as another, nor read where it is damaged', () => {
    const fields = maps[0]!.toPb()
    const pools = [{ ...fields.pools![0], minSize: 300 }]
    expect(() => cephOsdMap(OSDMap.fromPb({ ...fields, pools }))).toThrow("minSize cannot be represented in Ceph's encoding")
    expect(() => decode(osdMapTable, cephOsdMap(maps[0]!).with(20, 0x55))).toThrow('checksum')
  })
})
