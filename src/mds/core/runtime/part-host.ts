// PartHost: the time, the journal's numbers and changes, on which every part of the core may count. What else a part needs of the others it lists itself.

import type { Time } from '../format/records.ts'
import type { Txn } from '../metadata/txn.ts'
import type { Effect, ServingState } from './effects.ts'

export interface PartHost {
  readonly state: ServingState
  readonly monoMs: number
  /** The newest event, and the newest that is in the journal. */
  readonly seq: number
  readonly durable: number
  now(): Time
  /** A change of its own. `by`: the session that would ask for it again after a crash. */
  begin(op: string, by?: number): Txn
  /** As a part of the change under way, or as one of its own. */
  change(op: string, make: (txn: Txn) => void, by?: number): void
  emit(effect: Effect): void
  log(level: 'info' | 'warn', text: string): void
}
