// Applies a memory plan to a process or thread that exists only to run daemons. A program that embeds a cluster keeps its own settings.
import { setInterval } from 'node:timers'
import { freeIdleSpares, limitSpareArenas, limitSpares } from '../../src/base/mod.ts'
import {
  addBallast,
  countBuffers,
  keepCodeInPauses,
  limitBufferGarbage,
  limitDigestThreads,
  tuneYoungGeneration,
} from '../../src/env/node/mod.ts'
import type { MemoryPlan } from './plan.ts'

const SPARES_KEPT_MS = 500

/** Sets V8's flags, which apply to all threads. They stop the caching of compiled code, so call this after the startup. */
export function tuneHeap(plan: MemoryPlan): void {
  countBuffers(plan.heapGrowingPercent)
  keepCodeInPauses()
  tuneYoungGeneration()
}

/** Limits the buffers of the current thread. */
export function limitBuffers(plan: MemoryPlan, hasGateway: boolean): void {
  limitSpares(plan.spareBytes)
  limitSpareArenas(plan.spareArenaBytes)
  setInterval(freeIdleSpares, SPARES_KEPT_MS).unref()
  addBallast(Math.floor((100 * plan.spareBytes * 1.5) / plan.heapGrowingPercent))
  if (!hasGateway) return
  limitDigestThreads(plan.digestThreads)
  limitBufferGarbage(plan.gatewayBytes + plan.spareBytes / 2 + plan.garbageBytes, plan.garbageBytes)
}
