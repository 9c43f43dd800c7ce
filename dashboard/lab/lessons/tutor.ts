// The tutor runs a lesson: it acts as a user could, waits until the cluster really is as the next chapter says, and notes the chapter there.
import {
  type LabAction,
  type LabChapter,
  type LabCopy,
  type LabMessage,
  type LabNode,
  type LabOperation,
  type LabPg,
  type LocalizedText,
  labClients,
} from '../../../src/lab-contract/types.ts'
import { checkOrRefuse } from '../machine/runs/checks.ts'
import type { Setup } from '../machine/runs/sandbox.ts'
import type { Timeline } from '../machine/timeline.ts'
import { type Scene, sceneOf } from '../machine/watch/scene.ts'
import type { Step } from '../machine/watch/watcher.ts'
import { duration } from './phrases.ts'

export interface Lesson {
  readonly setup: Setup
  readonly challenge: LocalizedText
  teach(tutor: Tutor): Promise<void>
}
type ChapterText = readonly [title: string, text: string]

export const [ALICE, BOB] = labClients
const TIMEOUT_MS = 60_000

export function expected<T>(value: T | undefined | false): T {
  checkOrRefuse(
    value,
    'With this seed the cluster goes another way than the lesson. Try another seed.',
    '使用这个种子时，集群的走向与课程不同。请换一个种子。',
  )
  return value
}

export class Tutor {
  readonly chapters: LabChapter[] = []
  readonly #timeline: Timeline
  #at: Step
  #scene: Scene | undefined
  #actedAt = 0

  constructor(timeline: Timeline) {
    this.#timeline = timeline
    this.#at = timeline.now
  }

  chapter(focus: readonly string[], { en, zh }: { readonly en: ChapterText; readonly zh: ChapterText }): void {
    this.chapters.push({ step: this.#at.step, title: { en: en[0], zh: zh[0] }, text: { en: en[1], zh: zh[1] }, focus })
  }

  // --- looking ---

  get scene(): Scene {
    if (this.#scene?.step !== this.#at.step) this.#scene = sceneOf(this.#at, false)
    return this.#scene
  }
  node(name: string): LabNode {
    return expected(this.scene.nodes.find((node) => node.name === name))
  }
  pg(id: string | undefined): LabPg {
    return expected(this.scene.pgs.find((pg) => pg.id === id))
  }
  copy(pg: string, osd: string): LabCopy | undefined {
    return this.pg(pg).copies.find((copy) => copy.osd === osd)
  }
  since(timeMs: number): string {
    return duration(this.#at.timeMs - timeMs)
  }
  /** The messages of a type since the last action. */
  sent(type: string): LabMessage[] {
    return this.scene.messages.filter((message) => message.type === type && message.sentStep > this.#actedAt)
  }

  // --- waiting ---

  /** Goes on by at least a step, until `find` finds something. */
  async until<T>(find: () => T | undefined | false): Promise<T> {
    const deadlineMs = this.#at.timeMs + TIMEOUT_MS
    await this.#timeline.forward((step) => {
      this.#at = step
      return Boolean(find()) || step.timeMs > deadlineMs
    })
    return expected(find())
  }
  async wait(ms: number): Promise<void> {
    const endMs = this.#at.timeMs + ms
    await this.until(() => this.#at.timeMs >= endMs)
  }
  /** The first such message since the last action whose summary begins so. */
  untilSent(type: string, summary = ''): Promise<LabMessage> {
    return this.until(() => this.sent(type).find((message) => message.summary.startsWith(summary)))
  }
  untilDone({ id }: LabOperation): Promise<LabOperation> {
    return this.until(() => this.#at.operations.find((operation) => operation.id === id && operation.outcome === 'done'))
  }
  /** Every PG is clean where CRUSH wants it, and nowhere else. */
  async untilClean(): Promise<void> {
    const isClean = ({ state, up, copies }: LabPg): boolean =>
      state === 'active+clean' && copies.length === up.length && copies.every(({ osd }) => up.includes(osd))
    await this.until(() => this.scene.pgs.every(isClean))
  }

  // --- acting ---

  /** @returns the time. */
  async act(action: LabAction): Promise<number> {
    this.#actedAt = this.#at.step
    await this.#timeline.act(action)
    this.#at = this.#timeline.now
    return this.#at.timeMs
  }
  /** Begins a read, a write or a command. */
  async begin(action: LabAction): Promise<LabOperation> {
    await this.act(action)
    return expected(this.#at.operations.at(-1))
  }
  /** Alice writes, and has her answer. */
  async write(object: string, value: string): Promise<LabOperation> {
    return this.untilDone(await this.begin({ kind: 'write', client: ALICE, object, value }))
  }
  /** Bob reads, and has his answer. */
  async read(object: string): Promise<LabOperation> {
    return this.untilDone(await this.begin({ kind: 'read', client: BOB, object }))
  }
  async fill(objects: number): Promise<LabOperation[]> {
    const writes: LabOperation[] = []
    for (let n = 1; n <= objects; n++) writes.push(await this.write(`photo-${n}`, `picture ${n}`))
    return writes
  }
  /** Cuts these off from all others. @returns the time. */
  isolate(island: readonly string[]): Promise<number> {
    const others = this.scene.nodes.map(({ name }) => name).filter((name) => !island.includes(name))
    return this.act({ kind: 'partition', groups: [others, island] })
  }
}
