// LabMachine: serves the requests of src/lab-contract/types.ts by running the production daemons on the simulator. It needs no DOM.

import { Lock } from '../../src/env/mod.ts'
import {
  type LabFrame,
  type Laboratory,
  type LabProgress,
  type LabRequest,
  type LabRun,
  QUIET_MS,
  type Stride,
} from '../../src/lab-contract/types.ts'
import { checkStep, Experiment } from './experiment.ts'
import { checkOrRefuse } from './machine/runs/checks.ts'
import { detailOf, sceneOf } from './machine/watch/scene.ts'
import type { Step } from './machine/watch/watcher.ts'

/** The number of recent steps that can be revisited without a replay. */
const STEPS_KEPT = 20_000
const STEPS_PER_PROGRESS = 1000

export class LabMachine implements Laboratory {
  readonly #onProgress: ((progress: LabProgress) => void) | undefined
  readonly #stepsKept: number
  #experiment: Experiment | undefined
  readonly #lock = new Lock()
  #showsRoutine = false
  #inspected: number | undefined
  /** Requests are numbered so that an interruption applies to all earlier requests. */
  #requests = 0
  #serving = 0
  #interruptedUpTo = 0
  #stepsSinceRequest = 0

  constructor(onProgress?: (progress: LabProgress) => void, stepsKept = STEPS_KEPT) {
    this.#onProgress = onProgress
    this.#stepsKept = stepsKept
  }

  handle(request: LabRequest): Promise<LabFrame> {
    const number = ++this.#requests
    return this.#lock.run(async () => {
      this.#serving = number
      this.#stepsSinceRequest = 0
      if (request.kind === 'open') await this.#open(request.run)
      const experiment = this.#experiment
      checkOrRefuse(experiment, 'No run is open.', '尚未打开任何运行。')
      await this.#serve(experiment, request)
      return this.#frameOf(experiment)
    })
  }
  interrupt(): void {
    this.#interruptedUpTo = this.#requests
  }
  close(): Promise<void> {
    this.interrupt()
    return this.#lock.run(() => this.#replace(undefined))
  }

  readonly #isInterrupted = (): boolean => this.#serving <= this.#interruptedUpTo

  async #open(run: LabRun): Promise<void> {
    const onStep = ({ step, timeMs }: Step): void => {
      if (++this.#stepsSinceRequest % STEPS_PER_PROGRESS === 0) this.#onProgress?.({ step, timeMs })
    }
    await this.#replace(await Experiment.open(run, { stepsKept: this.#stepsKept, onStep, isInterrupted: this.#isInterrupted }))
  }
  async #replace(experiment: Experiment | undefined): Promise<void> {
    await this.#experiment?.timeline.close()
    this.#experiment = experiment
    this.#inspected = undefined
  }

  async #serve(experiment: Experiment, request: LabRequest): Promise<void> {
    const { timeline } = experiment
    switch (request.kind) {
      case 'forward':
      case 'back': {
        const { kind, by, limit } = request
        const from = timeline.now
        const isAtLimit = ({ step }: Step): boolean => limit !== undefined && (kind === 'forward' ? step >= limit : step <= limit)
        if (isAtLimit(from)) return
        return timeline[kind]((to) => isAtLimit(to) || this.#isStride(by, from, to) || this.#isInterrupted())
      }
      case 'seek':
        checkStep(request.step)
        return timeline.seek(request.step, this.#isInterrupted)
      case 'finish':
        return timeline.seek(experiment.run.origin.kind === 'sim' ? Number.MAX_SAFE_INTEGER : timeline.lastStep, this.#isInterrupted)
      case 'act':
        // The action discards later messages, and their IDs are reused.
        if (this.#inspected !== undefined && !detailOf(timeline.now, this.#inspected)) this.#inspected = undefined
        return experiment.act(request.action)
      case 'show':
        this.#showsRoutine = request.routine
        return
      case 'inspect':
        this.#inspected = request.message
    }
  }

  #isStride(by: Stride, from: Step, to: Step): boolean {
    const passedMs = Math.abs(to.timeMs - from.timeMs)
    if (typeof by === 'object') return passedMs >= (by.ms || 0)
    const { movedAt } = this.#showsRoutine ? to.all : to.notable
    return to.hasEvent || (by === 'message' && movedAt === to.step) || passedMs >= QUIET_MS
  }

  #frameOf({ timeline, run, partition, lesson }: Experiment): LabFrame {
    const { now, readyStep, lastStep, mayAct, verdict } = timeline
    const showsRoutine = this.#showsRoutine
    const inspected = this.#inspected === undefined ? undefined : detailOf(now, this.#inspected)
    return { ...sceneOf(now, showsRoutine), run, readyStep, lastStep, mayAct, showsRoutine, partition, inspected, lesson, verdict }
  }
}
