// Playback: runs one simulation forwards on demand. Between requests, the scheduler's gate holds it just after a step.
import type { LabAction, LabVerdict } from '../../../src/lab-contract/types.ts'
import type { Simulation } from './runs/types.ts'
import { type Step, Watcher } from './watch/watcher.ts'

export interface PlaybackHost {
  readonly stepsKept: number
  actionAt(step: number): LabAction | undefined
  onStep(step: Step): void
}

export class Playback {
  /** The newest step; -1 before the first. */
  head = -1
  verdict: LabVerdict | undefined
  readonly simulation: Simulation
  readonly #host: PlaybackHost
  readonly #ring: Step[] = []
  #watcher: Watcher | undefined
  #running: Promise<void> | undefined
  #failure: unknown
  #isFarEnough: (step: Step) => boolean = () => true
  #onHeld = (): void => {}
  #release = (): void => {}
  #isClosed = false

  constructor(simulation: Simulation, host: PlaybackHost) {
    this.simulation = simulation
    this.#host = host
  }

  /** Returns undefined if the step has not been reached or is no longer cached. */
  kept(step: number): Step | undefined {
    const found = this.#ring[step % this.#host.stepsKept]
    return found?.step === step ? found : undefined
  }

  /** Runs until the first new step that satisfies `isFarEnough`, or until the end of the run. */
  async play(isFarEnough: (step: Step) => boolean): Promise<Step> {
    if (!this.verdict && !this.#failure) {
      this.#isFarEnough = isFarEnough
      await new Promise<void>((resolve) => {
        this.#onHeld = resolve
        this.#running ??= this.#run()
        this.#release()
      })
    }
    if (this.#failure) throw this.#failure
    return this.kept(this.head) as Step
  }

  /** Unwinds the run, so that its simulated world can be garbage-collected. */
  async close(): Promise<void> {
    this.#isClosed = true
    this.#release()
    await this.#running
  }

  async #run(): Promise<void> {
    try {
      const outcome = await this.simulation.run((cluster) => {
        cluster.world.scheduler.gate = () => this.#gate()
        this.#watcher = new Watcher(cluster)
        return this.#watcher
      })
      if (this.#isClosed) return
      if (!this.#watcher) throw new Error('the simulation did not create a cluster')
      this.#keep(this.#watcher.lookAtAll())
      this.verdict = { ...outcome, failedStep: this.#watcher.failedStep }
    } catch (error) {
      this.#failure = error
    }
    this.#onHeld()
  }

  #gate(): Promise<void> | undefined {
    if (this.#isClosed) throw new Error('the run is closed')
    const step = this.#watcher?.look()
    if (!step) return undefined
    this.#keep(step)
    const stops = this.#isFarEnough(step)
    // A replay also holds at each action, so that the action's microtasks finish before the next event, as in the original run.
    return stops || this.#host.actionAt(step.step) ? this.#hold(stops) : undefined
  }
  async #hold(stops: boolean): Promise<void> {
    if (stops) {
      await new Promise<void>((resolve) => {
        this.#release = resolve
        this.#onHeld()
      })
    }
    const action = this.#host.actionAt(this.head)
    if (action && !this.#isClosed) this.simulation.act?.(action)
  }
  #keep(step: Step): void {
    this.head = step.step
    this.#ring[step.step % this.#host.stepsKept] = step
    this.#host.onStep(step)
  }
}
