// Writer sessions, as their readers see them. Under a session, a small PUT writes its head and its pending entry concurrently
// (pending.ts), and is acknowledged when both are durable. For a moment, or after a crash, a head can thus be ahead of the index.
//
// Such a head names its session and a sequence number. The session's record gives the number up to which all pending entries were written,
// and is removed only after the last of them. A reader that finds a head beyond that number indexes the key before it uses the head, so
// no listing contradicts an earlier read. The heads that no reader finds are indexed by session-recovery.ts.
import { pb } from '../../../../../proto/mod.ts'
import { isCode } from '../../../common/errors.ts'
import { hasLapsed, type StoreContext } from '../context.ts'
import { decodeRecord, type Head, pendingName, SESSION_PREFIX } from '../layout.ts'

export interface StoredSession {
  readonly tag: string
  readonly value: Uint8Array
  readonly record: pb.RgwWriterSession
}

const CLOSED = Number.POSITIVE_INFINITY
const KNOWN_MAX = 1000

export const decodeSession = ([name, value]: readonly [string, Uint8Array]): StoredSession => ({
  tag: name.slice(SESSION_PREFIX.length),
  value,
  record: decodeRecord(pb.RgwWriterSession, value, 'a writer session'),
})

/** A bucket that has been removed has no sessions. */
export async function readSessions({ pools }: StoreContext, bucketId: string): Promise<StoredSession[]> {
  try {
    return await Array.fromAsync(pools.index.omapEntries(pendingName(bucketId), { prefix: SESSION_PREFIX }), decodeSession)
  } catch (error) {
    if (isCode(error, 'ENOENT')) return []
    throw error
  }
}

/** Whether the session's gateway seems to have exited. */
export const isAbandoned = (context: StoreContext, { record }: StoredSession): boolean =>
  hasLapsed(context, record.gateway, record.renewedMs)
/** Whether the session is abandoned, and no gateway is recovering it. */
export const needsRecovery = (context: StoreContext, session: StoredSession): boolean =>
  isAbandoned(context, session) && context.env.clock.now() - session.record.claimedMs >= context.limits.pendingStaleMs

/** What a gateway knows about the sessions of one bucket. */
export class KnownSessions {
  readonly #context: StoreContext
  readonly #bucketId: string
  /** The sequence number up to which each session is covered. It includes every session that was open at `#readMs`. */
  readonly #covered = new Map<string, number>()
  #readMs = Number.NEGATIVE_INFINITY

  constructor(context: StoreContext, bucketId: string) {
    this.#context = context
    this.#bucketId = bucketId
  }

  /** @param covered undefined if the session has been closed. */
  note(tag: string, covered = CLOSED): void {
    if (this.#covered.size >= KNOWN_MAX && !this.#covered.has(tag)) this.#forgetClosed()
    this.#covered.set(tag, Math.max(covered, this.#covered.get(tag) ?? 0))
  }
  #forgetClosed(): void {
    for (const [tag, covered] of this.#covered) if (covered === CLOSED) this.#covered.delete(tag)
  }

  /** Whether a listing is known to find this head. */
  covers({ session, sequence, mtimeMs }: Head): boolean {
    const covered = this.#covered.get(session)
    // The session of an old head was opened before the sessions were last read, whatever the difference between the clocks.
    return covered === undefined ? mtimeMs < this.#readMs - this.#context.limits.pendingStaleMs : sequence <= covered
  }

  /** Like `covers`, but reads the sessions. The head must have been read before the call. */
  async check(head: Head): Promise<boolean> {
    const startedMs = this.#context.env.clock.now()
    const earlier = [...this.#covered.keys(), head.session]
    const open = new Map((await readSessions(this.#context, this.#bucketId)).map(({ tag, record }) => [tag, record.covered]))
    for (const tag of [...open.keys(), ...earlier]) this.note(tag, open.get(tag))
    this.#readMs = Math.max(this.#readMs, startedMs)
    return head.sequence <= (open.get(head.session) ?? CLOSED)
  }
}
