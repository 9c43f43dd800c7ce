// Ceph steps on a whole object: version checks, snapshots, copies from other objects and class method calls.
import { OpCode } from '../../../../proto/mod.ts'
import { decodeName, differenceOf, EMPTY_BYTES, type Intervals, intersectionOf } from '../../../base/mod.ts'
import { encode, Reader, SNAP_HEAD } from '../../../ceph/encoding/mod.ts'
import { locator, type OsdStep, StepCode, snapList } from '../../../ceph/mod.ts'
import { type Pool, PoolType } from '../../../maps/mod.ts'
import { atSnapshot, NO_SNAPSHOTS } from '../../core/mod.ts'
import { callMethod } from '../../ops/classes/call.ts'
import { isCephClass } from '../../ops/classes/registry.ts'
import type { Perform } from '../../ops/classes/types.ts'
import { checkVersion } from '../../ops/guards.ts'
import type { OpContext } from '../../ops/op-context.ts'
import { fail, type StepResult } from '../../ops/result.ts'
import { perform } from '../../ops/run.ts'
import { setOmap } from './keys.ts'
import { readForMethod } from './stored.ts'
import { type Op, output, performAndTouch, type StepKinds, type StepReturn } from './types.ts'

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

function rollback(run: OpContext, op: Op): StepReturn {
  // A rollback would undo what the same operation has already written.
  if (run.dataEdits.length > 0) fail('EINVAL')
  const { info, exists } = run.context
  const snapshots = info?.snapshots ?? NO_SNAPSHOTS
  const snap = Number(op.snap)
  if (snap === 0 || run.limits.isRemovedSnap(snap)) fail('ENOENT')
  const found = atSnapshot(snapshots, exists, snap)
  if (found === undefined && info?.watchers?.length) fail('EBUSY')
  if (found === 'head') return performAndTouch(run, { code: OpCode.create }, EMPTY_BYTES)
  const { size } = run
  perform(run, op, EMPTY_BYTES)
  if (found === undefined) return undefined
  // Ceph's overlaps never grow. The head keeps sharing only the ranges that are the same in every clone since the snapshot.
  const newer = snapshots.clones.filter(({ id }) => id >= snap)
  const shared = newer.map(({ overlap }) => overlap).reduce(intersectionOf)
  run.dataChanges.length = 0
  for (const [offset, length] of rangesOf(differenceOf(size > 0 ? [0, size] : [], shared))) run.dataChanges.push({ offset, length })
  return undefined
}

/** These writes count as changes even if they change nothing, as they do outside a method. */
const TOUCHING: readonly unknown[] = [OpCode.create, OpCode.write, OpCode.writeFull, OpCode.omapRm]
function performForMethod(run: OpContext, op: Op, data: Uint8Array): StepReturn {
  if (op.code === OpCode.omapSet) return setOmap(run, op)
  return (TOUCHING.includes(op.code) ? performAndTouch : perform)(run, op, data)
}

/** Ceph's classes read the stored object, whereas a program's classes see every change. No method can read erasure-coded data. */
function runMethod(run: OpContext, { name, method, value }: Op, _input: Uint8Array, pool: Pool): StepReturn {
  const checked =
    (performer: typeof perform): Perform =>
    (step, data) =>
      step.code === OpCode.read && pool.type === PoolType.erasure ? fail('EOPNOTSUPP') : performer(run, step, data)
  const [cls, input] = [name ?? '', value ?? EMPTY_BYTES]
  return callMethod(run, checked(performForMethod), cls, method ?? '', input, isCephClass(cls) ? checked(readForMethod) : undefined)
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
    // A removed head that has clones keeps its version.
    run: ({ context }, { version }) => checkVersion(context.info?.userVersion ?? 0, Number(version)),
  },
  [StepCode.listSnaps]: { parse: () => ({ code: OpCode.listSnaps }), run: listSnaps },
  [StepCode.rollback]: {
    parse: (args) => ({ code: OpCode.rollback, snap: args.u64() }),
    run: rollback,
  },
  [StepCode.copyFrom]: { parse: copy },
  // The extra fields of this step concern CephFS truncation and are ignored.
  [StepCode.copyFrom2]: { parse: copy },
  [StepCode.call]: { parse: call, run: runMethod },
}
