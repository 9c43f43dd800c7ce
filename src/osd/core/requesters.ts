// Clients that a log has requests of, each with the highest number that it has used. Nearly every request that comes is newer than that, and
// so needs no search of the log; no index of requests is kept.
import type { ReqId } from './types.ts'

/** One life of a client. */
export interface Requester {
  readonly client: string
  readonly incarnation: number
  /** The highest number that was known of it. */
  newest: number
  /** How many are known. */
  known: number
}

export class Requesters {
  /** By incarnation, which is a random number for all but a few. */
  readonly #all = new Map<number, Requester[]>()

  #find({ client, incarnation }: Pick<ReqId, 'client' | 'incarnation'>): Requester | undefined {
    return this.#all.get(incarnation)?.find((one) => one.client === client)
  }
  /** Whose request it is, if that one may be known. */
  suspect(reqid: ReqId): Requester | undefined {
    const found = this.#find(reqid)
    return found && reqid.tid <= found.newest ? found : undefined
  }
  add(reqid: ReqId): Requester {
    let found = this.#find(reqid)
    if (!found) {
      const { client, incarnation, tid } = reqid
      found = { client, incarnation, newest: tid, known: 0 }
      const others = this.#all.get(incarnation)
      if (others) others.push(found)
      else this.#all.set(incarnation, [found])
    }
    if (reqid.tid > found.newest) found.newest = reqid.tid
    found.known++
    return found
  }
  /** One of its requests is known no more. */
  drop(of: Pick<ReqId, 'client' | 'incarnation'>): void {
    const found = this.#find(of)
    if (!found || --found.known > 0) return
    const left = (this.#all.get(of.incarnation) ?? []).filter((one) => one !== found)
    if (left.length > 0) this.#all.set(of.incarnation, left)
    else this.#all.delete(of.incarnation)
  }
  clear(): void {
    this.#all.clear()
  }
}
