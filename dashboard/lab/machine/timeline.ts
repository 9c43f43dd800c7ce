// Timeline: the steps of one run and the current position. Daemons cannot be copied or run backwards, so recent steps are cached and older
// steps are replayed:
//
//   0 ............ | cached steps ..... head | ............ lastStep
//   a new playback   immediate                 the playback continues and repeats the actions
import type { LabAction, LabShape, LabVerdict, TakenAction } from '../../../src/lab-contract/types.ts'
import { Playback } from './playback.ts'
import { checkAction, checkOrRefuse } from './runs/checks.ts'
import type { Simulation } from './runs/types.ts'
import type { Step } from './watch/watcher.ts'

export interface TimelineParts {
  readonly simulate: () => Simulation
  /** The shape of a cluster that accepts actions. */
  readonly shape: LabShape | undefined
  readonly stepsKept: number
  readonly onStep: (step: Step) => void
}

export class Timeline {
  now!: Step
  readyStep = 0
  lastStep = 0
  verdict: LabVerdict | undefined
  readonly #parts: TimelineParts
  #actions = new Map<number, TakenAction>()
  #playback: Playback

  /** Opens a timeline at the step where the simulation has booted. */
  static async open(parts: TimelineParts): Promise<Timeline> {
    const timeline = new Timeline(parts)
    await timeline.#play(() => timeline.#playback.simulation.isReady)
    timeline.readyStep = timeline.now.step
    return timeline
  }
  private constructor(parts: TimelineParts) {
    this.#parts = parts
    this.#playback = this.#newPlayback()
  }

  get actions(): TakenAction[] {
    return [...this.#actions.values()]
  }
  get mayAct(): boolean {
    return this.#parts.shape !== undefined && this.now.step >= this.readyStep
  }

  /** Moves to the first later step that satisfies `isFarEnough`, or to the end of the run. */
  async forward(isFarEnough: (step: Step) => boolean): Promise<void> {
    for (let next = this.#playback.kept(this.now.step + 1); next; next = this.#playback.kept(next.step + 1)) {
      this.now = next
      if (isFarEnough(next)) return
    }
    await this.#play(isFarEnough)
  }
  async back(isFarEnough: (step: Step) => boolean): Promise<void> {
    while (this.now.step > 0) {
      await this.seek(this.now.step - 1)
      if (isFarEnough(this.now)) return
    }
  }
  async seek(target: number, givesUp = (): boolean => false): Promise<void> {
    const kept = this.#playback.kept(target)
    if (kept) {
      this.now = kept
      return
    }
    if (target < this.#playback.head) await this.#rewind()
    await this.#play(({ step }) => step >= target || givesUp())
  }

  /** Discards all later steps and moves to the step that shows the action. @throws LabRefusal without changing anything. */
  async act(action: LabAction): Promise<void> {
    const { shape } = this.#parts
    const { step } = this.now
    checkOrRefuse(
      shape,
      'A run of "npm run sim" injects its own faults and does not accept actions.',
      '“npm run sim”的运行自带故障，不接受操作。',
    )
    checkOrRefuse(this.mayAct, 'The cluster is still booting at this step.', '在这一步，集群仍在启动。')
    const earlier = this.actions.filter((taken) => taken.step < step)
    checkAction(action, this.now, shape, earlier)
    if (step < this.#playback.head) await this.#rewind()
    this.#actions = new Map([...earlier, { step, action }].map((taken) => [taken.step, taken]))
    this.lastStep = step
    await this.seek(step + 1)
  }

  close(): Promise<void> {
    return this.#playback.close()
  }

  async #play(isFarEnough: (step: Step) => boolean): Promise<void> {
    this.now = await this.#playback.play(isFarEnough)
    this.lastStep = Math.max(this.lastStep, this.now.step)
    this.verdict ??= this.#playback.verdict
  }
  async #rewind(): Promise<void> {
    await this.#playback.close()
    this.#playback = this.#newPlayback()
  }
  #newPlayback(): Playback {
    const { simulate, stepsKept, onStep } = this.#parts
    return new Playback(simulate(), { stepsKept, onStep, actionAt: (step) => this.#actions.get(step)?.action })
  }
}
