// Player: moves a simulator through its run, manually or automatically. Only the latest move applies, so key repeats and slider drags do
// not queue up.
import { signal } from '@preact/signals'
import { type LabAction, type LabFrame, type LabRequest, type LabRun, QUIET_MS, type Stride } from '../../../src/lab-contract/types.ts'
import { Simulator } from './simulator.ts'

/**
 * The stride of each move and how long its frame is shown. Each frame lasts `haste` times as long as the last, to speed up long exchanges.
 */
export const speeds = {
  slow: { by: 'message', stayMs: 900, haste: 1 },
  brisk: { by: 'message', stayMs: 550, haste: 0.93 },
  real: { by: { ms: 100 }, stayMs: 100, haste: 1 },
  tenfold: { by: { ms: 1000 }, stayMs: 100, haste: 1 },
} as const satisfies Record<string, { by: Stride; stayMs: number; haste: number }>
export type Speed = keyof typeof speeds

const STAY_MS_MIN = 30

/** The props of every component that shows part of a run. */
export interface RunProps {
  readonly player: Player
  readonly frame: LabFrame
}

/** Returns the step of the lesson's next chapter. */
export const nextChapter = ({ lesson, step }: LabFrame): number | undefined => lesson?.chapters.find((chapter) => chapter.step > step)?.step

export class Player {
  readonly simulator = new Simulator()
  readonly isPlaying = signal(false)
  readonly speed = signal<Speed>('brisk')
  /** The selected node. */
  readonly chosen = signal<string | undefined>(undefined)
  /** Counts message selections, so that each is scrolled into view once. */
  readonly inspections = signal(0)
  /** Incremented by each user request, which cancels the work of earlier requests. */
  #generation = 0
  #moving: Promise<unknown> | undefined

  async open(run: LabRun, toVerdict: boolean): Promise<void> {
    if ((await this.simulator.ask({ kind: 'open', run })) && toVerdict) await this.finish()
  }

  pause(): void {
    this.#generation++
    this.isPlaying.value = false
    if (this.#moving && this.simulator.progress.peek()) this.simulator.interrupt()
  }

  move(request: LabRequest): Promise<LabFrame | undefined> {
    this.pause()
    return this.#inTurn(request)
  }

  seek(step: number): Promise<unknown> {
    return this.move({ kind: 'seek', step })
  }

  /** Moves to the end of the run, or to the first violation. */
  async finish(): Promise<void> {
    const failedStep = (await this.move({ kind: 'finish' }))?.verdict?.failedStep
    if (failedStep !== undefined) await this.seek(failedStep)
  }

  /** Performs an action and plays its consequences. A newer request never cancels an action. */
  async act(action: LabAction): Promise<void> {
    this.pause()
    const wish = this.#generation
    if ((await this.simulator.ask({ kind: 'act', action })) && wish === this.#generation) await this.play()
  }

  async inspect(message: number): Promise<void> {
    this.pause()
    await this.simulator.ask({ kind: 'inspect', message })
    this.inspections.value++
  }

  toggle(): void {
    if (this.isPlaying.peek()) this.pause()
    else void this.play()
  }

  /** Plays until the next chapter, the end of the run, or until the cluster is idle. */
  async play(): Promise<void> {
    this.pause()
    const wish = this.#generation
    let frame = this.simulator.frame.peek()
    const limit = frame && nextChapter(frame)
    this.isPlaying.value = true
    for (let moves = 0; frame && wish === this.#generation; moves++) {
      const { by, stayMs, haste } = speeds[this.speed.peek()]
      const stayed = new Promise((resolve) => setTimeout(resolve, Math.max(STAY_MS_MIN, stayMs * haste ** moves)))
      const before = frame
      frame = await this.#inTurn({ kind: 'forward', by, limit })
      if (!frame || frame.step === before.step || frame.step === limit) break
      if (limit === undefined && frame.timeMs - before.timeMs >= QUIET_MS) break
      await stayed
      // A hidden tab is not rendered, so playback waits.
      if (document.hidden) await new Promise(requestAnimationFrame)
    }
    if (wish === this.#generation) this.isPlaying.value = false
  }

  /** Also returns undefined if a newer request has superseded this one. */
  async #inTurn(request: LabRequest): Promise<LabFrame | undefined> {
    const wish = this.#generation
    await this.#moving
    if (wish !== this.#generation) return undefined
    const moving = this.simulator.ask(request)
    this.#moving = moving
    const frame = await moving
    this.#moving = undefined
    return wish === this.#generation ? frame : undefined
  }
}
