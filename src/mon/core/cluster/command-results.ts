// The stored results of write commands. Each result is committed with its change, so a command that is resent, to any monitor and under any
// leader, returns its first result and does not run twice. Failures are stored too: a delayed duplicate must not succeed after the client
// has received an error.
//
// Sepiola's clients report their oldest unanswered command, and the results of earlier commands are dropped. Ceph's clients do not, so each
// has its own limit. When an overall limit is exceeded, the oldest result is dropped.
//   answers/N  pb.StoredAnswer, N in 16 digits          answers/last  the newest N
import { pb } from '../../../../proto/mod.ts'
import { EMPTY_BYTES, errno, fromUtf8, NEWEST_FORMAT, utf8 } from '../../../base/mod.ts'
import { failure } from '../common/command-output.ts'
import type { CommandResult, MonService, StoreReader, StoreWrite } from '../common/service.ts'

export const resultLimits = { count: 10_000, bytes: 16 << 20, countPerCephClient: 1000, bytesPerAnswer: 1 << 20 } as const

const LAST = 'last'
const keyOf = (number: number): string => String(number).padStart(16, '0')

export interface CommandId {
  /** Identifies the command across all clients. */
  readonly request: string
  /** Identifies one process instance of the client. */
  readonly client: string
  readonly tid: number
  /** The lowest tid that the client is still waiting for, or 0 if the client does not report it. */
  readonly oldestTid: number
}

interface StoredResult extends CommandId {
  readonly number: number
  readonly bytes: number
  readonly result: CommandResult
}
interface Client {
  oldestTid: number
  /** Oldest first. */
  readonly kept: Set<StoredResult>
}

export class CommandResultService implements MonService {
  readonly name = 'answers'
  /** By request, oldest first. */
  readonly #kept = new Map<string, StoredResult>()
  readonly #clients = new Map<string, Client>()
  #bytes = 0
  /** The numbers of records that are dropped but still stored. The next proposal that stores a result erases them. */
  #dropped: number[] = []
  readonly #pending = new Map<string, CommandId & { readonly result: CommandResult }>()
  #last = 0
  readonly #format: () => number

  /** @param format returns the cluster's format. */
  constructor(format: () => number = () => NEWEST_FORMAT) {
    this.#format = format
  }

  /** Returns the result of a command that has run. Leader only, between two rounds. */
  find({ request }: CommandId): CommandResult | undefined {
    return (this.#kept.get(request) ?? this.#pending.get(request))?.result
  }

  /**
   * Runs a command unless it has run before. Leader only, between two rounds.
   * @param run returns undefined if the command has changed nothing and will run again.
   */
  once<Result extends CommandResult | undefined>(id: CommandId, run: () => Result): CommandResult | Result {
    const known = this.find(id)
    if (known) return known
    if (id.oldestTid > 0 && id.tid < (this.#clients.get(id.client)?.oldestTid ?? 0))
      return failure('ECANCELED', 'the client no longer waits for this command')
    const first = run()
    if (!first) return first
    const { rc, outs, out } = first
    // This result tells the client to send the same request again.
    if (rc === -errno.EAGAIN && outs === '') return { rc, outs, out }
    // Even a failure may depend on a change that is still pending.
    const result = { rc, outs, out, afterCommit: true }
    // A monitor of format 2 would report a stored failure to a Ceph client as a success. It looks up no other client's results.
    if (rc === 0 || id.tid !== 0 || this.#format() >= 3) this.#pending.set(id.request, { ...id, result })
    return result
  }

  refresh(store: StoreReader): void {
    const last = Number(fromUtf8(store.get(this.name, LAST) ?? EMPTY_BYTES))
    if (last === this.#last) return
    const isStored = (number: number): boolean => store.get(this.name, keyOf(number)) !== undefined
    const isNear = last > this.#last && last - this.#last <= resultLimits.count
    let numbers = isNear ? Array.from({ length: last - this.#last }, (_, n) => this.#last + 1 + n) : []
    // A missing record may have dropped others that are still in memory.
    if (!isNear || !numbers.every(isStored)) {
      this.#kept.clear()
      this.#clients.clear()
      this.#bytes = 0
      this.#dropped = []
      numbers = store.keys(this.name).flatMap((key) => (key === LAST ? [] : Number(key)))
    }
    for (const number of numbers) this.#add(number, store.get(this.name, keyOf(number)) as Uint8Array)
    this.#dropped = this.#dropped.filter(isStored)
    this.#last = last
  }

  #add(number: number, record: Uint8Array): void {
    const { request, client: name, tid, oldestTid, rc, outs, out } = pb.StoredAnswer.decode(record)
    const earlier = this.#kept.get(request)
    if (earlier) this.#drop(earlier)
    const kept: StoredResult = { request, client: name, tid, oldestTid, number, bytes: record.length, result: { rc, outs, out } }
    const client = this.#clients.get(name) ?? { oldestTid: 0, kept: new Set() }
    this.#clients.set(name, client)
    this.#kept.set(request, kept)
    client.kept.add(kept)
    this.#bytes += kept.bytes
    if (oldestTid > client.oldestTid) {
      client.oldestTid = oldestTid
      for (const other of client.kept) if (other.tid < oldestTid) this.#drop(other)
    }
    if (client.oldestTid === 0 && client.kept.size > resultLimits.countPerCephClient)
      this.#drop(client.kept.values().next().value as StoredResult)
    while (this.#kept.size > resultLimits.count || this.#bytes > resultLimits.bytes)
      this.#drop(this.#kept.values().next().value as StoredResult)
  }

  #drop(kept: StoredResult): void {
    const client = this.#clients.get(kept.client) as Client
    client.kept.delete(kept)
    if (client.kept.size === 0) this.#clients.delete(kept.client)
    this.#kept.delete(kept.request)
    this.#bytes -= kept.bytes
    this.#dropped.push(kept.number)
  }

  onDeposed(): void {
    this.#pending.clear()
  }
  hasPending(): boolean {
    return this.#pending.size > 0
  }
  takePending(): StoreWrite[] {
    const prefix = this.name
    const writes = this.#dropped.map((number): StoreWrite => ({ op: 'erase', prefix, key: keyOf(number) }))
    let last = this.#last
    for (const { result, ...id } of this.#pending.values())
      writes.push({ op: 'put', prefix, key: keyOf(++last), value: pb.StoredAnswer.encode({ ...id, ...storedForm(result) }) })
    this.#pending.clear()
    return [...writes, { op: 'put', prefix, key: LAST, value: utf8(String(last)) }]
  }
}

function storedForm({ rc, outs, out }: CommandResult): { rc: number; outs: string; out: Uint8Array } {
  const bytes = typeof out === 'string' ? utf8(out) : out
  if (outs.length + bytes.length <= resultLimits.bytesPerAnswer) return { rc, outs, out: bytes }
  return { rc, outs: 'the command has already run, and its output was too large to keep', out: EMPTY_BYTES }
}
