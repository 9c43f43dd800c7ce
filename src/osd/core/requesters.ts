// The clients that have requests in a log, each with its highest transaction id. Almost every incoming request has a higher id and needs no
// search of the log, so there is no index of requests.
import type { ReqId } from './types.ts'

/** One client instance. */
export interface Requester {
  readonly client: string
  readonly incarnation: number
  /** The highest transaction id seen from this client. */
  newest: number
  /** The number of its requests that are tracked. */
  known: number
}

export class Requesters {
  /** Keyed by incarnation, which is a random number for almost all clients. */
  readonly #all = new Map<number, Requester[]>()

  #find({ client, incarnation }: Pick<ReqId, 'client' | 'incarnation'>): Requester | undefined {
    return this.#all.get(incarnation)?.find((one) => one.client === client)
  }
  /** Returns the request's client if the request may be a duplicate. */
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
  /** Stops tracking one of the client's requests. */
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
