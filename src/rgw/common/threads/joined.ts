// One of several threads of a gateway. Its tallies are in shared memory, and its calls pass through a message port to each other thread.

import { NamedLocks } from '../../../env/mod.ts'
import { Link, type Port, type Procedure } from './link.ts'
import { type Around, asStep, type OnFirst, type OnOthers, type SharedState, type Step, type Threads } from './mod.ts'
import { MAY_GROW, sharedTally, type Tally, type TallyName } from './tally.ts'

export interface Membership {
  readonly index: number
  readonly shared: SharedState
  /** The port to each other thread, by its index. */
  readonly ports: readonly (Port | undefined)[]
}

export class JoinedThreads implements Threads {
  readonly index: number
  readonly isFirst: boolean
  readonly shared: SharedState
  readonly settle: OnOthers<[]>
  readonly exclusively: Around<[name: string]>
  readonly #procedures = new Map<string, Procedure>()
  readonly #locks = new NamedLocks()
  readonly #links: readonly (Link | undefined)[]
  readonly #threads: Tally
  readonly #turns: Tally
  #steps = 0

  constructor({ index, shared, ports }: Membership) {
    this.index = index
    this.isFirst = index === 0
    this.shared = shared
    this.#links = ports.map((port) => port && new Link(port, this.#procedures))
    this.#threads = this.tally('threads')
    this.#turns = this.tally('turns')
    this.settle = this.onOthers('settle', () => {})
    this.exclusively = this.aroundOnFirst('lock', (step, name: string) => this.#locks.run(name, step))
  }

  get running(): number {
    return 1 + this.#threads.get()
  }
  get mayGrow(): boolean {
    return this.#threads.get(MAY_GROW) > 0
  }
  allowGrowth(): void {
    if (!this.mayGrow) this.#threads.add(1, MAY_GROW)
  }

  tally(name: TallyName): Tally {
    return sharedTally(this.shared.tallies, name)
  }

  define(name: string, procedure: Procedure): void {
    this.#procedures.set(name, procedure)
  }
  #linkTo(thread: number): Link {
    return this.#links[thread] as Link
  }
  tell(thread: number, name: string, args: readonly unknown[], transferred?: object): void {
    this.#linkTo(thread).tell(name, args, transferred)
  }

  onFirst<A extends unknown[], R>(name: string, procedure: (...args: A) => R): OnFirst<A, R> {
    this.define(name, procedure as never)
    return this.isFirst ? procedure : (...args) => this.#linkTo(0).call(name, args) as Promise<Awaited<R>>
  }

  toFirst<A extends unknown[]>(name: string, procedure: (...args: A) => void): (...args: A) => void {
    this.define(name, procedure as never)
    return this.isFirst ? procedure : (...args) => this.tell(0, name, args)
  }

  onOthers<A extends unknown[]>(name: string, procedure: (...args: A) => unknown): OnOthers<A> {
    this.define(name, procedure as never)
    return (...args) =>
      this.running === 1 ? undefined : Promise.all(this.#links.slice(0, this.running).map((link) => link?.call(name, args)))
  }

  aroundOnFirst<A extends unknown[]>(name: string, procedure: (step: Step, ...args: A) => Promise<void>): Around<A> {
    const onFirst = this.onFirst(name, (caller: number, step: string, args: A) =>
      procedure(async () => void (await this.#linkTo(caller).call(step, [])), ...args),
    )
    return (act, ...args) =>
      asStep(act, async (step) => {
        if (this.isFirst) return procedure(step, ...args)
        const stepName = `step ${++this.#steps}`
        this.define(stepName, step)
        try {
          await onFirst(this.index, stepName, args)
        } finally {
          this.#procedures.delete(stepName)
        }
      })
  }

  inTurn<T>(act: () => Promise<T>, name: string): Promise<T> {
    return (this.#turns.add(1, name) === 0 ? act() : this.exclusively(act, name)).finally(() => this.#turns.add(-1, name))
  }
}
