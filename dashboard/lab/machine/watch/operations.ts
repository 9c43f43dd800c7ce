// The list of recent client operations, either reported by their callers or observed on the network.
import { errorCodeOf } from '../../../../src/base/mod.ts'
import type { LabOperation } from '../../../../src/lab-contract/types.ts'
import type { Flight } from './traffic.ts'

const LISTED = 50
/** A client can abandon a request without a message, so the oldest request is dropped beyond this limit. */
const UNANSWERED_MAX = 1000

export type OperationStart = Pick<LabOperation, 'client' | 'kind' | 'object' | 'pg' | 'value'>

export class Operations {
  /** Replaced by a new array on every change. */
  list: readonly LabOperation[] = []
  readonly #nowMs: () => number
  readonly #unanswered = new Map<string, LabOperation>()
  #count = 0

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs
  }

  begin(begun: OperationStart): LabOperation {
    const operation = {
      ...begun,
      id: ++this.#count,
      outcome: 'waiting',
      error: undefined,
      startMs: this.#nowMs(),
      endMs: undefined,
    } as const
    this.list = [...this.list.slice(1 - LISTED), operation]
    return operation
  }
  end(operation: LabOperation, { error, value = operation.value }: { error?: string; value?: string }): LabOperation {
    const ended = { ...operation, outcome: error ? 'failed' : 'done', error, value, endMs: this.#nowMs() } as const
    this.list = this.list.map((one) => (one === operation ? ended : one))
    return ended
  }

  /** Records a message that was sent, delivered or lost. A resent request belongs to the same operation. */
  observe({ from, to, message: { request, answer }, end }: Flight): void {
    if (answer && end?.fate === 'delivered') this.#settle(`${to} ${answer.tid}`, answer.result < 0 ? errorCodeOf(answer.result) : undefined)
    if (!request || end || this.#unanswered.has(`${from} ${request.tid}`)) return
    const { tid, isWrite, object, pg, steps } = request
    this.#unanswered.set(`${from} ${tid}`, this.begin({ client: from, kind: isWrite ? 'write' : 'read', object, pg, value: steps }))
    const [oldest = ''] = this.#unanswered.keys()
    if (this.#unanswered.size > UNANSWERED_MAX) this.#unanswered.delete(oldest)
  }
  died(process: string): void {
    for (const [key, { client }] of this.#unanswered) if (client === process) this.#settle(key, 'ECANCELED')
  }
  #settle(key: string, error: string | undefined): void {
    const operation = this.#unanswered.get(key)
    this.#unanswered.delete(key)
    if (operation) this.end(operation, { error })
  }
}
