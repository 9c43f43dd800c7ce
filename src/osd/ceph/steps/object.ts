// Ceph steps on a whole object: version checks, snapshots, copies from other objects and class method calls.
import { OpCode } from '../../../../proto/mod.ts'
import { decodeName, EMPTY_BYTES, type Intervals } from '../../../base/mod.ts'
import { encode, Reader, SNAP_HEAD } from '../../../ceph/encoding/mod.ts'
import { locator, type OsdStep, StepCode, snapList } from '../../../ceph/mod.ts'
import { NO_SNAPSHOTS } from '../../core/mod.ts'
import type { OpContext } from '../../ops/op-context.ts'
import { fail, type StepResult } from '../../ops/result.ts'
import { perform } from '../../ops/run.ts'
import { type Op, output, performAndTouch, type StepKinds } from './types.ts'

export const rangesOf = (flat: Intervals): [offset: number, length: number][] =>
  Array.from({ length: flat.length / 2 }, (_, i) => [flat[2 * i]!, flat[2 * i + 1]!])

function listSnaps({ context: { info, exists } }: OpContext): StepResult {
  const { seq, clones } = info?.snapshots ?? NO_SNAPSHOTS
  const older = clones.map(({ id, snaps, size, overlap }) => ({
    id,
    snaps: snaps.toReversed(),
    overlap: rangesOf(overlap),
    size,
  }))
  return output(encode(snapList, { clones: exists ? [...older, { id: SNAP_HEAD, size: info?.size }] : older, seq }))
}

function copy(args: Reader, { input }: OsdStep): Op {
  const r = new Reader(input)
  const name = r.str()
  const { pool, key, namespace } = locator.read(r)
  return { code: OpCode.copyFrom, srcPool: pool, src: { name, namespace, key, snap: Math.max(0, args.s64()) }, version: args.u64() }
}

function call(args: Reader, { input }: OsdStep): Op {
  const r = new Reader(input)
  const name = decodeName(r.raw(args.u8()))
  const method = decodeName(r.raw(args.u8()))
  args.skip(1)
  return { code: OpCode.exec, name, method, value: r.raw(args.u32()) }
}

export const objectKinds: StepKinds = {
  [StepCode.assertVersion]: {
    parse(args) {
      args.skip(8)
      return { code: OpCode.assertVersion, version: args.u64() }
    },
  },
  [StepCode.listSnaps]: { parse: () => ({ code: OpCode.listSnaps }), run: listSnaps },
  [StepCode.rollback]: {
    parse: (args) => ({ code: OpCode.rollback, snap: args.u64() }),
    // A rollback would undo what the same operation has already written.
    run: (run, op, input) => (run.dataEdits.length > 0 ? fail('EINVAL') : performAndTouch(run, op, input)),
  },
  [StepCode.copyFrom]: { parse: copy },
  // The extra fields of this step concern CephFS truncation and are ignored.
  [StepCode.copyFrom2]: { parse: copy },
  [StepCode.call]: { parse: call, run: (run, op) => perform(run, op, op.value ?? EMPTY_BYTES) },
}
