// In Ceph's protocol, the client refuses the steps that would harm Ceph, and replaces the ones that have a harmless equivalent.
import { expect, test } from 'vitest'
import { errno, utf8 } from '../../../src/base/mod.ts'
import { Reader } from '../../../src/ceph/encoding/mod.ts'
import { type ReceivedOsdOpReply, StepCode } from '../../../src/ceph/mod.ts'
import { outcomeOf } from '../../../src/librados/ceph/step-results.ts'
import { type CephStep, cephStepsOf } from '../../../src/librados/ceph/steps.ts'
import type { IoCtx } from '../../../src/librados/mod.ts'
import { ReadSteps, WriteSteps } from '../../../src/librados/objecter/ops.ts'
import type { OpRequest } from '../../../src/librados/ports/requests.ts'

type Build = (op: WriteSteps) => Pick<WriteSteps, 'ops' | 'data'>

const data = utf8('x')
const io = { poolId: 1, namespace: '', snap: 0 } as IoCtx

function translate(build: Build, snaps: number[] = [], isErasureCoded = false): CephStep[] {
  const { ops, data } = build(new WriteSteps())
  const request = { ops, data, target: { pool: 1, name: 'a', namespace: '', snap: 0 }, snapContext: { seq: snaps[0] ?? 0, snaps } }
  return cephStepsOf(request as unknown as OpRequest, isErasureCoded, { cookie: 0, exactId: BigInt })
}

test.each<[string, Build]>([
  ['3 (remove)', (op) => op.remove().create().remove()],
  ['2 (copyFrom)', (op) => op.create().copyFrom(io, 'b')],
  ['2 (copyFrom)', (op) => op.cmpExt(data, 0).copyFrom(io, 'b')],
  ['1 (copyFrom)', (op) => op.copyFrom({ ...io, snap: 3 }, 'a')],
  ['2 (assertVersion)', (op) => op.copyFrom(io, 'b').assertVersion(1)],
  ['2 (cmpExt)', (op) => op.writeFull(data).cmpExt(data, 0)],
  ['2 (cmpExt)', (op) => op.exec('mine', 'write').cmpExt(data, 0)],
  ['2 (exec)', (op) => op.append(data).exec('mine', 'read')],
  ['2 (exec)', (op) => op.remove().exec('version', 'inc')],
  ['1 (rollback)', (op) => op.rollback(0)],
  ['2 (rollback)', (op) => op.setXattr('x', '').rollback(1)],
  ['1 (setXattr)', (op) => op.setXattr('\0x', '')],
  ['1 (rmXattr)', (op) => op.rmXattr('')],
  ['1 (omapSet)', (op) => op.omapSet([['', '']])],
  ['2 (omapRmRange)', (op) => op.omapSet([['b', '']]).omapRmRange('a', 'c')],
  ['1 (omapCmp)', (op) => op.omapCmp('k', 'ne', '')],
  ['1 (writeSame)', (op) => op.writeSame(data, 0, 65_537)],
  ['1 (writeSame)', (op) => op.writeSame(new Uint8Array(1 << 20), 0, 2 ** 35)],
  ['1 (checksum)', () => new ReadSteps().checksum('crc32c', { length: 65_537, chunkSize: 1 })],
  ['2 (listSnaps)', () => new ReadSteps().stat().listSnaps()],
])('a harmful step is refused by name: step %s, case %#', (step, build) => {
  expect(() => translate(build)).toThrow(`Ceph cannot perform step ${step}: `)
})

test.each<Build>([
  (op) => op.writeFull(data).truncate(9),
  (op) => op.truncate(9).write(data, 8192),
  (op) => op.rollback(1).write(data),
  (op) => op.write(data).write(data, 9),
  (op) => op.exec('lock', 'assert_locked').cmpExt(data, 0),
  () => new ReadSteps().read().exec('hello', 'say_hello'),
  () => new ReadSteps().sparseRead().exec('hello', 'say_hello'),
])('a combination that harms only an erasure-coded pool is refused there, case %#', (build) => {
  expect(translate(build)).toHaveLength(2)
  expect(() => translate(build, [], true)).toThrow(/step 2 .*erasure-coded/)
})

test('an erasure-coded pool takes a guard after a read, and ascending writes', () => {
  expect(translate(() => new ReadSteps().read().exec('lock', 'assert_locked'), [], true)).toHaveLength(2)
  expect(translate((op) => op.write(data).write(data, 1).write(data, 4096), [], true)).toHaveLength(3)
})

test('an empty sparse read of Ceph 16 is decoded, and an invalid output fails only its operation', () => {
  const { ops } = new ReadSteps().sparseRead()
  const resultOf = (output: Uint8Array): number =>
    outcomeOf(ops, { result: 0, rvals: [0], outputs: [output] } as unknown as ReceivedOsdOpReply).result
  expect([resultOf(new Uint8Array(4)), resultOf(new Uint8Array(1))]).toEqual([0, -errno.EIO])
})

test('a removal may follow a write only without a snapshot context', () => {
  expect(translate((op) => op.create().remove())).toHaveLength(2)
  expect(() => translate((op) => op.create().remove(), [4])).toThrow('step 2 (remove)')
  expect(translate((op) => op.exec('lock', 'assert_locked').remove(), [4])).toHaveLength(2)
})

test('a packed page that Ceph returns twice is read once', () => {
  const page = Uint8Array.of(1, 0, 0, 0, 1, 0, 0, 0, 0x6b, 0, 0, 0, 0)
  const reply = { result: 0, rvals: [0], outputs: [Uint8Array.of(...page, 1, ...page, 1)] } as unknown as ReceivedOsdOpReply
  expect(outcomeOf(new ReadSteps().omapGetPacked().ops, reply)).toMatchObject({ data: [page], results: [{ more: true }] })
})

test.each<[string, Build]>([
  ['guards before a copy, and writes after it', (op) => op.assertVersion(1).cmpXattr('x', 'eq', '').copyFrom(io, 'b').append(data)],
  ['a lock before a comparison', (op) => op.exec('lock', 'assert_locked').cmpExt(data, 0).write(data)],
  ['a reference after data', (op) => op.writeFull(data).exec('refcount', 'get')],
  ['a new object in place of a removed one', (op) => op.remove().create().setXattr('x', '')],
])('a usual combination is sent: %s', (_, build) => {
  expect(translate(build)).toHaveLength(build(new WriteSteps()).ops.length)
})

test('empty ranges never reach an OSD as a zero, or as a write beyond the end', () => {
  const [zero, write] = translate((op) => op.zero(5, 0).write([], 100))
  expect([zero?.code, write?.code, new Reader(write?.args as Uint8Array).u64()]).toEqual([StepCode.writeSame, StepCode.write, 0])
})

test.each<Build>([(op) => op.writeFull([]), (op) => op.omapClear(), (op) => op.omapRmRange('a', 'b')])(
  'a change that Ceph may overlook is followed by a change that it records, case %#',
  (build) => {
    expect(translate(build).at(1)?.code).toBe(StepCode.omapRemove)
  },
)
