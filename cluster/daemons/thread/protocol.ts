// The messages between the main thread and a gateway's thread.

import type { MessagePort } from 'node:worker_threads'
import type { Cause } from '../../../src/base/causes.ts'
import type { ErrorCode } from '../../../src/base/mod.ts'
import type { ClusterLayout } from '../../../src/datadir/layout.ts'
import type { Membership } from '../../../src/rgw/common/threads/joined.ts'
import type { S3Fault } from '../../../src/rgw/mod.ts'
import type { Faults } from '../../faults/injected.ts'
import type { Links } from '../../faults/links.ts'
import type { MemoryPlan } from '../../memory/plan.ts'

export interface ThreadSettings {
  /** Certificates in PEM format that are trusted in addition to Node's. Each thread must apply them again. */
  readonly authorities: readonly string[]
  /** The number of cores that a gateway may use. */
  readonly cores: number
  /** Whether its threads start without waiting for load. */
  readonly startsAll: boolean
}

/** Whether the gateway's first thread is the main thread. That requires a worker thread to which its connections can move under load. */
export const sharesMainThread = ({ startsAll }: ThreadSettings, { gatewayThreads }: MemoryPlan): boolean => gatewayThreads > 1 && !startsAll

/** The thread's `workerData`. */
export interface ThreadStart extends Pick<ThreadSettings, 'authorities'> {
  readonly name: string
  readonly dir: string
  readonly faults: Faults
  readonly links: Links
  readonly notice: SharedArrayBuffer | undefined
  readonly memory: MemoryPlan
  /** As they were at the gateway's start, so that a later thread behaves like the first. */
  readonly settings: Pick<ClusterLayout, 's3' | 'options'>
  /** Undefined for the only thread. */
  readonly membership: (Omit<Membership, 'ports'> & { readonly ports: readonly (MessagePort | undefined)[] }) | undefined
  /** Carries the local connections to the daemons on the main thread. */
  readonly bridge: MessagePort
}

/** A call to the daemon. The thread runs the calls in order, and answers each with `done` or `failed`. The first message is `start` instead, which is answered in the same way. */
export type ThreadCall = readonly ['stop'] | readonly ['setPaused', boolean] | readonly ['setLinks', Links] | readonly ['setFaults', Faults]

export type ThreadEvent =
  | readonly ['done']
  | readonly ['failed', code: ErrorCode, message: string, causes: readonly Cause[]]
  | readonly ['s3Fault', used: S3Fault]
  | readonly ['log', level: 'warn' | 'error', fieldsJson: string, message: string]
