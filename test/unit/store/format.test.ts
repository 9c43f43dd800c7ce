// Golden bytes of the object store (proto/FORMATS.md): what is on disks must stay readable.
import { describe, expect, it } from 'vitest'
import { pb } from '../../../proto/mod.ts'
import { Allocator } from '../../../src/store/block/allocator.ts'
import { encodeFrame, findFrames, recordsOf } from '../../../src/store/block/frame.ts'
import { keyBytes, omapKey, onodeKey, parseOnodeKey } from '../../../src/store/block/keys.ts'
import { decodeOnode, encodeOnode, newOnode } from '../../../src/store/block/onode.ts'
import { encodeRecord, recordFromPb } from '../../../src/store/block/record.ts'
import { seal, unseal } from '../../../src/store/block/seal.ts'
import { loggedSpan } from '../../../src/store/block/span.ts'
import { encodeTotals } from '../../../src/store/block/state.ts'
import { decodeInto, encodeUsage } from '../../../src/store/block/summary/records.ts'
import { decodeSuperblock, encodeSuperblock } from '../../../src/store/block/superblock.ts'
import { compareObjectKeys, type ObjectKey, type StoreOp } from '../../../src/store/mod.ts'
import { dice } from '../../contract/store-model.ts'

const hex = (bytes: Uint8Array): string => Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength).toString('hex')
const keyHex = (key: string): string => Buffer.from(key, 'latin1').toString('hex')
const uuid = Uint8Array.from({ length: 16 }, (_, i) => i)

describe('formats', () => {
  it('superblock', () => {
    const superblock = { uuid, sizeBytes: 1 << 30, logBytes: 16 << 20, logStart: 256 }
    const block = encodeSuperblock(superblock)
    expect(block.length).toBe(4096)
    expect(hex(block.subarray(0, 67))).toBe(
      '534550494f4c412d53544f52450a000027000000e1b585887b9eac90080210021a10000102030405060708090a0b0c0d0e0f2080202880808080043080808008388002',
    )
    expect(hex(encodeSuperblock({ ...superblock, logStart: 0 }).subarray(0, 64))).toBe(
      '534550494f4c412d53544f52450a000024000000439f90dd736c1eb9080110011a10000102030405060708090a0b0c0d0e0f2080202880808080043080808008',
    )
    expect(block.subarray(67).every((byte) => byte === 0)).toBe(true)
    const decoded = decodeSuperblock(block)
    expect({ ...decoded, uuid: hex(decoded.uuid) }).toEqual({ ...superblock, uuid: hex(uuid) })
  })

  it('keys', () => {
    const oid: ObjectKey = { hash: 0x12345678, namespace: 'ns', name: 'a\0b', snap: 0 }
    expect(keyHex(onodeKey(3, oid))).toBe('4f00000000000000031e6a2c486e7300006100ff620000ffffffffffffffff')
    expect(keyHex(onodeKey(3, { ...oid, snap: 5 }))).toBe('4f00000000000000031e6a2c486e7300006100ff6200000000000000000005')
    expect(keyHex(omapKey(7, 'k'))).toBe('5000000000000000076b')
    expect(parseOnodeKey(onodeKey(3, oid))).toEqual({ collection: 3, oid })
  })

  it('sealed values', () => {
    const key = omapKey(7, 'k')
    expect(hex(seal(keyBytes(key), Buffer.from('value')))).toBe('76616c7565c1eeac78')
    expect(Buffer.from(unseal(key, seal(keyBytes(key), Buffer.from('value')))).toString()).toBe('value')
    expect(() => unseal(omapKey(7, 'l'), seal(keyBytes(key), Buffer.from('value')))).toThrow('checksum')
    expect(() => unseal(key, Buffer.from('abc'))).toThrow('checksum')
  })

  it('onode', () => {
    const onode = newOnode(9)
    onode.size = 5000
    onode.attrs = new Map([['_', Uint8Array.of(1)]])
    onode.omapId = 7
    onode.map = [16, 17]
    onode.checksums = [0x11223344, 0x55667788]
    onode.mapped = onode.blocks = 2
    const record = encodeOnode(onode)
    expect(hex(record)).toBe('0801100118092088272a060a015f12010130074801520f0a03001002120844332211887766555802')
    expect(decodeOnode(Uint8Array.from(record), () => 'it').onode).toEqual(onode)
    // One with layers is not for those who do not know them.
    onode.omapLayers = [{ id: 5, ranges: ['', 'k', 'l', ''] }]
    const layered = encodeOnode(onode)
    expect(hex(layered).startsWith('08021002')).toBe(true)
    expect(hex(layered).endsWith('620c080512001201' + '6b12016c1200')).toBe(true)
    expect(decodeOnode(Uint8Array.from(layered), () => 'it').onode).toEqual(onode)
    // A later version may add fields, and says when it may not be read.
    expect(decodeOnode(Buffer.concat([record, Buffer.from('fa3f0178', 'hex')]), () => 'it').onode.id).toBe(9)
    expect(() => decodeOnode(Buffer.concat([record, Buffer.from('1063', 'hex')]), () => 'it')).toThrow('newer version')
  })

  it('summary', () => {
    const usage = () => ({
      allocator: new Allocator(3 * 4096, { start: 32, count: 8 }),
      shared: new Map<number, number>(),
      omapUsers: new Map<number, number>(),
      layered: new Set<string>(),
    })
    const written = usage()
    for (const block of [16, 17, 41, ...Array.from({ length: 4096 }, (_, i) => 8192 + i)]) written.allocator.markUsed(block)
    written.shared.set(16, 2).set(17, 2).set(41, 3)
    written.omapUsers.set(7, 2)
    written.layered.add('Okey')
    const stored = [...encodeUsage(written)]
    expect(stored.map(([key, value]) => [keyHex(key), hex(value)])).toEqual([
      ['4d024200000000', '0000030000020000'.padEnd(1024, '0')],
      ['4d024200000002', ''],
      ['4d025200000000', '101102000000292903000000'],
      ['4d02550000000000000007', '02000000'],
      ['4d024c4f6b6579', ''],
    ])
    const read = usage()
    for (const [key, value] of stored) decodeInto(read, key, value)
    expect([[...encodeUsage(read)], read.allocator.freeBlocks]).toEqual([stored, written.allocator.freeBlocks])
    expect(hex(encodeTotals({ nextId: 1, objects: 2, blocks: 3 }, 0))).toBe('0801100218032d00000000')
  })

  const ones = new Uint8Array(4096).fill(1)
  const at = { cid: '1.0', oid: { hash: 7, namespace: '', name: 'a', snap: 0 } }
  const meta = { cid: '1.0', oid: { hash: 0, namespace: '', name: '', snap: 0 } }
  const ops: StoreOp[] = [
    { op: 'write', ...at, offset: 4096, data: [ones] },
    { op: 'omapAppend', ...meta, key: 's', value: Uint8Array.of(9) },
  ]
  const span = loggedSpan(0, 1, 8192, [ones])
  const header = pb.RepOp.encode({ epoch: 3, changes: [{ op: 2, offset: 4096, dataLen: 4096 }] })
  const log = Buffer.concat(encodeFrame(uuid, 42, [encodeRecord({ ops, spans: [span] }, { header, ops: 1, ...at })], [ones]))
  const used = 48 + log.readUInt32LE(24)

  it('log frame', () => {
    expect(log.length).toBe(8192)
    expect(hex(log.subarray(0, used))).toBe(
      '534c47310300030000010203040506072a000000000000003700000001000000127e75f7c57c1060000000003ead053a330000000a03312e3012050a016118071a0c080322080802108020208020220a080f3a01734a010952002a0b10011880402204c516c7c3',
    )
    expect(log.includes(Buffer.from(header))).toBe(true)
    const [frame] = findFrames(log, uuid, 41)
    expect([frame?.seq, hex(frame?.blocks ?? new Uint8Array())]).toEqual([42, hex(ones)])
    const record = recordFromPb(pb.StoreRecord.decode(Uint8Array.from(recordsOf(frame!)[0]!)), () => [ones])
    expect(record).toEqual({ ops: [{ ...ops[0], data: [] }, ops[1]], spans: [{ ...span, damaged: [] }] })
  })

  it('a log frame with any byte of header or body flipped, cut short, or of another store is not found', () => {
    for (let byte = 0; byte < used; byte++) {
      const damaged = Buffer.from(log)
      damaged[byte] = (damaged[byte] as number) ^ 0x10
      expect(findFrames(damaged, uuid, 0), `byte ${byte}`).toEqual([])
    }
    for (const length of [0, 10, 47, 48, used, 4096, used + 4095]) expect(findFrames(log.subarray(0, length), uuid, 0)).toEqual([])
    expect(findFrames(log, Uint8Array.from(uuid).fill(9, 0, 1), 0)).toEqual([])
  })

  it('a frame of another version behind the checkpoint is refused, not taken for free space', () => {
    expect(findFrames(log, uuid, 42, 4)).toEqual([])
    expect(() => findFrames(log, uuid, 41, 4)).toThrow('another version')
  })

  it('the order of keys is the order of objects', () => {
    const d = dice(5)
    const texts = ['', 'a', 'a\0', 'a\0\0', 'a\0\u0001', 'ab', 'é', '\uffff', '😀', '\u0001', '\0', '\0\0', 'z'.repeat(9)]
    const pick = (): ObjectKey => ({
      hash: [0, 1, 2, 0x80000000, 0xffffffff, 77][d.below(6)] as number,
      namespace: texts[d.below(texts.length)] as string,
      name: texts[d.below(texts.length)] as string,
      snap: [0, 1, 255, 256, 2 ** 40][d.below(5)] as number,
    })
    for (let i = 0; i < 4000; i++) {
      const [a, b] = [pick(), pick()]
      const byKey = Buffer.compare(Buffer.from(onodeKey(1, a), 'latin1'), Buffer.from(onodeKey(1, b), 'latin1'))
      expect(Math.sign(byKey)).toBe(Math.sign(compareObjectKeys(a, b)))
      expect(parseOnodeKey(onodeKey(1, a))?.oid).toEqual(a)
    }
  })
})
