// A Ceph client's operation while a PG processes it. This class applies Ceph's semantics where they differ from Sepiola's, and sends the
// reply.
import { OpCode, pb } from '../../../proto/mod.ts'
import { chunksLength, EMPTY_BYTES, type Eversion, errno, globalIdOf, ownCopy, ZERO_VERSION } from '../../base/mod.ts'
import { bytes, decode, encode, map, msOf, SNAP_DIR, s32, u64 } from '../../ceph/encoding/mod.ts'
import { notifyReplies, OsdErrno, type OsdOp, OsdOpFlag, WATCH_EVENT, WatchEventKind, watchEvent } from '../../ceph/mod.ts'
import type { Pool } from '../../maps/mod.ts'
import type { Dialect } from '../common/dialect.ts'
import type { WritePlan, WriteStamp } from '../common/write-plan.ts'
import type { ObjectContext, SnapContext } from '../core/mod.ts'
import { isWriteStep } from '../ops/classes/call.ts'
import type { CopiedObject } from '../ops/copy-source.ts'
import type { OpContext, OpOutcome } from '../ops/op-context.ts'
import { OperationFailed, type OpResultData } from '../ops/result.ts'
import { byCookie } from '../ops/watch.ts'
import { fullError, isHeldWhileFull, NO_SPACE_RETRY_MS } from './full-pools.ts'
import { reply } from './reply.ts'
import type { CephClient } from './session.ts'
import { type Op, output, runStep, type StepReturn } from './steps/mod.ts'

/** The maximum output of one step of a write, which the PG log stores (Ceph's osd_max_write_op_reply_len). */
const WRITE_OUTPUT_BYTES_MAX = 64
const loggedOutputs = map(s32, bytes)

const OVERFLOWED: OpResultData = { result: { rval: -errno.EOVERFLOW }, data: [] }

const hasOutput = ({ data }: OpResultData): boolean => data.length > 0
const isTooLongToLog = ({ data }: OpResultData): boolean => chunksLength(data) > WRITE_OUTPUT_BYTES_MAX

const watchersOf = (list: readonly pb.NotifyAck.$Properties[]): { globalId: number; cookie: string; payload: Uint8Array }[] =>
  list
    .map((one) => ({
      globalId: globalIdOf(one.client ?? '', one.nonce ?? 0),
      cookie: one.cookie ?? '0',
      payload: one.payload ?? EMPTY_BYTES,
    }))
    .sort((a, b) => a.globalId - b.globalId || byCookie(a, b))

export class CephRequest implements Dialect {
  readonly #client: CephClient
  readonly #op: OsdOp
  readonly #steps: readonly Op[]
  /** The pool when the operation arrived. */
  readonly #pool: Pool
  readonly #isWrite: boolean
  readonly #fullError: ReturnType<typeof fullError>
  /** A notify whose reply has been sent and whose completion event is still due. */
  #notify: { readonly id: number; readonly step: number } | undefined
  /** The source of a copy, whose mtime the copy inherits. */
  #source: CopiedObject | undefined
  /** The error of fetching that source. It ends the operation at the copy, even if that step is allowed to fail. */
  #sourceError = 0

  constructor(client: CephClient, op: OsdOp, steps: readonly Op[], pool: Pool, isWrite: boolean) {
    this.#client = client
    this.#op = op
    this.#steps = steps
    this.#pool = pool
    this.#isWrite = isWrite
    this.#fullError = isWrite && !this.#has(OsdOpFlag.fullForce) ? fullError(client.host.map, pool) : undefined
  }
  #has(flag: number): boolean {
    return (this.#op.flags & flag) !== 0
  }

  /** A read of a nonexistent object fails before its first step, even if that step is allowed to fail. */
  refusal({ exists, info }: ObjectContext): number {
    return this.#isWrite || exists || (info && this.#op.snap === SNAP_DIR) ? 0 : -errno.ENOENT
  }
  sourceFailed(rval: number): void {
    this.#sourceError = rval
  }
  step(run: OpContext, index: number): StepReturn {
    if (run.origin.copied === undefined && this.#steps[index]?.code === OpCode.copyFrom)
      throw new OperationFailed(this.#sourceError || -errno.EINVAL)
    this.#source = run.origin.copied?.get(this.#steps[index]!) ?? this.#source
    return runStep(run, this.#op.steps[index]!, this.#steps[index]!, this.#pool, index)
  }

  concluded(outcome: OpOutcome, { info }: ObjectContext, { seq }: SnapContext): OpOutcome {
    if (this.#has(OsdOpFlag.orderSnap) && seq < (info?.snapshots?.seq ?? 0))
      return { ...outcome, rval: -OsdErrno.oldSnapContext, results: [] }
    // An object that is created and removed by the same operation leaves no trace.
    if (!info && !outcome.exists) return { ...outcome, changes: [] }
    const { changes, results } = outcome
    if (changes.length === 0 || !results.some(hasOutput)) return outcome
    if (!this.#has(OsdOpFlag.returnOutputs)) return { ...outcome, results: results.map(({ result }) => ({ result, data: [] })) }
    if (!results.some(isTooLongToLog)) return outcome
    return { ...outcome, rval: -errno.EOVERFLOW, results: results.map((one) => (isTooLongToLog(one) ? OVERFLOWED : one)) }
  }
  stamped(
    { reqid, userVersion, mtimeMs: nowMs }: WriteStamp,
    { exists, info }: ObjectContext,
    results: readonly OpResultData[],
  ): WriteStamp {
    const { mtime } = this.#op
    const isTimed = !this.#source && (mtime.seconds > 0 || mtime.nanoseconds > 0)
    const kept = this.#source ?? (exists ? info : undefined)
    return {
      reqid,
      userVersion: this.#source ? this.#versionOfCopy(this.#source, userVersion) : userVersion,
      mtimeMs: isTimed ? msOf(mtime) : kept?.mtimeMs || nowMs,
      mtimeNs: isTimed ? mtime.nanoseconds % 1e6 || undefined : kept?.mtimeNs,
      outputs: this.#outputs(results),
      cloneBySeq: true,
    }
  }
  /** A copy has the version of its source, unless another step writes too. */
  #versionOfCopy({ userVersion }: CopiedObject, usual: number): number {
    const writesMore = this.#steps.some((step) => step.code !== OpCode.copyFrom && step.code !== OpCode.watch && isWriteStep(step))
    return writesMore ? Math.max(usual, userVersion + 1) : userVersion
  }
  #outputs(results: readonly OpResultData[]): Uint8Array | undefined {
    if (!this.#has(OsdOpFlag.returnOutputs) || results.some(isTooLongToLog)) return undefined
    const pairs = results.map(({ result, data }) => [result.rval ?? 0, Buffer.concat(data)] as const)
    return ownCopy(encode(loggedOutputs, pairs))
  }
  resultsOf(outputs: Uint8Array): OpResultData[] {
    return decode(loggedOutputs, outputs).map(([rval, data]) => ({ ...output(data), result: { rval } }))
  }
  planRefusal(plan: WritePlan): ReturnType<typeof fullError> {
    return plan.bytes > 0 || plan.objects > 0 ? this.#fullError : undefined
  }

  notifying(id: number, step: number, userVersion: number, results: readonly OpResultData[]): void {
    if (this.#notify) return
    this.#notify = { id, step }
    reply(this.#client, this.#op, 0, results.with(step, output(encode(u64, id))), userVersion)
  }
  #complete({ id, step }: { id: number; step: number }, rval: number, userVersion: number, results: readonly OpResultData[]): void {
    const { acks, timeouts } = pb.NotifyResult.decode(results[step]?.data[0] ?? EMPTY_BYTES)
    const { cookie, value } = this.#steps[step]!
    const { wire } = this.#client
    const front = encode(watchEvent, {
      kind: WatchEventKind.complete,
      cookie: cookie ?? '0',
      userVersion,
      notifyId: id,
      payload: value ?? EMPTY_BYTES,
      result: timeouts.length > 0 ? -errno.ETIMEDOUT : rval,
      notifier: wire.peer.globalId,
    })
    wire.send(WATCH_EVENT, 0, front, [encode(notifyReplies, { acks: watchersOf(acks), timeouts: watchersOf(timeouts) })])
  }

  answer(rval: number, version: Eversion, userVersion: number, results: readonly OpResultData[], sent?: () => void): void {
    if (this.#notify) {
      this.#complete(this.#notify, rval, userVersion, results)
      return
    }
    // The operation returns the result of its last step. For a write, that result is discarded unless the client requested it.
    const returnsLastResult = rval === 0 && (!this.#isWrite || this.#has(OsdOpFlag.returnOutputs))
    const result = returnsLastResult ? Math.max(0, results.at(-1)?.result.rval ?? 0) : rval
    // A read of a nonexistent object runs no step and has no version. Any other ENOENT carries a lower bound for the object's next version.
    const hasLowerBound = rval === -errno.ENOENT && (this.#isWrite || results.length > 0)
    const replyVersion = rval === 0 || hasLowerBound ? userVersion : 0
    reply(this.#client, this.#op, result, results, replyVersion, this.#isWrite ? version : ZERO_VERSION, sent)
  }
  putOffForRoom(): boolean {
    const { shortage, backoffs, host } = this.#client
    const nowMs = host.env.clock.monotonic()
    if (!isHeldWhileFull(this.#op) || !shortage.note(nowMs)) return false
    backoffs.block(this.#op, nowMs + NO_SPACE_RETRY_MS)
    return true
  }
  retarget(): void {
    this.#client.backoffs.block(this.#op)
  }
}
