// Experiment: an open run, with its timeline, its lesson if it has one, and the user's actions.
import type { LabAction, LabChapter, LabLesson, LabOrigin, LabRun } from '../../src/lab-contract/types.ts'
import { cardOf } from './lessons/catalogue.ts'
import { lessons } from './lessons/mod.ts'
import { Tutor } from './lessons/tutor.ts'
import { checkOrRefuse, checkShape } from './machine/runs/checks.ts'
import { Sandbox, type Setup } from './machine/runs/sandbox.ts'
import { workloadOf } from './machine/runs/workload.ts'
import { Timeline, type TimelineParts } from './machine/timeline.ts'

export interface ExperimentHost extends Pick<TimelineParts, 'stepsKept' | 'onStep'> {
  readonly isInterrupted: () => boolean
}

export function checkStep(step: number): void {
  checkOrRefuse(Number.isSafeInteger(step) && step >= 0, 'The step must be a non-negative integer.', '步数须为非负整数。')
}

async function partsOf(origin: LabOrigin): Promise<Pick<TimelineParts, 'simulate' | 'shape'>> {
  checkOrRefuse(Number.isSafeInteger(origin.seed) && origin.seed >= 0, 'The seed must be a non-negative integer.', '种子须为非负整数。')
  if (origin.kind === 'sim') {
    const workload = await workloadOf(origin)
    return { simulate: () => workload, shape: undefined }
  }
  const shape: Setup = origin.kind === 'lesson' ? lessons[origin.lesson].setup : origin
  checkShape(shape)
  const service = await shape.service?.()
  return { simulate: () => new Sandbox(origin.seed, shape, service), shape }
}

export class Experiment {
  readonly timeline: Timeline
  readonly #origin: LabOrigin
  #chapters: readonly LabChapter[] = []
  /** Actions before this step are the lesson's. */
  #ownFrom = Number.POSITIVE_INFINITY

  /** @throws LabRefusal */
  static async open(run: LabRun, host: ExperimentHost): Promise<Experiment> {
    checkStep(run.step ?? 0)
    const isInOrder = run.actions.every(({ step }, i) => Number.isSafeInteger(step) && step > (run.actions[i - 1]?.step ?? -1))
    checkOrRefuse(isInOrder, 'The actions must be sorted by step.', '操作没有按步数排列。')
    const experiment = new Experiment(run.origin, await Timeline.open({ ...host, ...(await partsOf(run.origin)) }))
    try {
      await experiment.#repeat(run, host.isInterrupted)
    } catch (error) {
      await experiment.timeline.close()
      throw error
    }
    return experiment
  }
  private constructor(origin: LabOrigin, timeline: Timeline) {
    this.#origin = origin
    this.timeline = timeline
  }

  async #repeat({ origin, actions, step }: LabRun, isInterrupted: () => boolean): Promise<void> {
    const { timeline } = this
    if (origin.kind === 'lesson') {
      const tutor = new Tutor(timeline)
      await lessons[origin.lesson].teach(tutor)
      this.#chapters = tutor.chapters
    }
    for (const taken of actions) {
      await timeline.seek(taken.step, isInterrupted)
      if (isInterrupted()) return
      await this.act(taken.action)
    }
    await timeline.seek(step ?? this.lesson?.chapters[0]?.step ?? timeline.readyStep, isInterrupted)
  }

  async act(action: LabAction): Promise<void> {
    const { step } = this.timeline.now
    await this.timeline.act(action)
    this.#ownFrom = Math.min(this.#ownFrom, step)
  }

  get run(): LabRun {
    const { actions, now } = this.timeline
    return { origin: this.#origin, actions: actions.filter(({ step }) => step >= this.#ownFrom), step: now.step }
  }
  get partition(): readonly (readonly string[])[] {
    const { actions, now } = this.timeline
    const last = actions.findLast(({ step, action }) => step < now.step && (action.kind === 'partition' || action.kind === 'heal'))
    return last?.action.kind === 'partition' ? last.action.groups : []
  }
  get lesson(): LabLesson | undefined {
    if (this.#origin.kind !== 'lesson') return undefined
    const id = this.#origin.lesson
    const chapters = this.#chapters.filter(({ step }) => step <= this.#ownFrom)
    const chapter = chapters.slice(0, -1).filter(({ step }) => step < this.timeline.now.step).length
    return { ...cardOf(id), chapters, chapter, isTakenOver: Number.isFinite(this.#ownFrom), challenge: lessons[id].challenge }
  }
}
