// The file system maps in Ceph's encoding: the bytes of a real Ceph, and the conversion of Sepiola's FSMap.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { type Codec, decode, encode } from '../../../src/ceph/encoding/mod.ts'
import { mdsMapTable } from '../../../src/ceph/maps/fsmap-table.ts'
import { cephFsMap, cephMdsMap, FS_MAP, FS_MAP_USER, MDS_MAP } from '../../../src/ceph/mod.ts'
import { FSMap } from '../../../src/maps/mod.ts'
import { fromHex, hex } from './messenger/recorded.ts'

const recorded = JSON.parse(readFileSync(join(import.meta.dirname, '../../corpus/ceph-wire/cephfs-messages.json'), 'utf8')) as {
  type: number
  version: number
  compat: number
  front: string
}[]
const frontsOf = (type: number): Uint8Array[] => recorded.filter((one) => one.type === type).map(({ front }) => fromHex(front))
const again = (codec: Codec<unknown, never>, bytes: Uint8Array): string => hex(encode(codec as Codec<unknown>, decode(codec, bytes)))

test.each([MDS_MAP, FS_MAP, FS_MAP_USER])("Ceph's messages of type $type are read and written again byte for byte", (kind) => {
  const { type, version, compat, front } = kind
  expect(recorded.find((one) => one.type === type)).toMatchObject({ version, compat })
  for (const bytes of frontsOf(type)) expect(again(front, bytes)).toBe(hex(bytes))
})

const recordedMaps = frontsOf(MDS_MAP.type).map((front) => decode(MDS_MAP.front, front).map)

test("Ceph's MDS maps are read and written again byte for byte", () => {
  for (const bytes of recordedMaps) expect(again(mdsMapTable, bytes)).toBe(hex(bytes))
})

const daemon = (gid: number, state: string, fscid: number) => ({
  ...{ gid, state, fscid, name: `m${gid}`, rank: fscid === 0 ? -1 : 0, incarnation: 3 },
  addr: { host: 'localhost', port: 6800 + gid, nonce: 0xffff_fff0 },
})
const fs = { metadataPool: 1, dataPools: [2], maxMds: 1, maxFileSize: 2 ** 40, sessionTimeoutMs: 60_900, sessionAutocloseMs: 300_000 }
const map = FSMap.fromPb({
  epoch: 9,
  nextFscid: 3,
  filesystems: [
    { ...fs, fscid: 1, name: 'one', incarnations: 3 },
    { ...fs, fscid: 2, name: 'two', failed: [0] },
  ],
  daemons: [daemon(5, 'up:active', 1), daemon(6, 'up:standby', 0)],
})

test('an active file system has the settings and the state that it has in Ceph', () => {
  const theirs = recordedMaps.map((bytes) => decode(mdsMapTable, bytes)).find(({ daemons }) => daemons[0]?.[1].state === 13)!
  const ours = decode(mdsMapTable, cephMdsMap(map, map.fs(1)))
  for (const field of [
    'flags',
    'root',
    'sessionTimeoutSeconds',
    'sessionAutocloseSeconds',
    'maxFileSize',
    'casPool',
    'in',
    'isEnabled',
  ] as const)
    expect(ours[field], field).toEqual(theirs[field])
  const addrs = [{ kind: 2, host: '127.0.0.1', port: 6805, nonce: 0xffff_fff0 }]
  expect(ours).toMatchObject({ epoch: 9, up: [[0, 5]], daemons: [[5, { rank: 0, state: 13, incarnation: 3, addrs }]] })
})

test('a failed rank is in and not up, and every daemon has a role', () => {
  const whole = decode(FS_MAP.front, encode(FS_MAP.front, { map: cephFsMap(map) })).map
  expect(decode(mdsMapTable, whole.filesystems[1]!.mdsMap)).toMatchObject({ name: 'two', in: [0], up: [], failed: [0] })
  expect([whole.defaultFscid, whole.roles, whole.standbys[0]![1].state]).toEqual([
    1,
    [
      [5, 1],
      [6, -1],
    ],
    -5,
  ])
})
