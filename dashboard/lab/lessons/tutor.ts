// Tutor: runs a lesson. It performs user actions, waits until the cluster reaches the state of the next chapter, and records the chapter
// there.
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
import { flightsOf } from '../machine/watch/traffic.ts'
import type { Step } from '../machine/watch/watcher.ts'
import { duration } from './phrases.ts'

export interface Lesson {
  readonly setup: Setup
  readonly challenge: LocalizedText
  teach(tutor: Tutor): Promise<void>
}
/** A request for a RADOS object, as it appeared on the network. */
interface ObjectRequest {
  readonly object: string
  readonly pg: string
  readonly osd: string
}
type ChapterText = readonly [title: string, text: string]

export const [ALICE, BOB] = labClients
const TIMEOUT_MS = 60_000

export function expected<T>(value: T | undefined | false): T {
  checkOrRefuse(
    value,
    'With this seed, the cluster does not behave as the lesson expects. Try another seed.',
    '使用这个种子时，集群的行为与课程预期不符。请换一个种子。',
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

  // --- inspecting ---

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
  /** The requests of a node since the last action, for objects whose name contains `part`. */
  requests(from: string, part: string): ObjectRequest[] {
    return flightsOf(this.#at.notable).flatMap(({ message: { request }, sent, ...flight }) =>
      flight.from === from && sent.step > this.#actedAt && request?.object.includes(part) ? [{ ...request, osd: flight.to }] : [],
    )
  }

  // --- waiting ---

  /** Advances by at least one step, until `find` returns a value. */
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
  /** Waits for the first message since the last action that has this type and summary prefix. */
  untilSent(type: string, summary = ''): Promise<LabMessage> {
    return this.until(() => this.sent(type).find((message) => message.summary.startsWith(summary)))
  }
  untilRequest(from: string, part: string): Promise<ObjectRequest> {
    return this.until(() => this.requests(from, part)[0])
  }
  untilDone({ id }: LabOperation): Promise<LabOperation> {
    return this.until(() => this.#at.operations.find((operation) => operation.id === id && operation.outcome === 'done'))
  }
  /** Waits until every PG is clean and has replicas only on its up set. */
  async untilClean(): Promise<void> {
    const isClean = ({ state, up, copies }: LabPg): boolean =>
      state === 'active+clean' && copies.length === up.length && copies.every(({ osd }) => up.includes(osd))
    await this.until(() => this.scene.pgs.every(isClean))
  }

  // --- acting ---

  /** Performs an action. @returns the virtual time. */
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
  /** Writes as Alice and waits for the reply. */
  async write(object: string, value: string): Promise<LabOperation> {
    return this.untilDone(await this.begin({ kind: 'write', client: ALICE, object, value }))
  }
  /** Reads as Bob and waits for the reply. */
  async read(object: string): Promise<LabOperation> {
    return this.untilDone(await this.begin({ kind: 'read', client: BOB, object }))
  }
  async fill(objects: number): Promise<LabOperation[]> {
    const writes: LabOperation[] = []
    for (let n = 1; n <= objects; n++) writes.push(await this.write(`photo-${n}`, `picture ${n}`))
    return writes
  }
  /** Partitions these nodes from all other nodes. @returns the virtual time. */
  isolate(island: readonly string[]): Promise<number> {
    const others = this.scene.nodes.map(({ name }) => name).filter((name) => !island.includes(name))
    return this.act({ kind: 'partition', groups: [others, island] })
  }
}
