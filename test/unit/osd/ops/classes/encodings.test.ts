// One state with two encodings: clients of either protocol see the changes that the other kind makes to an object.
import { beforeEach, describe, expect, test } from 'vitest'
import { OpCode, pb } from '../../../../../proto/mod.ts'
import { decodeName, fromUtf8, globalIdOf, utf8 } from '../../../../../src/base/mod.ts'
import { addr, decode, list, Reader, SnapKind, sentObjectMap, snapNamespace, str, Writer } from '../../../../../src/ceph/encoding/mod.ts'
import { CEPH, ClassBench, hex, OWN } from './bench.ts'

let bench: ClassBench
beforeEach(async () => {
  bench = await ClassBench.open()
})

const plain = (fields: (w: Writer) => Writer): Uint8Array => fields(new Writer()).finish()
const section = (fields: (w: Writer) => unknown, version = 1): Uint8Array => plain((w) => w.section(version, 1, fields))

describe('locks', () => {
  const [EXCLUSIVE, EPHEMERAL] = [1, 3]
  const cephLock = (type: number, nanoseconds = 0) => {
    const input = section((w) => w.str('l').u8(type).str('c').str('').str('').u32(0).u32(nanoseconds).u8(0))
    return bench.call(CEPH, 'lock', 'lock', input)
  }
  const ownLock = () => bench.call(OWN, 'lock', 'lock', pb.LockLockOp.encode({ name: 'l', type: EXCLUSIVE, cookie: 'c' }))

  test('Ceph’s client sees one of Sepiola’s by its global id, and breaks its lock', async () => {
    await ownLock()
    await expect(cephLock(EXCLUSIVE)).rejects.toThrow('EBUSY')
    const id = globalIdOf(OWN.client, OWN.instance.nonce)
    const info = section((w) => {
      w.u32(1).section(1, 1, () => w.u8(8).u64(id).str('c'))
      w.section(1, 1, () => {
        addr.write(w.zeros(8), { kind: 1, ...OWN.instance })
        w.str('')
      })
      w.u8(EXCLUSIVE).str('')
    })
    const name = section((w) => w.str('l'))
    expect(hex(await bench.call(CEPH, 'lock', 'get_info', name))).toBe(hex(info))
    const locker = (whose: number) => section((w) => w.str('l').u8(8).u64(whose).str('c'))
    await expect(bench.call(CEPH, 'lock', 'break_lock', locker(id + 1))).rejects.toThrow('ENOENT')
    await bench.call(CEPH, 'lock', 'break_lock', locker(id))
    await cephLock(EXCLUSIVE)
  })

  test('Sepiola’s client sees an ephemeral lock as exclusive, and the object goes when it breaks it', async () => {
    await cephLock(EPHEMERAL)
    await expect(ownLock()).rejects.toThrow('EBUSY')
    const info = pb.LockState.decode(await bench.call(OWN, 'lock', 'get_info', pb.LockGetInfoOp.encode({ name: 'l' })))
    expect(info).toMatchObject({ type: EXCLUSIVE, lockers: [{ client: CEPH.client, addr: '[::1]:0/8', cookie: 'c' }] })
    await bench.call(OWN, 'lock', 'break_lock', pb.LockBreakOp.encode({ name: 'l', ...info.lockers[0] }))
    expect(bench.exists).toBe(false)
  })

  test('a duration of less than a millisecond ends too', async () => {
    await cephLock(EXCLUSIVE, 500)
    await expect(ownLock()).rejects.toThrow('EBUSY')
    bench.nowMs = 1
    await ownLock()
  })
})

describe('the small classes', () => {
  test('references, versions and numbers are shared', async () => {
    const reference = section((w) => w.str('ceph').bool(false))
    await bench.call(OWN, 'refcount', 'get', pb.RefcountOp.encode({ tag: 'own' }))
    await bench.call(CEPH, 'refcount', 'get', reference)
    expect(pb.RefcountRefs.decode(await bench.call(OWN, 'refcount', 'read')).refs).toEqual(['own', 'ceph'])

    await bench.call(OWN, 'version', 'set', pb.VersionState.encode({ ver: 4, tag: 't' }))
    expect(hex(await bench.call(CEPH, 'version', 'read'))).toBe(hex(section((w) => w.section(1, 1, () => w.u64(4).str('t')))))

    const summand = plain((w) => w.str('n').str('2e10'))
    await bench.call(CEPH, 'numops', 'add', summand)
    await bench.call(OWN, 'numops', 'add', pb.NumopsOp.encode({ key: 'n', value: '1' }))
    expect((await bench.stored()).omap).toEqual({ n: hex(utf8('20000000001')) })
  })

  test('a log orders the entries of both by time', async () => {
    await bench.call(OWN, 'log', 'add', pb.LogAddOp.encode({ entries: [{ timeMs: 5000 }, { timeMs: 5001 }] }))
    const entry = section((w) => w.str('').str('ceph').u32(5).u32(1234).str('').str(''), 2)
    const added = section((w) => w.u32(1).raw(entry).bool(false), 2)
    await bench.call(CEPH, 'log', 'add', added)
    const { entries } = pb.LogListReply.decode(await bench.call(OWN, 'log', 'list'))
    expect(entries).toMatchObject([{ timeMs: 5000 }, { name: 'ceph', timeMs: 5000, timeNs: 1234 }, { timeMs: 5001 }])
  })

  test('those without Ceph’s encoding refuse its clients', async () => {
    await expect(bench.call(CEPH, 'rgw', 'bucket_init_index')).rejects.toThrow('EOPNOTSUPP')
    await expect(bench.call(CEPH, 'cas', 'chunk_create_or_get_ref', pb.CasOp.encode({ source: 'a' }))).rejects.toThrow('EOPNOTSUPP')
  })

  test('a write of hello returns nothing to Sepiola’s client, and a failed write changes nothing', async () => {
    await expect(bench.call(OWN, 'hello', 'write_return_data', utf8('x'))).rejects.toThrow('EINVAL')
    expect(bench.exists).toBe(false)
    expect(fromUtf8(await bench.call(OWN, 'hello', 'write_return_data'))).toBe('')
  })
})

describe('images', () => {
  const rbd = (method: string, fields: (w: Writer) => Writer = (w) => w) => bench.call(CEPH, 'rbd', method, plain(fields))

  test('clones that an earlier release listed are found, and move to Ceph’s key', async () => {
    const parent = plain((w) => w.u64(1).str('p').u64(200))
    await bench.omapSet({ [Buffer.from(parent).toString('latin1')]: plain((w) => w.u32(1).str('old')) })
    expect(decode(list(str), await rbd('get_children', (w) => w.raw(parent)))).toEqual(['old'])
    await rbd('add_child', (w) => w.raw(parent).str('new'))
    expect((await bench.stored()).omap).toEqual({ [decodeName(parent)]: hex(plain((w) => w.u32(2).str('new').str('old'))) })
  })

  test('a snapshot that an earlier release began to remove is in the trash', async () => {
    const namespace = section((w) => w.u32(3).str('s').u32(0))
    const snap = plain((w) => w.section(8, 8, () => w.u64(4).str('s').zeros(17).raw(namespace).zeros(13)))
    await bench.omapSet({ snapshot_0000000000000004: snap })
    const reader = new Reader(await rbd('snapshot_get', (w) => w.u64(4)))
    expect(reader.section(1, () => [reader.u64(), snapNamespace.read(reader).kind])).toEqual([4, SnapKind.trash])
  })

  test('a listing is as long as was asked for, beyond a page of the omap', async () => {
    await bench.omapSet(Object.fromEntries(Array.from({ length: 1100 }, (_, n) => [`name_${n}`, plain((w) => w.str('id'))])))
    expect(new Reader(await rbd('dir_list', (w) => w.str('').u64(1024))).u32()).toBe(1024)
  })

  test('an object map with a damaged block is refused, and its other blocks still change', async () => {
    const update = (n: number) =>
      rbd('object_map_update', (w) =>
        w
          .u64(n)
          .u64(n + 1)
          .u8(1)
          .u8(0),
      )
    await rbd('object_map_resize', (w) => w.u64(40_000).u8(0))
    await bench.step(OWN, { code: OpCode.write, offset: 100 }, Uint8Array.of(1))
    await expect(rbd('object_map_load')).rejects.toThrow('EINVAL')
    await expect(update(5)).rejects.toThrow('EINVAL')
    await update(39_999)
    await bench.step(OWN, { code: OpCode.write, offset: 100 }, Uint8Array.of(0))
    expect([...decode(sentObjectMap, await rbd('object_map_load')).existing()]).toEqual([39_999])
  })

  test('a stored value that makes no sense fails the step alone', async () => {
    await bench.omapSet({ parent: utf8('?') })
    await expect(rbd('parent_get')).rejects.toThrow(/^EIO$/)
  })
})
