// Player: moves a simulator along its run, by hand or by itself. Only the newest wish counts, so a held key or a dragged slider piles nothing up.
import { signal } from '@preact/signals'
import { type LabAction, type LabFrame, type LabRequest, type LabRun, QUIET_MS, type Stride } from '../../../src/lab-contract/types.ts'
import { Simulator } from './simulator.ts'

/** How far each move goes, and how long its frame stays. Each stays `haste` times as long as the last, so that no exchange drags on. */
export const speeds = {
  slow: { by: 'message', stayMs: 900, haste: 1 },
  brisk: { by: 'message', stayMs: 550, haste: 0.93 },
  real: { by: { ms: 100 }, stayMs: 100, haste: 1 },
  tenfold: { by: { ms: 1000 }, stayMs: 100, haste: 1 },
} as const satisfies Record<string, { by: Stride; stayMs: number; haste: number }>
export type Speed = keyof typeof speeds

const STAY_MS_MIN = 30

/** The props of whatever shows a part of a run. */
export interface RunProps {
  readonly player: Player
  readonly frame: LabFrame
}

/** Where a lesson stops next. */
export const nextChapter = ({ lesson, step }: LabFrame): number | undefined => lesson?.chapters.find((chapter) => chapter.step > step)?.step

export class Player {
  readonly simulator = new Simulator()
  readonly isPlaying = signal(false)
  readonly speed = signal<Speed>('brisk')
  /** The node that was clicked. */
  readonly chosen = signal<string | undefined>(undefined)
  /** Counts the messages that were clicked: each is scrolled into view once. */
  readonly inspections = signal(0)
  /** Counts wishes: what an earlier one began ends. */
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

  /** To the end, or to what went wrong. */
  async finish(): Promise<void> {
    const failedStep = (await this.move({ kind: 'finish' }))?.verdict?.failedStep
    if (failedStep !== undefined) await this.seek(failedStep)
  }

  /** Acts, and plays what follows from it. An action never gives way to a newer wish. */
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

  /** Up to the next chapter, the end of the run, or until nothing happens any more. */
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
      // A hidden page is not drawn, so its run waits.
      if (document.hidden) await new Promise(requestAnimationFrame)
    }
    if (wish === this.#generation) this.isPlaying.value = false
  }

  /** Undefined also where a newer wish has come meanwhile. */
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
