// The threads of a server's gateway, as one of them sees them (docs/internals/messenger.md). Two mechanisms make them one gateway: tallies,
// which requests read, and calls, for rare work that must happen in one place or in all.
//
// Every thread constructs the same components, so each defines a procedure under the same name. Arguments and results are cloned. In a
// gateway with one thread, a tally is private and a procedure is a plain function.
import { reportedElsewhere } from '../../../base/mod.ts'
import { Link, type Port, type Procedure } from './link.ts'
import { MAY_GROW, privateTally, sharedTally, type Tally, type TallyName } from './tally.ts'

export type { Tally, TallyName }

/** What all threads of a gateway receive. */
export interface SharedState {
  readonly tallies: SharedArrayBuffer
  readonly budget: SharedArrayBuffer
  /** The most threads that serve a streak of small requests (demand.ts). */
  readonly smallThreads: number
  /** One number: the latest sequencer of an event. */
  readonly sequencer: BigInt64Array
  /** Lets any thread resume a TLS session. */
  readonly ticketKeys: Uint8Array
  /** The start of the gateway, on the monotonic clock. */
  readonly startedMs: number
}
export interface Membership {
  readonly index: number
  readonly shared: SharedState
  /** The port to each other thread, by its index. */
  readonly ports: readonly (Port | undefined)[]
}

type Step = () => Promise<void>

class GatewayThreads {
  index = 0
  /** Undefined if the gateway can have only one thread. */
  shared: SharedState | undefined
  readonly #procedures = new Map<string, Procedure>()
  readonly #locks = new Map<string, Promise<unknown>>()
  #links: readonly (Link | undefined)[] = []
  #threads = privateTally()
  #turns = privateTally()
  #steps = 0

  /** Call it before the thread constructs its gateway. */
  join({ index, shared, ports }: Membership): void {
    this.index = index
    this.shared = shared
    this.#links = ports.map((port) => port && new Link(port, this.#procedures))
    this.#threads = this.tally('threads')
    this.#turns = this.tally('turns')
    this.settle = this.onOthers('settle', () => {})
    this.exclusively = this.aroundOnFirst('lock', (step, name: string) => this.#locked(name, step))
  }

  /** The first thread has the port, the background work, and the state that must exist once. */
  get isFirst(): boolean {
    return this.index === 0
  }
  /** The number of threads that serve clients now. */
  get running(): number {
    return 1 + this.#threads.get()
  }
  /** Whether further threads may have been started. */
  get mayGrow(): boolean {
    return this.#threads.get(MAY_GROW) > 0
  }
  allowGrowth(): void {
    if (this.shared && !this.mayGrow) this.#threads.add(1, MAY_GROW)
  }

  tally(name: TallyName): Tally {
    return this.shared ? sharedTally(this.shared.tallies, name) : privateTally()
  }

  /** A later definition replaces an earlier one, as when the gateway has reconnected. */
  define(name: string, procedure: Procedure): void {
    if (this.shared) this.#procedures.set(name, procedure)
  }
  linkTo(index: number): Link {
    return this.#links[index] as Link
  }

  /** Returns a function that runs the procedure on the first thread. */
  onFirst<A extends unknown[], R>(name: string, procedure: (...args: A) => R): (...args: A) => R | Promise<Awaited<R>> {
    this.define(name, procedure as never)
    return this.isFirst ? procedure : (...args) => this.linkTo(0).call(name, args) as Promise<Awaited<R>>
  }

  /** Like `onFirst`, for a caller that does not wait. */
  toFirst<A extends unknown[]>(name: string, procedure: (...args: A) => void): (...args: A) => void {
    this.define(name, procedure as never)
    return this.isFirst ? procedure : (...args) => this.linkTo(0).tell(name, args)
  }

  /** Returns a function that runs the procedure on all other threads. It returns undefined if there are none. */
  onOthers<A extends unknown[]>(name: string, procedure: (...args: A) => unknown): (...args: A) => Promise<unknown> | undefined {
    this.define(name, procedure as never)
    return (...args) =>
      this.running === 1 ? undefined : Promise.all(this.#links.slice(0, this.running).map((link) => link?.call(name, args)))
  }

  /** Like `onFirst`, but the procedure's `step` runs `act` on the calling thread, which gets the result or the error of `act`. */
  aroundOnFirst<A extends unknown[]>(name: string, procedure: (step: Step, ...args: A) => Promise<void>) {
    const onFirst = this.onFirst(name, (caller: number, step: string, args: A) =>
      procedure(async () => void (await this.linkTo(caller).call(step, [])), ...args),
    )
    return async <T>(act: () => Promise<T>, ...args: A): Promise<T> => {
      let outcome: Promise<T> | undefined
      const step: Step = async () => void (await (outcome = act()))
      const stepName = `step ${++this.#steps}`
      this.define(stepName, step)
      try {
        await (this.isFirst ? procedure(step, ...args) : onFirst(this.index, stepName, args))
        return outcome as Promise<T>
      } catch (error) {
        await outcome
        throw error
      } finally {
        this.#procedures.delete(stepName)
      }
    }
  }

  /** Resolves once all earlier calls from the other threads to this thread have begun. */
  settle: () => Promise<unknown> | undefined = () => undefined

  /** Runs `act` while no other thread runs anything under this name. The caller serialises the work of its own thread. */
  exclusively: <T>(act: () => Promise<T>, name: string) => Promise<T> = (act) => act()

  /** Like `exclusively`, for work that retries after a conflict. Work that finds no other in progress takes no lock, and so costs no call. */
  inTurn<T>(act: () => Promise<T>, name: string): Promise<T> {
    if (!this.shared) return act()
    return (this.#turns.add(1, name) === 0 ? act() : this.exclusively(act, name)).finally(() => this.#turns.add(-1, name))
  }

  #locked(name: string, step: Step): Promise<void> {
    const turn = Promise.resolve(this.#locks.get(name)).then(step)
    const end: Promise<unknown> = turn.catch(reportedElsewhere).then(() => this.#locks.get(name) === end && this.#locks.delete(name))
    this.#locks.set(name, end)
    return turn
  }
}

/** Each thread has its own instance of a module, and a thread that has joined others runs nothing but their gateway. */
export const threads = new GatewayThreads()
