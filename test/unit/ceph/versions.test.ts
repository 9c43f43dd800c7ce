// Every version of a structure that Linux or Ceph 14 to 20 sends is accepted. The layouts are written here independently of the codecs:
// each field names the version that introduced it, and the value that Ceph assumes for an older version.
import { describe, expect, test } from 'vitest'
import * as cephx from '../../../src/ceph/auth/cephx.ts'
import { BadEncoding, type Codec, decode, Writer } from '../../../src/ceph/encoding/mod.ts'
import { FEATURES } from '../../../src/ceph/maps/release.ts'
import * as ceph from '../../../src/ceph/mod.ts'
import { decodeNotify } from '../../../src/rbd/records/notify.ts'
import { HandClient, step } from '../osd/ceph/client.ts'
import { cleanCluster } from '../osd/harness.ts'

type Fill = (w: Writer) => Writer
const bytesOf = (fill: Fill): Uint8Array => fill(new Writer()).finish()
const nothing: Fill = (w) => w
const text =
  (value: string): Fill =>
  (w) =>
    w.str(value)

describe('a message', () => {
  /** Fields that `since` introduced, what they decode to, and what their absence decodes to. */
  type Addition = readonly [since: number, write: Fill, present?: object, absent?: object]
  interface Layout {
    readonly codec: Codec<unknown, never>
    /** The senders of each version. */
    readonly versions: Readonly<Record<number, string>>
    /** Whether the fields follow a header with the version and the length. */
    readonly isSection?: boolean
    readonly additions: readonly Addition[]
  }

  const ALL = 'Linux and Ceph'
  const toService: Addition = [0, (w) => w.u64(0).u16(0xffff).u64(0).zeros(16)]
  const position: Fill = (w) => w.section(4, 3, () => w.str('').str('o').u64(-2).u32(5).bool(false).str('ns').u64(1))
  const logEntry: Fill = (w) =>
    w.section(5, 5, () => w.u32(8).str('admin').u8(8).u64(4).u8(2).u32(0).zeros(8).u64(6).u16(1).str('hello').str('cluster'))

  const layouts: Readonly<Record<string, Layout>> = {
    MMonSubscribe: {
      codec: ceph.MON_SUBSCRIBE.front,
      versions: { 2: 'Linux', 3: 'Ceph' },
      additions: [
        [2, (w) => w.u32(1).str('osdmap').u64(7).u8(1), { topics: [['osdmap', { start: 7, flags: 1 }]] }],
        [3, text('host'), { hostname: 'host' }, { hostname: '' }],
      ],
    },
    object_locator_t: {
      codec: ceph.locator,
      versions: { 5: 'Linux', 6: 'Ceph' },
      isSection: true,
      additions: [
        [2, (w) => w.u64(3).u32(-1).str('key'), { pool: 3, key: 'key' }],
        [5, text('ns'), { namespace: 'ns' }],
        [6, (w) => w.u64(9), { hash: 9 }, { hash: -1 }],
      ],
    },
    MMonGetVersion: {
      codec: ceph.MON_GET_VERSION.front,
      versions: { 1: ALL },
      additions: [[1, (w) => w.u64(4).str('osdmap'), { handle: 4, topic: 'osdmap' }]],
    },
    MMonCommand: {
      codec: ceph.MON_COMMAND.front,
      versions: { 1: ALL },
      additions: [toService, [1, (w) => w.u32(1).str('{}'), { parts: ['{}'] }]],
    },
    'MStatfs for a pool': {
      codec: ceph.STATFS.front,
      versions: { 2: ALL },
      additions: [toService, [2, (w) => w.u8(1).u64(3), { pool: 3 }]],
    },
    'MStatfs with an unused pool field': {
      codec: ceph.STATFS.front,
      versions: { 2: 'Linux' },
      additions: [toService, [2, (w) => w.u8(0).u64(-1), { pool: undefined }]],
    },
    MGetPoolStats: {
      codec: ceph.GET_POOL_STATS.front,
      versions: { 1: 'Ceph' },
      additions: [toService, [1, (w) => w.u32(1).str('data'), { pools: ['data'] }]],
    },
    MPoolOp: {
      codec: ceph.POOL_OP.front,
      versions: { 4: 'Ceph' },
      additions: [
        toService,
        [2, (w) => w.u32(3).u32(0x11).u64(0).u64(8).str('snap'), { pool: 3, op: 0x11, snap: 8, name: 'snap' }],
        [4, (w) => w.u8(0).u16(2), { rule: 2 }],
      ],
    },
    MLog: {
      codec: ceph.LOG.front,
      versions: { 1: 'Ceph' },
      additions: [toService, [1, (w) => logEntry(w.u32(1)), { entries: [{ id: 'admin', seq: 6, text: 'hello', channel: 'cluster' }] }]],
    },
    MMgrOpen: {
      codec: ceph.MGR_OPEN.front,
      versions: { 3: 'Ceph' },
      additions: [
        [2, (w) => w.str('a').str('nfs').bool(true).u32(1).str('k').str('v').u32(0), { registered: { metadata: [['k', 'v']] } }],
        [3, (w) => w.u32(0).u32(0)],
      ],
    },
    MMgrReport: {
      codec: ceph.MGR_REPORT.front,
      versions: { 7: 'early Ceph 14', 8: 'Ceph 14 and 15', 9: 'Ceph 16 to 20' },
      additions: [
        [3, (w) => w.str('a').zeros(12).str('nfs').bool(true).u32(1).str('k').str('v'), { service: 'nfs', status: [['k', 'v']] }],
        [7, (w) => w.zeros(12)],
        [8, (w) => w.bool(false)],
        [9, (w) => w.bool(false)],
      ],
    },
    MOSDBackoff: {
      codec: ceph.osdBackoff,
      versions: { 1: ALL },
      additions: [
        [1, (w) => w.section(1, 1, () => w.u8(1).u64(1).u32(2).u32(-1).u8(255)), { target: { pg: { pool: 1, seed: 2 } } }],
        [1, (w) => position(position(w.u32(9).u8(2).u64(4))), { id: 4, end: { name: 'o', namespace: 'ns', pool: 1 } }],
      ],
    },
  }

  const cases = Object.entries(layouts).flatMap(([name, layout]) =>
    Object.entries(layout.versions).map(([version, senders]) => [name, Number(version), senders, layout] as const),
  )
  test.each(cases)('%s of version %i, from %s', (_name, version, _senders, { codec, isSection, additions }) => {
    const encoded = (more: number): Uint8Array => {
      const fields: Fill = (w) => additions.reduce((to, [since, write]) => (since <= version ? write(to) : to), w).zeros(more)
      return bytesOf(isSection ? (w) => w.section(version, 3, fields) : fields)
    }
    const expected = Object.assign({}, ...additions.map(([since, , present, absent]) => (since <= version ? present : absent)))
    expect(decode(codec, encoded(0))).toMatchObject(expected)
    expect(() => decode(codec, encoded(0).subarray(0, 5))).toThrow(BadEncoding)
    // A later release may append fields.
    if (additions.every(([since]) => since <= version)) expect(decode(codec, encoded(9))).toMatchObject(expected)
  })

  test.each([2, 3])('CephXAuthenticate of version %i', (version) => {
    const request = bytesOf((w) => w.u16(0x100).u8(version).u64(1).u64(2).u8(1).u64(0).u32(0).u32(4))
    expect(decode(cephx.keyProof, request)).toMatchObject({ version, challenge: 1n, proof: 2n, services: 4 })
  })

  // Linux sends MOSDOp 4 without RESEND_ON_SPLIT. Ceph sends MOSDOp 7 without it, MOSDOp 9 with SERVER_SQUID, LogEntry 4 without
  // SERVER_NAUTILUS, and MMonSubscribe 1 without SUBSCRIBE2.
  test('has no other version, because of the features that the daemons announce', () => {
    const announced = Object.entries({ SERVER_NAUTILUS: 2n, SUBSCRIBE2: 4n, RESEND_ON_SPLIT: 21n, SERVER_SQUID: 49n })
    const has = (bit: bigint): boolean => ((FEATURES >> bit) & 1n) === 1n
    expect(announced.filter(([, bit]) => !has(bit)).map(([name]) => name)).toEqual(['SERVER_SQUID'])
  })
})

describe('a notification about an image', () => {
  const from = { instance: 5n, handle: 0xffff_0000_0000_0001n }
  const cases = ['acquiredLock', 'releasedLock', 'requestLock'].flatMap((op, code) =>
    [2, 6, 7].map((version) => [op, version, code] as const),
  )
  test.each(cases)('%s of version %i', (op, version, code) => {
    const hasForce = op === 'requestLock' && version >= 3
    const fields: Fill = (w) => w.u32(code).bits64(from.instance).bits64(from.handle).zeros(Number(hasForce))
    expect(decodeNotify(bytesOf((w) => w.section(version, 1, fields)))).toMatchObject({ op, from })
  })
})

describe('the input of a class method', async () => {
  const client = new HandClient(await cleanCluster())
  async function call(object: string, method: string, input: Fill): Promise<string> {
    const bytes = bytesOf(input)
    const [name, member] = method.split('.') as [string, string]
    const one = step(
      ceph.StepCode.call,
      (w) => w.u8(name.length).u8(member.length).u8(0).u32(bytes.length),
      (w) => w.raw(Buffer.from(name + member)).raw(bytes),
    )
    const { result, data } = await client.run(object, [one])
    expect(result, method).toBe(0)
    return Buffer.from(data).toString('hex')
  }

  /** Fields that `since` introduced, and the encoding of their defaults. */
  type Addition = readonly [since: number, write: Fill, absent?: Fill]
  interface Layout {
    /** False if later versions only append fields to the input, without a header. */
    readonly isSection?: false
    readonly additions: readonly Addition[]
    readonly before?: Readonly<Record<string, Fill>>
    /** The method, and the input that precedes the structure. */
    readonly set: readonly [string, Fill]
    /** A method whose output shows the effect, and its input. */
    readonly get: readonly [string, Fill]
  }

  const image = { 'rbd.create': (w: Writer) => w.u64(4096).u8(22).u64(1).str('prefix') }
  const withSnapshot = { ...image, 'rbd.snapshot_add': (w: Writer) => w.str('s').u64(4) }
  const mirrored = { 'rbd.mirror_image_set': (w: Writer) => w.str('id').section(1, 1, () => w.str('global').u8(1)) }
  const snap: Fill = (w) => w.u64(4)
  const head: Fill = (w) => w.u64(-2)
  const byte =
    (value: number): Fill =>
    (w) =>
      w.u8(value)

  const layouts: Readonly<Record<string, Layout>> = {
    MirrorPeer: {
      before: { 'rbd.mirror_uuid_set': text('own'), 'rbd.mirror_mode_set': (w) => w.u32(1) },
      additions: [
        [1, (w) => w.str('peer').str('site').str('client.a').u64(-1)],
        [2, (w) => w.u8(0).str('uuid').u32(1).u32(2), (w) => w.u8(2).str('').zeros(8)],
      ],
      set: ['rbd.mirror_peer_add', nothing],
      get: ['rbd.mirror_peer_list', nothing],
    },
    MirrorImage: {
      additions: [
        [1, (w) => w.str('global').u8(1)],
        [2, byte(1), byte(0)],
      ],
      set: ['rbd.mirror_image_set', text('id')],
      get: ['rbd.mirror_image_get', text('id')],
    },
    MirrorImageSiteStatus: {
      before: mirrored,
      additions: [
        [2, text('remote'), text('')],
        [1, (w) => w.u8(4).str('replaying').zeros(9)],
      ],
      set: ['rbd.mirror_image_status_set', text('global')],
      get: ['rbd.mirror_image_status_get_summary', nothing],
    },
    ChildImageSpec: {
      before: withSnapshot,
      additions: [
        [1, (w) => w.u64(1).str('child')],
        [2, text('ns'), text('')],
      ],
      set: ['rbd.child_attach', snap],
      get: ['rbd.children_list', snap],
    },
    TrashImageSpec: {
      additions: [
        [1, (w) => w.u8(0).str('name').zeros(16)],
        [2, byte(1), byte(0)],
      ],
      set: ['rbd.trash_add', text('id')],
      get: ['rbd.trash_get', text('id')],
    },
    MigrationSpec: {
      before: image,
      additions: [
        [1, (w) => w.u8(1).u64(1).str('').str('name').str('id').u32(0).u64(9).zeros(3).str('preparing')],
        [2, byte(1), byte(0)],
        [3, text('{}'), text('')],
      ],
      set: ['rbd.migration_set', nothing],
      get: ['rbd.migration_get', nothing],
    },
    'a new image': {
      isSection: false,
      additions: [
        [1, image['rbd.create']],
        [2, (w) => w.u64(-1), (w) => w.u64(-1)],
      ],
      set: ['rbd.create', nothing],
      get: ['rbd.get_data_pool', nothing],
    },
    'a change of flags': {
      isSection: false,
      before: withSnapshot,
      additions: [
        [1, (w) => w.u64(1).u64(1)],
        [2, snap, head],
      ],
      set: ['rbd.set_flags', nothing],
      get: ['rbd.get_flags', head],
    },
    'a new snapshot': {
      isSection: false,
      before: image,
      additions: [
        [1, withSnapshot['rbd.snapshot_add']],
        [2, (w) => w.section(1, 1, () => w.u32(1).u64(1).str('g').str('s')), (w) => w.section(1, 1, () => w.u32(0))],
      ],
      set: ['rbd.snapshot_add', nothing],
      get: ['rbd.get_snapshot_name', snap],
    },
    'a new parent': {
      isSection: false,
      before: image,
      additions: [
        [1, (w) => w.section(1, 1, () => w.u64(1).str('').str('parent').u64(4)).u64(4096)],
        [2, byte(1), byte(0)],
      ],
      set: ['rbd.parent_attach', nothing],
      get: ['rbd.parent_get', nothing],
    },
  }

  const newestOf = ({ additions }: Layout): number => Math.max(...additions.map(([since]) => since))
  const cases = Object.entries(layouts).flatMap(([name, layout]) =>
    Array.from({ length: newestOf(layout) }, (_, i) => [name, i + 1, layout] as const),
  )
  test.each(cases)('%s of version %i has the effect of the newest version with defaults', async (name, version, layout) => {
    const { isSection = true, additions, before = {}, set, get } = layout
    const effectOf = async (object: string, sent: number): Promise<string> => {
      const fields: Fill = (w) =>
        additions.reduce((to, [since, write, absent]) => (since > sent ? to : since > version ? absent!(to) : write(to)), w)
      for (const [method, input] of Object.entries(before)) await call(object, method, input)
      await call(object, set[0], (w) => (isSection ? set[1](w).section(sent, 1, fields) : fields(set[1](w))))
      return call(object, ...get)
    }
    const effect = await effectOf(`${name} ${version}`, version)
    expect(effect).not.toBe('')
    expect(effect).toBe(await effectOf(`${name} ${version} with defaults`, newestOf(layout)))
  })
})
