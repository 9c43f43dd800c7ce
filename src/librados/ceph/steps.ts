// The steps of an operation in Ceph's encoding. A step that Ceph cannot perform is refused by name, and a step that would harm an OSD is
// replaced. step-results.ts reads the outputs.
import { CmpMode, CmpOp, OpCode, WatchOp } from '../../../proto/mod.ts'
import { type Chunks, chunksLength, EMPTY_BYTES, nameBytes, utf8 } from '../../base/mod.ts'
import { cookie, SNAP_HEAD, Writer } from '../../ceph/encoding/mod.ts'
import { locator, type OutgoingStep, STEP_ARGS_BYTES, StepCode, WatchStep } from '../../ceph/mod.ts'
import type { OpRequest, WireOp } from '../ports/requests.ts'
import { RadosError } from '../types.ts'
import { HazardCheck } from './hazards.ts'

export interface CephStep extends OutgoingStep {
  readonly input: Chunks
}
/** What the steps of watches and notifications need from the session. */
export interface NotifyIds {
  /** The cookie by which the OSD will report the end of a notification. */
  readonly cookie: number
  /** Returns the OSD's 64-bit form of the id of a received notification. */
  exactId(notifyId: number): bigint
}
type Translation = (op: WireOp, data: Chunks, ids: NotifyIds) => CephStep

const StepFlag = { exclusive: 1, failOk: 2 } as const
/** The length that stands for "to the end" in a sparse read. Ceph's objects are smaller. */
const WHOLE_OBJECT = 2 ** 31 - 1
/** Ceph returns at most osd_max_omap_entries_per_request entries, however many are requested. */
const ALL_ENTRIES = 2 ** 31 - 1
/** Ceph counts seconds in 32 bits. */
const TIME_MS_END = 2 ** 32 * 1000
const CLASS_NAME_BYTES_MAX = 255
/** Ceph compares the operand with the attribute, whereas Sepiola compares the attribute with the operand. */
const MIRRORED: Readonly<Record<number, number>> = {
  [CmpOp.gt]: CmpOp.lt,
  [CmpOp.gte]: CmpOp.lte,
  [CmpOp.lt]: CmpOp.gt,
  [CmpOp.lte]: CmpOp.gte,
}
const OMAP_COMPARISONS: readonly number[] = [CmpOp.eq, CmpOp.lt, CmpOp.gt]
const WATCH_STEPS: Readonly<Record<number, number>> = {
  [WatchOp.watch]: WatchStep.watch,
  [WatchOp.unwatch]: WatchStep.unwatch,
  [WatchOp.reconnect]: WatchStep.reconnect,
  [WatchOp.ping]: WatchStep.ping,
}

const nameIn = (table: Readonly<Record<string, number>>, value: number | undefined): string =>
  Object.keys(table).find((name) => table[name] === value) ?? String(value)

/** Thrown by a translation. The message completes "Ceph cannot perform step N (NAME): ". */
class Unsupported extends Error {}

const args = (): Writer => new Writer(STEP_ARGS_BYTES)
const extent = (offset = 0, length = 0): Writer => args().u64(offset).u64(length)
const step = (code: number, written?: Writer, input: Chunks = [], flags = 0): CephStep => ({
  code,
  flags,
  args: written?.finish() ?? EMPTY_BYTES,
  input,
  inputBytes: chunksLength(input),
})
const withData = (code: number, offset: number | undefined, data: Chunks): CephStep => step(code, extent(offset, chunksLength(data)), data)
const withInput = (code: number, input: Writer): CephStep => withData(code, 0, [input.finish()])
const keyList = (keys: readonly string[] = []): Writer => {
  const w = new Writer()
  return w.list(keys, (key) => w.str(key))
}
const secondsOf = (ms = 0): number => Math.ceil(ms / 1000)

function attribute(code: number, { name = '', value = EMPTY_BYTES }: WireOp, cmp = 0, mode = 0): CephStep {
  const bytes = nameBytes(name)
  return step(code, args().u32(bytes.length).u32(value.length).u8(cmp).u8(mode), [bytes, value])
}
const omapRange = ({ after, max, prefix = '' }: WireOp): CephStep =>
  withInput(
    StepCode.omapGetValues,
    new Writer()
      .str(after ?? '')
      .u64(max || ALL_ENTRIES)
      .str(prefix),
  )

/** Removes no omap key, but makes Ceph record the object and its omap as changed. */
const MARK_CHANGED: CephStep = { ...withInput(StepCode.omapRemove, keyList()), flags: StepFlag.failOk }
/**
 * Whether Ceph may overlook a step's change. It gives no new version when it clears an omap that was never written, and does not record the
 * removal of a range for recovery. An empty writeFull of a removed object that has clones only spoils the PG's statistics.
 */
const needsMark = ({ code, dataLen }: WireOp): boolean =>
  code === OpCode.omapClear || code === OpCode.omapRmRange || (code === OpCode.writeFull && !dataLen)

const translations: Readonly<Record<number, Translation>> = {
  [OpCode.read]: ({ offset, length }) => step(StepCode.read, extent(offset, length)),
  [OpCode.sparseRead]: ({ offset, length }) => step(StepCode.sparseRead, extent(offset, length || WHOLE_OBJECT)),
  [OpCode.stat]: () => step(StepCode.stat),
  [OpCode.assertExists]: () => step(StepCode.stat),
  [OpCode.assertVersion]: ({ version }) => step(StepCode.assertVersion, extent(0, version)),
  [OpCode.cmpExt]: ({ offset }, data) => withData(StepCode.cmpExt, offset, data),
  [OpCode.checksum]: ({ offset, length, max = 0, cmp = 0, value = EMPTY_BYTES }) =>
    step(StepCode.checksum, extent(offset, length).u32(max).u8(cmp), [value]),
  [OpCode.listSnaps]: () => step(StepCode.listSnaps),
  [OpCode.listWatchers]: () => step(StepCode.listWatchers),

  [OpCode.create]: ({ exclusive }) => step(StepCode.create, undefined, [], exclusive ? StepFlag.exclusive : 0),
  // An empty write beyond the end extends the object without updating its digest, and Ceph 16 can then no longer read it.
  [OpCode.write]: ({ offset, dataLen }, data) => (dataLen ? withData(StepCode.write, offset, data) : withData(StepCode.write, 0, [])),
  [OpCode.writeFull]: (_, data) => withData(StepCode.writeFull, 0, data),
  [OpCode.append]: (_, data) => withData(StepCode.append, 0, data),
  [OpCode.writeSame]: ({ offset, length, dataLen = 0 }, data) => step(StepCode.writeSame, extent(offset, length).u64(dataLen), data),
  [OpCode.truncate]: ({ offset }) => step(StepCode.truncate, extent(offset)),
  // An OSD of Ceph 16 aborts when it zeroes an empty range. Repeating a pattern over an empty range is a write that does nothing.
  [OpCode.zero]: ({ offset, length }) => step(length ? StepCode.zero : StepCode.writeSame, length ? extent(offset, length) : undefined),
  [OpCode.remove]: () => step(StepCode.remove),
  [OpCode.rollback]: ({ snap = 0 }) => step(StepCode.rollback, args().u64(snap)),
  [OpCode.setAllocHint]: ({ offset, length, max = 0 }) => step(StepCode.setAllocHint, extent(offset, length).u32(max), [], StepFlag.failOk),
  [OpCode.copyFrom]({ src, srcPool = 0, version = 0 }) {
    const input = new Writer().str(src?.name ?? '')
    locator.write(input, { pool: srcPool, key: src?.key ?? '', namespace: src?.namespace ?? '', hash: -1 })
    return step(StepCode.copyFrom, extent(src?.snap || SNAP_HEAD, version), [input.finish()])
  },

  [OpCode.getXattr]: (op) => attribute(StepCode.getXattr, op),
  [OpCode.getXattrs]: () => step(StepCode.getXattrs),
  [OpCode.setXattr]: (op) => attribute(StepCode.setXattr, op),
  [OpCode.rmXattr]: (op) => attribute(StepCode.removeXattr, op),
  [OpCode.cmpXattr]: (op) => attribute(StepCode.cmpXattr, op, MIRRORED[op.cmp ?? 0] ?? op.cmp, op.cmpMode === CmpMode.numbers ? 2 : 1),

  [OpCode.omapGet]: omapRange,
  // Ceph's step for keys takes no prefix.
  [OpCode.omapGetKeys]: (op) =>
    op.prefix ? omapRange(op) : withInput(StepCode.omapGetKeys, new Writer().str(op.after ?? '').u64(op.max || ALL_ENTRIES)),
  [OpCode.omapGetByKeys]: ({ keys }) => withInput(StepCode.omapGetByKeys, keyList(keys)),
  [OpCode.omapGetHeader]: () => step(StepCode.omapGetHeader),
  [OpCode.omapCmp]({ keys, cmp = 0, value = EMPTY_BYTES }) {
    if (!OMAP_COMPARISONS.includes(cmp))
      throw new Unsupported(`it compares omap values only with eq, lt and gt, not with ${nameIn(CmpOp, cmp)}`)
    return withInput(
      StepCode.omapCmp,
      new Writer()
        .u32(1)
        .str(keys?.[0] ?? '')
        .bytes(value)
        .u32(cmp),
    )
  },
  [OpCode.omapSet]({ pairs = [] }) {
    // Ceph takes a map, in which each key occurs once.
    const entries = [...new Map(pairs.map(({ key, value }) => [key ?? '', value ?? EMPTY_BYTES]))]
    const w = new Writer()
    return withInput(
      StepCode.omapSet,
      w.list(entries, ([key, value]) => w.str(key).bytes(value)),
    )
  },
  [OpCode.omapRm]: ({ keys }) => withInput(StepCode.omapRemove, keyList(keys)),
  [OpCode.omapRmRange]({ after, until }) {
    if (!until) throw new Unsupported('the range needs an end')
    return withInput(StepCode.omapRemoveRange, new Writer().str(after ?? '').str(until))
  },
  [OpCode.omapClear]: () => step(StepCode.omapClear),
  [OpCode.omapSetHeader]: ({ value = EMPTY_BYTES }) => withData(StepCode.omapSetHeader, 0, [value]),

  [OpCode.exec]({ name = '', method = '', dataLen = 0 }, data) {
    const names = [utf8(name), utf8(method)] as const
    if (names.some(({ length }) => length > CLASS_NAME_BYTES_MAX))
      throw new Unsupported(`the names of classes and methods have at most ${CLASS_NAME_BYTES_MAX} bytes`)
    return step(StepCode.call, args().u8(names[0].length).u8(names[1].length).u8(0).u32(dataLen), [...names, ...data])
  },
  [OpCode.watch](op) {
    const w = args()
    cookie.write(w, op.cookie ?? '0')
    return step(
      StepCode.watch,
      w
        .u64(0)
        .u8(WATCH_STEPS[op.watchOp ?? 0] ?? 0)
        .u32(0)
        .u32(secondsOf(op.timeoutMs)),
    )
  },
  [OpCode.notify]: ({ timeoutMs, dataLen = 0 }, data, ids) =>
    step(StepCode.notify, args().u64(ids.cookie), [new Writer(12).u32(1).u32(secondsOf(timeoutMs)).u32(dataLen).finish(), ...data]),
  [OpCode.notifyAck](op, data, ids) {
    const w = new Writer(20).bits64(ids.exactId(op.notifyId ?? 0))
    cookie.write(w, op.cookie ?? '0')
    return step(StepCode.notifyAck, undefined, [w.u32(op.dataLen ?? 0).finish(), ...data])
  },
}

/** @param data the payloads of all steps. A chunk belongs to one step. @throws RadosError EOPNOTSUPP. */
export function cephStepsOf(request: OpRequest, isErasureCoded: boolean, ids: NotifyIds): CephStep[] {
  const { ops, data } = request
  if ((request.mtimeMs ?? 0) >= TIME_MS_END)
    throw new RadosError('EOPNOTSUPP', 'Ceph cannot store a modification time after 7 February 2106; use an earlier time')
  const hazards = new HazardCheck(request, isErasureCoded)
  let next = 0
  const steps = ops.map((op, index) => {
    const first = next
    for (let left = op.dataLen ?? 0; left > 0; ) left -= (data[next++] as Uint8Array).length
    try {
      const translate = translations[op.code]
      if (!translate) throw new Unsupported('it has no such step')
      const hazard = hazards.next(op)
      if (hazard) throw new Unsupported(hazard)
      const made = translate(op, data.slice(first, next), ids)
      return op.opFlags ? { ...made, flags: made.flags | op.opFlags } : made
    } catch (error) {
      if (!(error instanceof Unsupported)) throw error
      throw new RadosError('EOPNOTSUPP', `Ceph cannot perform step ${index + 1} (${nameIn(OpCode, op.code)}): ${error.message}`)
    }
  })
  if (ops.some(needsMark)) steps.push(MARK_CHANGED)
  return steps
}
