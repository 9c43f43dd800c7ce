// Ceph steps on an object's attributes and omap.
import { CmpMode, CmpOp, OpCode, type pb } from '../../../../proto/mod.ts'
import { decodeName, EMPTY_BYTES, isNameLonger, OMAP_KEYS_PER_OPERATION_MAX, SepiolaError } from '../../../base/mod.ts'
import { BadEncoding, Reader, Writer } from '../../../ceph/encoding/mod.ts'
import { StepCode } from '../../../ceph/mod.ts'
import { MAX_ATTR_VALUE_BYTES } from '../../../store/mod.ts'
import { attrOf } from '../../ops/attrs.ts'
import { checkXattrComparison } from '../../ops/guards.ts'
import { CEPH_ATTR_NAME_BYTES_MAX } from '../../ops/names.ts'
import { omapPage, omapValues } from '../../ops/omap.ts'
import type { OpContext } from '../../ops/op-context.ts'
import { fail, type StepResult } from '../../ops/result.ts'
import { perform } from '../../ops/run.ts'
import { hasUnstoredOmap, onStoredAttributes, onStoredOrEmpty, storedView } from './stored.ts'
import { type Op, output, performAndTouch, type StepKinds, type StepReturn, withOutput } from './types.ts'

/** Ceph's osd_max_omap_entries_per_request, on which Ceph clients rely. */
const PAGE_MAX = 1024

/** Ceph compares the operand with the attribute, whereas Sepiola compares the attribute with the operand. */
const MIRRORED: Readonly<Record<number, number>> = {
  [CmpOp.gt]: CmpOp.lt,
  [CmpOp.gte]: CmpOp.lte,
  [CmpOp.lt]: CmpOp.gt,
  [CmpOp.lte]: CmpOp.gte,
}
const [ZERO, NINE] = [0x30, 0x39]
/** The comparisons of omap values that Ceph has, with the sign of `stored - operand` that each requires. */
const OMAP_ORDERS: Readonly<Record<number, number>> = { [CmpOp.lt]: -1, [CmpOp.eq]: 0, [CmpOp.gt]: 1 }
const CMP_MODES = [undefined, CmpMode.bytes, CmpMode.numbers]

const writePairs = (w: Writer, pairs: readonly pb.KeyValue.$Properties[]): Writer =>
  w.list(pairs, ({ key, value }) => w.str(key ?? '').bytes(value ?? EMPTY_BYTES))
const outputPairs = withOutput(({ pairs }) => writePairs(new Writer(), pairs ?? []).finish())
/** Copies the value, because the store may own the buffer. */
const outputValue = withOutput(({ value }) => new Uint8Array(value ?? EMPTY_BYTES))

/** Decodes a list with one item per key. A list that exceeds the limit per operation is rejected before it is decoded. */
function keyed<T>(input: Uint8Array, item: (r: Reader) => T): T[] {
  if (new Reader(input).u32() > OMAP_KEYS_PER_OPERATION_MAX)
    throw new SepiolaError('E2BIG', `a step has more than ${OMAP_KEYS_PER_OPERATION_MAX} keys`)
  return new Reader(input).list(item)
}
const keysOf = (input: Uint8Array): string[] => keyed(input, (r) => r.str())

function attribute(code: number, args: Reader, input: Uint8Array): Op {
  const r = new Reader(input)
  return { code, name: decodeName(r.raw(args.u32())), value: r.raw(args.u32()) }
}
function comparison(args: Reader, input: Uint8Array): Op {
  const op = attribute(OpCode.cmpXattr, args, input)
  const cmp = args.u8()
  const cmpMode = CMP_MODES[args.u8()]
  if (cmpMode === undefined) throw new BadEncoding('invalid attribute comparison mode: expected bytes or numbers')
  return { ...op, cmp: MIRRORED[cmp] ?? cmp, cmpMode }
}
/** Ceph reads the leading digits of the attribute as a number, and ignores the rest. */
async function compareXattr(run: OpContext, op: Op): Promise<StepResult> {
  run.mustExist()
  const stored = (await attrOf(run, op.name ?? '')) ?? EMPTY_BYTES
  const digits = op.cmpMode === CmpMode.numbers ? stored.findIndex((byte) => byte < ZERO || byte > NINE) : -1
  checkXattrComparison(digits > 0 ? stored.subarray(0, digits) : stored, op)
  return { result: { rval: 1 }, data: [] }
}
function setXattr(run: OpContext, op: Op): StepReturn {
  if ((op.value?.length ?? 0) > MAX_ATTR_VALUE_BYTES) fail('EFBIG')
  if (isNameLonger(op.name ?? '', CEPH_ATTR_NAME_BYTES_MAX)) fail('ENAMETOOLONG')
  return perform(run, op, EMPTY_BYTES)
}

function range(code: number, input: Uint8Array): Op {
  const r = new Reader(input)
  return { code, after: r.str(), max: r.u64(), prefix: code === OpCode.omapGet ? r.str() : '' }
}
async function page(run: OpContext, { code, after, prefix, max }: Op): Promise<StepResult> {
  const found = await omapPage(run, after ?? '', prefix ?? '', max || 1, PAGE_MAX)
  const { pairs, more } = max ? found : { pairs: [], more: found.pairs.length > 0 }
  const w = new Writer()
  if (code === OpCode.omapGet) writePairs(w, pairs)
  else w.list(pairs, ({ key }) => w.str(key ?? ''))
  return output(w.bool(more).finish())
}
const assertionsOf = (input: Uint8Array): Op[] =>
  keyed(input, (r) => ({ code: OpCode.omapCmp, keys: [r.str()], value: r.bytes(), cmp: r.s32() }))
/** Ceph compares omap values as C's `char`, which is signed on x86. */
function compareSigned(a: Uint8Array, b: Uint8Array): number {
  const at = a.findIndex((byte, i) => i < b.length && byte !== b[i])
  return at < 0 ? a.length - b.length : (a[at]! << 24) - (b[at]! << 24)
}
async function compareOmap(run: OpContext, assertions: readonly Op[]): Promise<StepResult> {
  run.mustExist()
  run.nameOmapKeys(assertions.length)
  if (hasUnstoredOmap(run)) fail('ENOENT')
  const keys = assertions.flatMap((op) => op.keys ?? [])
  const values = await omapValues(storedView(run), keys)
  for (const { keys, cmp, value } of assertions) {
    const wanted = OMAP_ORDERS[cmp ?? 0] ?? fail('EINVAL')
    if (Math.sign(compareSigned(values.get(keys?.[0] ?? '') ?? EMPTY_BYTES, value ?? EMPTY_BYTES)) !== wanted) fail('ECANCELED')
  }
  return undefined
}
/** Even without keys, the step marks the object as having an omap, which `compareOmap` depends on. */
export function setOmap(run: OpContext, op: Op): StepReturn {
  const done = perform(run, op, EMPTY_BYTES)
  if (op.pairs?.length === 0) run.changes.push({ op: 'omapSet', pairs: [] })
  return done
}
function removedRange(input: Uint8Array): Op {
  const r = new Reader(input)
  const [after, until] = [r.str(), r.str()]
  // An empty end key means "unbounded" in Sepiola, but an empty range in Ceph.
  return until === '' ? { code: OpCode.omapRm } : { code: OpCode.omapRmRange, after, until }
}

export const keyKinds: StepKinds = {
  [StepCode.getXattr]: { parse: (args, { input }) => attribute(OpCode.getXattr, args, input), run: onStoredAttributes(outputValue) },
  [StepCode.getXattrs]: { parse: () => ({ code: OpCode.getXattrs }), run: onStoredAttributes(outputPairs) },
  [StepCode.cmpXattr]: { parse: (args, { input }) => comparison(args, input), run: onStoredAttributes(compareXattr) },
  [StepCode.setXattr]: { parse: (args, { input }) => attribute(OpCode.setXattr, args, input), run: setXattr },
  [StepCode.removeXattr]: { parse: (args, { input }) => attribute(OpCode.rmXattr, args, input) },
  [StepCode.omapGetKeys]: { parse: (_, { input }) => range(OpCode.omapGetKeys, input), run: onStoredOrEmpty(page) },
  [StepCode.omapGetValues]: { parse: (_, { input }) => range(OpCode.omapGet, input), run: onStoredOrEmpty(page) },
  [StepCode.omapGetHeader]: { parse: () => ({ code: OpCode.omapGetHeader }), run: onStoredOrEmpty(outputValue) },
  [StepCode.omapGetByKeys]: {
    parse: (_, { input }) => ({ code: OpCode.omapGetByKeys, keys: keysOf(input) }),
    run: onStoredOrEmpty(outputPairs),
  },
  [StepCode.omapCmp]: { parse: () => ({ code: OpCode.omapCmp }), run: (run, _, input) => compareOmap(run, assertionsOf(input)) },
  [StepCode.omapSet]: {
    parse: (_, { input }) => ({ code: OpCode.omapSet, pairs: keyed(input, (r) => ({ key: r.str(), value: r.bytes() })) }),
    run: setOmap,
  },
  [StepCode.omapSetHeader]: { parse: (_, { input }) => ({ code: OpCode.omapSetHeader, value: input }) },
  [StepCode.omapClear]: { parse: () => ({ code: OpCode.omapClear }) },
  [StepCode.omapRemove]: { parse: (_, { input }) => ({ code: OpCode.omapRm, keys: keysOf(input) }), run: performAndTouch },
  [StepCode.omapRemoveRange]: { parse: (_, { input }) => removedRange(input), run: performAndTouch },
}
