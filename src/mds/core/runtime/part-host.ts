// PartHost: the clock, event numbers and transactions that every part of the core can use. Each part declares its further dependencies in
// its own host interface.

import type { Time } from '../format/records.ts'
import type { Txn } from '../metadata/txn.ts'
import type { Effect, ServingState } from './effects.ts'

export interface PartHost {
  readonly state: ServingState
  /** The cluster's format. */
  readonly format: number
  readonly monoMs: number
  /** `seq` is the newest event, and `durable` is the newest event in the journal. */
  readonly seq: number
  readonly durable: number
  now(): Time
  /** Begins a transaction. `by` is the session that would replay it after a crash. */
  begin(op: string, by?: number): Txn
  /** Makes a change in the current transaction, or in a new transaction if there is none. */
  change(op: string, make: (txn: Txn) => void, by?: number): void
  emit(effect: Effect): void
  log(level: 'info' | 'warn', text: string): void
}
