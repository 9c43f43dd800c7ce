// Indexes the heads that abandoned writer sessions (sessions.ts) have left, and removes those sessions. Only the heads record their keys, so
// a pass lists the data pool and reads every head of the bucket. A gateway runs one pass at a time, for all buckets that are waiting.
import { pb } from '../../../../../proto/mod.ts'
import { allEnded, forEachLimit } from '../../../../base/mod.ts'
import { Lock } from '../../../../env/mod.ts'
import { isCode } from '../../../common/errors.ts'
import { EVEN_IF_FULL, type WriteOp } from '../../../common/rados.ts'
import type { StoreContext } from '../context.ts'
import { type Bucket, encodeRecord, keyOfHead, pendingName, SESSION_PREFIX } from '../layout.ts'
import { readState } from './key-state.ts'
import { isAbandoned, readSessions, type StoredSession } from './sessions.ts'

const AT_A_TIME = 8

/** The part of one bucket in a pass. It leaves the pass early after an error, or if a session changes. */
class Recovery {
  readonly bucket: Bucket
  readonly #context: StoreContext
  readonly #outcome = Promise.withResolvers<void>()
  #sessions: readonly StoredSession[] | undefined
  #isOver = false

  constructor(context: StoreContext, bucket: Bucket, sessions: readonly StoredSession[] | undefined) {
    this.#context = context
    this.bucket = bucket
    this.#sessions = sessions
  }
  get ended(): Promise<void> {
    return this.#outcome.promise
  }
  get isOver(): boolean {
    return this.#isOver
  }

  /** Runs a step, unless the recovery is over. A failed step ends only this recovery. */
  async attempt(step: () => Promise<unknown>): Promise<void> {
    try {
      if (!this.#isOver) await step()
    } catch (error) {
      // A session has changed, because its gateway is alive or another has taken over, or the bucket has been deleted.
      if (!isCode(error, 'ECANCELED', 'ENOENT')) this.#outcome.reject(error)
      this.end()
    }
  }
  end(): void {
    this.#isOver = true
    this.#outcome.resolve()
  }

  async begin(): Promise<void> {
    const context = this.#context
    this.#sessions ??= (await readSessions(context, this.bucket.id)).filter((session) => isAbandoned(context, session))
    if (this.#sessions.length === 0) this.end()
    else context.log.info({ bucket: this.bucket.name }, 'a gateway exited while it wrote to the bucket; checking the bucket index')
  }

  /** Keeps other gateways from recovering the same sessions. A time of 0 releases them. */
  async claim(claimedMs: number): Promise<void> {
    const claimed = this.#sessions?.map((one) => ({ ...one, value: encodeRecord(pb.RgwWriterSession, { ...one.record, claimedMs }) })) ?? []
    await this.#change((op) => op.omapSet(claimed.map(({ tag, value }) => [SESSION_PREFIX + tag, value])))
    this.#sessions = claimed
  }
  removeSessions(): Promise<unknown> {
    return this.#change((op) => op.omapRmKeys(this.#sessions?.map(({ tag }) => SESSION_PREFIX + tag) ?? []))
  }
  #change(then: (op: WriteOp) => unknown): Promise<unknown> {
    const build = (op: WriteOp): void => {
      for (const { tag, value } of this.#sessions ?? []) op.assertExists().omapCmp(SESSION_PREFIX + tag, 'eq', value)
      then(op)
    }
    return this.#context.pools.index.operate(pendingName(this.bucket.id), build, EVEN_IF_FULL)
  }

  /** Whether the key's head was written ahead of a pending entry that its session never covered. */
  async isAhead(key: string): Promise<boolean> {
    const head = (await readState(this.#context, this.bucket.id, key, false))?.head
    const session = head && this.#sessions?.find(({ tag }) => tag === head.session)
    return session !== undefined && head !== undefined && head.sequence > session.record.covered
  }
}

export class SessionRecovery {
  readonly #context: StoreContext
  readonly #refresh: (bucket: Bucket, key: string) => Promise<void>
  /** The recoveries that wait or run, by bucket ID. */
  readonly #unfinished = new Map<string, Promise<void>>()
  readonly #waiting: Recovery[] = []
  readonly #passes = new Lock()
  #isStopped = false

  /** @param refresh writes the index entry of a key from its head. */
  constructor(context: StoreContext, refresh: (bucket: Bucket, key: string) => Promise<void>) {
    this.#context = context
    this.#refresh = refresh
  }

  /** @param sessions default: all abandoned sessions of the bucket. */
  recover(bucket: Bucket, sessions?: readonly StoredSession[]): Promise<void> {
    const unfinished = this.#unfinished.get(bucket.id)
    if (unfinished) return unfinished
    const recovery = new Recovery(this.#context, bucket, sessions)
    if (this.#waiting.push(recovery) === 1) void this.#passes.run(() => this.#pass(this.#waiting.splice(0)))
    const ended = recovery.ended.finally(() => this.#unfinished.delete(bucket.id))
    this.#unfinished.set(bucket.id, ended)
    return ended
  }

  /** Ends the current pass, and leaves its sessions to another gateway. */
  stop(): Promise<unknown> {
    this.#isStopped = true
    return allEnded(this.#unfinished.values())
  }

  async #pass(recoveries: readonly Recovery[]): Promise<void> {
    const forEach = (step: (one: Recovery) => Promise<unknown>): Promise<void> =>
      forEachLimit(recoveries, AT_A_TIME, (one) => one.attempt(() => step(one)))
    if (!this.#isStopped) await forEach((one) => one.begin())
    if (!this.#isStopped) {
      const isComplete = this.#indexHeads(recoveries, (nowMs) => forEach((one) => one.claim(nowMs)))
      // A failed pass fails each recovery that is not over.
      await allEnded([isComplete])
      await forEach(async (one) => ((await isComplete) ? one.removeSessions() : one.claim(0)))
    }
    for (const one of recoveries) one.end()
  }

  /** @returns whether every head has been seen. */
  async #indexHeads(recoveries: readonly Recovery[], claim: (nowMs: number) => Promise<void>): Promise<boolean> {
    const { env, limits, pools } = this.#context
    const byId = new Map(recoveries.map((one) => [one.bucket.id, one]))
    const isWanted = (): boolean => !this.#isStopped && recoveries.some(({ isOver }) => !isOver)
    let isComplete = false
    async function* heads(): AsyncGenerator<[Recovery, string]> {
      let claimedMs = Number.NEGATIVE_INFINITY
      if (!isWanted()) return
      for await (const { oid } of pools.data.list()) {
        if (!isWanted()) return
        if (env.clock.now() - claimedMs > limits.pendingStaleMs / 4) await claim((claimedMs = env.clock.now()))
        const recovery = byId.get(oid.slice(0, oid.indexOf('_')))
        const key = recovery && keyOfHead(recovery.bucket.id, oid)
        if (recovery && key !== undefined) yield [recovery, key]
      }
      isComplete = true
    }
    await forEachLimit(heads(), AT_A_TIME, ([recovery, key]) =>
      recovery.attempt(async () => (await recovery.isAhead(key)) && this.#refresh(recovery.bucket, key)),
    )
    return isComplete
  }
}
