// The threads of a server's gateway, as one of them sees them (docs/internals/messenger.md). Two mechanisms make them one gateway: tallies,
// which requests read, and calls, for rare work that must happen in one place or in all.
//
// Every thread constructs the same components, so each defines a procedure under the same name. Arguments and results are cloned.
// joined.ts implements this for several threads. In a gateway with one thread, a tally is private and a procedure is a plain function.
import type { Procedure } from './link.ts'
import { privateTally, type Tally, type TallyName } from './tally.ts'

export type { Tally, TallyName }

/** What all threads of a gateway receive. */
export interface SharedState {
  readonly tallies: SharedArrayBuffer
  readonly budget: SharedArrayBuffer
  /** The most threads that serve a streak of small requests (demand.ts). */
  readonly smallThreads: number
  /** Whether the first thread also runs the OSD. */
  readonly hasOsdOnFirst: boolean
  /** One number: the latest sequencer of an event. */
  readonly sequencer: BigInt64Array
  /** Lets any thread resume a TLS session. */
  readonly ticketKeys: Uint8Array
  /** The start of the gateway, on the monotonic clock. */
  readonly startedMs: number
}

/** The caller's part of a procedure (`Threads.aroundOnFirst`). */
export type Step = () => Promise<void>
/** A procedure as its caller sees it. The result is a promise if the procedure runs on another thread. */
export type OnFirst<A extends unknown[], R> = (...args: A) => R | Promise<Awaited<R>>
/** Runs a procedure on all other threads. It returns undefined if there are none. */
export type OnOthers<A extends unknown[]> = (...args: A) => Promise<unknown> | undefined
export type Around<A extends unknown[]> = <T>(act: () => Promise<T>, ...args: A) => Promise<T>

export interface Threads {
  readonly index: number
  /** The first thread has the port, the background work, and the state that must exist once. */
  readonly isFirst: boolean
  /** Undefined if the gateway can have only one thread. */
  readonly shared: SharedState | undefined
  /** The number of threads that serve clients now. */
  readonly running: number
  /** Whether further threads may have been started. */
  readonly mayGrow: boolean
  allowGrowth(): void

  tally(name: TallyName): Tally

  /** Lets other threads call a procedure. A later definition replaces an earlier one, as when the gateway has reconnected. */
  define(name: string, procedure: Procedure): void
  /** Calls a procedure on another thread without waiting. @param transferred an argument that moves to that thread. */
  tell(thread: number, name: string, args: readonly unknown[], transferred?: object): void
  /** Returns a function that runs the procedure on the first thread. */
  onFirst<A extends unknown[], R>(name: string, procedure: (...args: A) => R): OnFirst<A, R>
  /** Like `onFirst`, for a caller that does not wait. */
  toFirst<A extends unknown[]>(name: string, procedure: (...args: A) => void): (...args: A) => void
  onOthers<A extends unknown[]>(name: string, procedure: (...args: A) => unknown): OnOthers<A>
  /** Like `onFirst`, but the procedure's `step` runs `act` on the calling thread, which gets the result or the error of `act`. */
  aroundOnFirst<A extends unknown[]>(name: string, procedure: (step: Step, ...args: A) => Promise<void>): Around<A>

  /** Resolves once all earlier calls from the other threads to this thread have begun. */
  settle(): Promise<unknown> | undefined
  /** Runs `act` while no other thread runs anything under this name. The caller serialises the work of its own thread. */
  exclusively<T>(act: () => Promise<T>, name: string): Promise<T>
  /** Like `exclusively`, for work that retries after a conflict. Work that finds no other in progress takes no lock, and so costs no call. */
  inTurn<T>(act: () => Promise<T>, name: string): Promise<T>
}

/** Lets `procedure` run `act` as its step, and returns the result of `act`. An error of `act` takes precedence over the procedure's own. */
export async function asStep<T>(act: () => Promise<T>, procedure: (step: Step) => unknown): Promise<T> {
  let outcome: Promise<T> | undefined
  try {
    await procedure(async () => void (await (outcome = act())))
    return outcome as Promise<T>
  } catch (error) {
    await outcome
    throw error
  }
}

/** The threads of a gateway that can have only one, and of a store outside a gateway. It has no state. */
export const SINGLE_THREAD: Threads = {
  index: 0,
  isFirst: true,
  shared: undefined,
  running: 1,
  mayGrow: false,
  allowGrowth() {},
  tally: privateTally,
  define() {},
  tell(thread) {
    throw new Error(`internal error: a gateway with one thread has no thread ${thread}`)
  },
  onFirst: (_name, procedure) => procedure,
  toFirst: (_name, procedure) => procedure,
  onOthers: () => () => undefined,
  aroundOnFirst:
    (_name, procedure) =>
    (act, ...args) =>
      asStep(act, (step) => procedure(step, ...args)),
  settle: () => undefined,
  exclusively: (act) => act(),
  inTurn: (act) => act(),
}

/** Returns the threads in a context or in options, where they are optional. */
export const threadsOf = ({ threads }: { readonly threads?: Threads | undefined }): Threads => threads ?? SINGLE_THREAD
