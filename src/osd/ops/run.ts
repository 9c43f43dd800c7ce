// The execution of a compound operation on one object. The steps run in order, and each sees the changes of earlier steps. The changes are
// returned to the caller, which applies them atomically. The result codes are those of librados.
import { OpCode, type pb } from '../../../proto/mod.ts'
import { chunksLength, EMPTY_BYTES, errno, isPromise, type MaybePromise, SepiolaError } from '../../base/mod.ts'
import { type Change, checkTransaction, toStoreOps } from '../../store/mod.ts'
import type { ObjectContext, ObjectKey } from '../core/mod.ts'
import { attrSteps } from './attrs.ts'
import { callMethod, isWriteStep, withoutOutput } from './classes/call.ts'
import { isCephClass } from './classes/registry.ts'
import { copySteps } from './copy.ts'
import { dataSteps } from './data.ts'
import { guardSteps } from './guards.ts'
import { omapSteps } from './omap.ts'
import { type ObjectReader, OpContext, type OpLimits, type OpOrigin, type OpOutcome, type StepTable, valueResult } from './op-context.ts'
import { fail, OperationFailed, type OpResultData, StepFailed, type StepResult } from './result.ts'
import { snapshotSteps } from './snapshots.ts'
import { isWatchStep } from './watch.ts'

export const STEPS_MAX = 1024
/** LIBRADOS_OP_FLAG_FAILOK. */
const FAIL_OK = 2

const table: StepTable = { ...dataSteps, ...attrSteps, ...omapSteps, ...guardSteps, ...snapshotSteps, ...copySteps, [OpCode.exec]: exec }

/** The steps that an erasure-coded pool rejects. */
const OMAP_WRITES: ReadonlySet<number> = new Set([
  OpCode.omapSet,
  OpCode.omapRm,
  OpCode.omapRmRange,
  OpCode.omapClear,
  OpCode.omapSetHeader,
])

/** Returns the size of a result in memory: its data, value and pairs. */
function bytesOf({ result, data }: OpResultData): number {
  const pairs = (result.pairs ?? []).reduce((sum, { key, value }) => sum + (key?.length ?? 0) + (value?.length ?? 0), 0)
  return chunksLength(data) + (result.value?.length ?? 0) + pairs
}

/** Runs one step, other than a watch or notify step. @throws StepFailed. */
export function perform(run: OpContext, op: pb.Op.$Properties, data: Uint8Array): StepResult | Promise<StepResult> {
  if (run.store.noOmap && OMAP_WRITES.has(op.code ?? 0)) return fail('EOPNOTSUPP')
  const step = table[op.code ?? 0]
  return step ? step(run, op, data) : fail('EOPNOTSUPP')
}
function exec(run: OpContext, op: pb.Op.$Properties, input: Uint8Array): Promise<StepResult> {
  return callMethod(run, (step, bytes) => perform(run, step, bytes), op.name ?? '', op.method ?? '', input)
}

/**
 * Runs the steps. Store errors (EIO) are thrown, and all other errors are returned in the outcome. `data` holds the concatenated payloads
 * of the steps. The outcome is returned synchronously unless a step waits for the store.
 */
export function runSteps(
  store: ObjectReader,
  cid: string,
  oid: ObjectKey,
  context: ObjectContext,
  steps: readonly pb.Op.$Properties[],
  data: Uint8Array,
  limits: OpLimits,
  origin: OpOrigin,
): MaybePromise<OpOutcome> {
  return new Operation(new OpContext(store, cid, oid, context, limits, origin), steps, data).start()
}

const isCall = ({ code }: pb.Op.$Properties): boolean => code === OpCode.exec

class Operation {
  readonly #run: OpContext
  readonly #steps: readonly pb.Op.$Properties[]
  readonly #data: Uint8Array
  readonly #results: OpResultData[] = []
  #at = 0
  #answeredBytes = 0

  constructor(run: OpContext, steps: readonly pb.Op.$Properties[], data: Uint8Array) {
    this.#run = run
    this.#steps = steps
    this.#data = data
  }

  start(): MaybePromise<OpOutcome> {
    const refused = this.#run.origin.runner?.refusal(this.#run.context) ?? 0
    return refused < 0 ? this.#failed(refused) : this.#from(0)
  }
  /** Runs the steps from index `first`. */
  #from(first: number): MaybePromise<OpOutcome> {
    const data = this.#data
    for (let i = first; i < this.#steps.length; i++) {
      const step = this.#steps[i] as pb.Op.$Properties
      const length = step.dataLen ?? 0
      if (this.#at + length > data.length) return this.#failed(-errno.EINVAL)
      const payload = length === data.length ? data : length === 0 ? EMPTY_BYTES : data.subarray(this.#at, this.#at + length)
      this.#at += length
      const changesBefore = this.#run.changes.length
      let end: OpOutcome | undefined
      try {
        const done = this.#begin(step, payload)
        if (isPromise(done)) return this.#resume(done, i, changesBefore)
        end = this.#take(done)
      } catch (error) {
        end = this.#caught(error, step, changesBefore)
      }
      if (end) return end
    }
    return this.#outcome()
  }
  async #resume(done: Promise<StepResult>, i: number, changesBefore: number): Promise<OpOutcome> {
    let end: OpOutcome | undefined
    try {
      end = this.#take(await done)
    } catch (error) {
      end = this.#caught(error, this.#steps[i] as pb.Op.$Properties, changesBefore)
    }
    return end ?? this.#from(i + 1)
  }

  #begin(step: pb.Op.$Properties, payload: Uint8Array): StepResult | Promise<StepResult> {
    const { runner } = this.#run.origin
    if (runner) return runner.step(this.#run, this.#results.length)
    if (!isWatchStep(step.code)) return perform(this.#run, step, payload)
    this.#run.mustExist()
    return this.#run.watching.step(step, payload, this.#results.length)
  }
  /** Records a step's result. @returns the outcome if the operation must end here. */
  #take(result: StepResult): OpOutcome | undefined {
    if (!result) {
      this.#results.push(valueResult({}))
      return undefined
    }
    this.#results.push(result)
    this.#answeredBytes += bytesOf(result)
    // A larger reply would not fit into a frame, and a thousand reads of one object could exhaust memory.
    if (this.#answeredBytes <= this.#run.limits.answerBytesMax) return undefined
    this.#results.length = 0
    return this.#failed(-errno.E2BIG)
  }
  #caught(error: unknown, step: pb.Op.$Properties, changesBefore: number): OpOutcome | undefined {
    if (!(error instanceof StepFailed)) throw error
    this.#results.push({ result: { rval: error.rval }, data: error.data })
    if (error instanceof OperationFailed) return this.#failed(error.rval)
    // FAILOK does not apply to a class method that made changes before it failed, because those changes must be discarded. Ceph keeps
    // them, and so do its own classes for its clients.
    const mayGoOn = this.#run.changes.length === changesBefore || (this.#run.origin.runner && isCall(step) && isCephClass(step.name ?? ''))
    const goesOn = (step.failOk || ((step.opFlags ?? 0) & FAIL_OK) !== 0) && mayGoOn
    return goesOn ? undefined : this.#failed(error.rval)
  }

  #failed(rval: number): OpOutcome {
    const { exists, size, allocHint, unwatched } = this.#run
    return { rval, results: this.#results, changes: [], dataChanges: [], exists, size, allocHint, ...unwatched }
  }
  #outcome(): OpOutcome {
    const { cid, target, changes, dataChanges, exists, size, allocHint, watched } = this.#run
    const refused = refusal(cid, target, changes)
    if (refused !== 0) return this.#failed(refused)
    const { watchers, watchersChanged, watchEffects } = watched
    const dropsOutput = !this.#run.origin.runner && this.#steps.some(isCall) && this.#steps.some(isWriteStep)
    const results = dropsOutput ? withoutOutput(this.#steps, this.#results) : this.#results
    return { rval: 0, results, changes, dataChanges, exists, size, allocHint, watchers, watchersChanged, watchEffects }
  }
}

/** Whether a change needs no further validation: its extent was already checked against the object size limit, and it contains no names. */
function isBounded(change: Change): boolean {
  if (change.op === 'write') return Number.isSafeInteger(change.offset) && change.offset >= 0
  return change.op === 'touch' || change.op === 'remove'
}

/** Validates the changes, because a transaction that the store would reject must not enter the log. Returns 0 or a negative errno. */
function refusal(cid: string, oid: ObjectKey, changes: readonly Change[]): number {
  if (changes.every(isBounded)) return 0
  try {
    checkTransaction(toStoreOps(cid, oid, changes))
    return 0
  } catch (error) {
    if (error instanceof SepiolaError) return -errno[error.code]
    throw error
  }
}
