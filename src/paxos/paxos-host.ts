// PaxosHost: all that Paxos asks of the node that runs it.
import type { PaxosMessage, PersistWrite, Send } from './types.ts'

export type PaxosDeadline = 'collect' | 'accept' | 'renew' | 'guard' | 'lease'

export interface PaxosHost {
  readonly now: number
  readonly epoch: number
  readonly quorum: readonly number[]
  send(to: number, message: PaxosMessage): void
  persist(write: PersistWrite, sync: boolean, whenDurable: readonly Send[], token?: number): void
  setDeadline(name: PaxosDeadline, at: number | undefined): void
  isDead(rank: number): boolean
  /** There may have been a reign without this monitor, in which one that it holds for dead was back and got a lease. Their ports must refuse anew. */
  forgetDead(): void
  onWriteable(): void
  onReadable(): void
  bootstrap(reason: string): void
}
