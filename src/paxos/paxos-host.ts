// PaxosHost: the interface that Paxos needs from the node that runs it.
import type { PaxosMessage, PersistWrite, Send } from './types.ts'

export type PaxosDeadline = 'collect' | 'accept' | 'renew' | 'guard' | 'lease'

export interface PaxosHost {
  readonly now: number
  readonly epoch: number
  readonly quorum: readonly number[]
  send(to: number, message: PaxosMessage): void
  persist(write: PersistWrite, sync: boolean, whenDurable: readonly Send[], token?: number): void
  setDeadline(name: PaxosDeadline, at: number | undefined): void
  /** Extends the timeout of a step that waits for syncs, if the disks are slow. */
  withSyncs(timeoutMs: number): number
  isDead(rank: number): boolean
  /**
   * Clears the set of dead peers. This monitor may have missed a term in which one of them returned and got a lease, so their ports must
   * refuse a connection again.
   */
  forgetDead(): void
  onWriteable(): void
  onReadable(): void
  /** Leaves the term. `silent` are the monitors that ended it by not answering in time. */
  bootstrap(reason: string, silent?: readonly number[]): void
}
