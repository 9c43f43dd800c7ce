// Dups: the results of requests that were trimmed from the log but may still be resent (Ceph's pg_log_dup_t), oldest first. The dups and
// the log together cover a contiguous range of versions. A replica that catches up by log entries therefore needs no dups from its peers,
// whereas a replica that adopts a whole log adopts its dups too.
import type { pb } from '../../../proto/mod.ts'
import { compareEversion, type Eversion, eversionString, SepiolaError } from '../../base/mod.ts'
import { type Requester, Requesters } from './requesters.ts'
import { type LogEntry, outputsOf, type ReqId, reqIdFromPb, versionFromPb } from './types.ts'

export interface LogDup {
  readonly reqid: ReqId
  readonly version: Eversion
  readonly userVersion: number
  readonly returnCode: number
  readonly outputs?: Uint8Array | undefined
}

/** The number of values stored per dup. An indexed object per dup takes 300 bytes, and an OSD holds about 100,000 dups. */
const WIDTH = 5

export class LogDups {
  /** The client of each dup, oldest first. The first `#start` entries are trimmed. */
  #owners: Requester[] = []
  #numbers = new Float64Array(0)
  /** The outputs of the few dups that have any, by version. */
  readonly #outputs = new Map<string, Uint8Array>()
  #start = 0
  readonly #requesters = new Requesters()

  #at(i: number): LogDup {
    const { client, incarnation } = this.#owners[i] as Requester
    const number = (field: number): number => this.#numbers[i * WIDTH + field] as number
    const reqid = { client, incarnation, tid: number(0) }
    const version = this.#versionAt(i)
    const outputs = this.#outputs.get(eversionString(version))
    return { reqid, version, userVersion: number(3), returnCode: number(4), ...(outputs && { outputs }) }
  }
  #versionAt(i: number): Eversion {
    return { epoch: this.#numbers[i * WIDTH + 1] as number, version: this.#numbers[i * WIDTH + 2] as number }
  }

  get list(): readonly LogDup[] {
    return Array.from({ length: this.#owners.length - this.#start }, (_, i) => this.#at(this.#start + i))
  }
  find(reqid: ReqId): LogDup | undefined {
    const requester = this.#requesters.suspect(reqid)
    if (!requester) return undefined
    for (let i = this.#owners.length - 1; i >= this.#start; i--)
      if (this.#numbers[i * WIDTH] === reqid.tid && this.#owners[i] === requester) return this.#at(i)
    return undefined
  }
  get oldest(): Eversion | undefined {
    return this.#start < this.#owners.length ? this.#versionAt(this.#start) : undefined
  }
  /** Replaces the dups with those from disk or from a peer. */
  replace(dups: readonly LogDup[]): void {
    this.#owners = []
    this.#start = 0
    this.#requesters.clear()
    this.#outputs.clear()
    for (const dup of [...dups].sort((a, b) => compareEversion(a.version, b.version))) this.#push(dup)
  }
  /** Adds the dup for an entry that is trimmed from the log. */
  keep({ reqid, version, userVersion, returnCode, outputs }: LogEntry): void {
    if (reqid) this.#push({ reqid, version, userVersion, returnCode, outputs })
  }
  /**
   * Adds a peer's dups that are unknown here and are at or before `tail`, where the log does not cover them. @returns whether any were
   * added.
   */
  merge(dups: readonly LogDup[], tail: Eversion): boolean {
    const fresh = dups.filter((dup) => compareEversion(dup.version, tail) <= 0 && !this.find(dup.reqid))
    if (fresh.length > 0) this.replace([...this.list, ...fresh])
    return fresh.length > 0
  }
  #push(dup: LogDup): void {
    const { reqid, version, userVersion, returnCode } = dup
    if ((this.#owners.length + 1) * WIDTH > this.#numbers.length) this.#grow()
    const numbers = this.#numbers
    const at = this.#owners.length * WIDTH
    numbers[at] = reqid.tid
    numbers[at + 1] = version.epoch
    numbers[at + 2] = version.version
    numbers[at + 3] = userVersion
    numbers[at + 4] = returnCode
    this.#owners.push(this.#requesters.add(reqid))
    if (dup.outputs) this.#outputs.set(eversionString(version), dup.outputs)
  }
  #grow(): void {
    const left = this.#owners.length - this.#start
    const numbers = new Float64Array(Math.max(16, Math.ceil(left * 1.25)) * WIDTH)
    numbers.set(this.#numbers.subarray(this.#start * WIDTH))
    this.#numbers = numbers
    this.#owners = this.#owners.slice(this.#start)
    this.#start = 0
  }
  /** Drops the dups whose version counter is less than `counter`. */
  trimBefore(counter: number): void {
    for (; this.#start < this.#owners.length; this.#start++) {
      const version = this.#versionAt(this.#start)
      if (version.version >= counter) break
      if (this.#outputs.size > 0) this.#outputs.delete(eversionString(version))
      this.#requesters.drop(this.#owners[this.#start] as Requester)
    }
  }
}

/** @throws SepiolaError EINVAL. */
export function dupFromPb(p: pb.PgLogDup.$Properties): LogDup {
  const reqid = reqIdFromPb(p.reqid)
  if (!reqid) throw new SepiolaError('EINVAL', 'invalid PG log: a duplicate-detection entry has no request id')
  return { reqid, version: versionFromPb(p.version), userVersion: p.userVersion ?? 0, returnCode: p.returnCode ?? 0, ...outputsOf(p) }
}
