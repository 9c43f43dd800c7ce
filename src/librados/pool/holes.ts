// Decides whether an absent object is a hole. ENOENT is also what a reader gets once the pool, or the striped object, image, snapshot or
// file that owned the object, is gone. An absent object is a hole only if its pool and its owner still existed after the OSD's reply.
import { MissingPoolError } from '../objecter/missing-pool.ts'
import { isCode } from './errors.ts'

type Signal = AbortSignal | undefined

/** Whether an error says that an object is absent from a pool that exists. */
export const isAbsentObject = (error: unknown): boolean => isCode(error, 'ENOENT') && !(error instanceof MissingPoolError)

/** Returns the result of a read, or undefined if the object is absent. Use it for objects that have no owner, or whose owner is locked. */
export const unlessAbsent = <T>(read: Promise<T>): Promise<T | undefined> =>
  read.catch((error: unknown) => (isAbsentObject(error) ? undefined : Promise.reject(error)))

/** The striped object, image, snapshot or file to which data objects belong. */
export class Owner {
  readonly #check: (signal: Signal) => Promise<unknown>
  /** Whether a watch, lock or cap proves at this moment that the owner exists. */
  readonly isProven: () => boolean
  /** The check in flight and the check that follows it. Only reads with the same signal share checks, so that no read aborts another. */
  readonly #checks = new Map<Signal, { readonly running: Promise<unknown>; next?: Promise<unknown> }>()

  /** @param check asks the cluster, and rejects if the owner is gone or its removal has begun. */
  constructor(check: (signal: Signal) => Promise<unknown>, isProven: () => boolean = () => false) {
    this.#check = check
    this.isProven = isProven
  }

  /** Resolves if the owner exists. A check in flight may have been answered before the caller's read, so the caller waits for the next. */
  confirm(signal: Signal): Promise<unknown> {
    const checks = this.#checks.get(signal)
    if (!checks) {
      const running = this.#check(signal).finally(() => this.#checks.delete(signal))
      this.#checks.set(signal, { running })
      return running
    }
    const again = (): Promise<unknown> => this.#checks.get(signal)?.running ?? this.confirm(signal)
    checks.next ??= checks.running.then(again, again)
    return checks.next
  }
}

/** The holes that one read has met. */
export interface Holes {
  /** Returns the result of reading a data object, or undefined if the object is absent. */
  read<T>(owner: Owner, read: Promise<T>): Promise<T | undefined>
  /** Records an absence that was learned in another way, such as from an object map or a list of clones. */
  add(owner: Owner): void
}

class UnconfirmedHoles implements Holes {
  owners: Set<Owner> | undefined

  read<T>(owner: Owner, read: Promise<T>): Promise<T | undefined> {
    return read.catch((error: unknown) => {
      if (!isAbsentObject(error)) throw error
      this.add(owner)
      return undefined
    })
  }
  add(owner: Owner): void {
    if (owner.isProven()) return
    this.owners ??= new Set()
    this.owners.add(owner)
  }
}

/** Runs a read that may meet holes. Returns its result once their owners are known to exist, which costs at most one check for each owner. */
export async function withHoles<T>(signal: Signal, read: (holes: Holes) => Promise<T>): Promise<T> {
  const holes = new UnconfirmedHoles()
  const result = await read(holes)
  if (holes.owners) await Promise.all([...holes.owners].map((owner) => owner.confirm(signal)))
  return result
}
