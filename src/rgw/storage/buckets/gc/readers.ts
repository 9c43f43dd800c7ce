// The reads in progress in one gateway, on all its threads. The garbage collector asks here before it removes data.
//
// A reader takes a hold on a key before it reads the head, and so before it can know of any data. The hold covers all data of the key, until
// the reader narrows it to the object that it has found. All code in a gateway that reads the data of an object needs a hold.

import type { pb } from '../../../../../proto/mod.ts'
import { ChurnSet } from '../../../../base/mod.ts'
import { sleep, type Timers } from '../../../../env/mod.ts'
import type { OnOthers, Threads } from '../../../common/threads/mod.ts'
import { type OpenedObject, removablePieces } from '../heads.ts'
import type { Piece } from '../layout.ts'

const FIRST_WAIT_MS = 125
const LAST_WAIT_MS = 1000

/** Whether a condition still holds after about two seconds. Work that is merely in flight has ended by then. */
export async function persists(timers: Timers, holds: () => boolean | Promise<boolean>): Promise<boolean> {
  for (let waitMs = FIRST_WAIT_MS; waitMs <= LAST_WAIT_MS; waitMs *= 2) {
    await sleep(timers, waitMs)
    if (!(await holds())) return false
  }
  return true
}

export class ReadHold implements Disposable {
  readonly bucketId: string
  readonly key: string
  readonly #holds: ChurnSet<ReadHold>
  /** The tag of the object's head. Undefined while the hold covers the whole key. */
  #tag: string | undefined
  #pieces: readonly Piece[] = []

  constructor(holds: ChurnSet<ReadHold>, bucketId: string, key: string) {
    this.#holds = holds
    this.bucketId = bucketId
    this.key = key
    holds.add(this)
  }

  narrowTo(opened: OpenedObject): void {
    this.#tag = opened.head.tag
    this.#pieces = removablePieces(opened)
  }
  get isWide(): boolean {
    return this.#tag === undefined
  }
  /** Whether the reader may need a head or a piece with one of these tags. */
  covers(tags: ReadonlySet<string>): boolean {
    if (!this.#holds.has(this)) return false
    return this.#tag === undefined || tags.has(this.#tag) || this.#pieces.some(({ tag }) => tags.has(tag ?? ''))
  }

  release(): void {
    this.#holds.delete(this)
  }
  [Symbol.dispose](): void {
    this.release()
  }
}

export class Readers {
  readonly #timers: Timers
  readonly #holds = new ChurnSet<ReadHold>()
  readonly #askOthers: OnOthers<[bucketId: string, key: string, tags: ReadonlySet<string>]>

  constructor(timers: Timers, threads: Threads) {
    this.#askOthers = threads.onOthers('is read', (bucketId: string, key: string, tags: ReadonlySet<string>) =>
      this.#isReadHere(bucketId, key, tags),
    )
    this.#timers = timers
  }

  hold(bucketId: string, key: string): ReadHold {
    return new ReadHold(this.#holds, bucketId, key)
  }

  /** Whether a read that began before this call may still need the data of a log entry. */
  async isRead({ bucketId, key, headTag, pieces }: pb.RgwGcEntry): Promise<boolean> {
    const tags = new Set([headTag, ...pieces.map(({ tag }) => tag ?? '')])
    const [here, others = []] = await Promise.all([this.#isReadHere(bucketId, key, tags), this.#askOthers(bucketId, key, tags)])
    return here || (others as unknown[]).includes(true)
  }

  /** A busy key always has a wide hold, so this waits for the present holds, and ignores later ones. */
  async #isReadHere(bucketId: string, key: string, tags: ReadonlySet<string>): Promise<boolean> {
    const holds = [...this.#holds].filter((hold) => hold.key === key && hold.bucketId === bucketId && hold.covers(tags))
    if (holds.length === 0) return false
    return holds.some(({ isWide }) => !isWide) || persists(this.#timers, () => holds.some((hold) => hold.covers(tags)))
  }
}
