// Applies a memory plan to a process or thread that exists only to run daemons. A program that embeds a cluster keeps its own settings.
import { setInterval } from 'node:timers'
import { dropIdleSlots, freeIdleSpares, limitArenas, limitSlots, limitSpares } from '../../src/base/mod.ts'
import type { DaemonKind } from '../../src/datadir/layout.ts'
import {
  addBallast,
  countBuffers,
  keepCodeInPauses,
  limitBufferGarbage,
  pollWhileBusy,
  shrinkHeap,
  tuneYoungGeneration,
} from '../../src/env/node/mod.ts'
import type { MemoryPlan } from './plan.ts'

const SPARES_KEPT_MS = 500
/** Two periods end before an idle daemon shrinks its heap, which frees the slots. */
const SLOTS_KEPT_MS = 40_000

/** Sets V8's flags, which apply to all threads. They stop the caching of compiled code, so call this after the startup. */
export function tuneHeap(plan: MemoryPlan): void {
  countBuffers(plan.heapGrowingPercent)
  keepCodeInPauses()
  tuneYoungGeneration()
  // Until its next full collection, V8 still lets the heap triple. It keeps the pages of that peak as long as the process is busy.
  if (plan.shrinksAfterStart) shrinkHeap()
}

interface ThreadTraits {
  /** Large data is in arenas, so few other buffers are worth keeping. */
  readonly hasArenas?: boolean
  /** The process runs daemons on other threads too. */
  readonly hasOtherHeaps?: boolean
}

/**
 * Limits the buffers of the current thread.
 * @param kind the daemon on this thread that handles the most data.
 */
export function limitBuffers(plan: MemoryPlan, kind: DaemonKind, { hasArenas = false, hasOtherHeaps = false }: ThreadTraits): void {
  const threads = kind === 'rgw' ? plan.gatewayThreads : 1
  const spareBytes = Math.floor(plan.spareBytes / (hasArenas ? 4 : threads))
  limitSpares(spareBytes)
  limitArenas(plan.arenaBytes)
  pollWhileBusy(SPARES_KEPT_MS, freeIdleSpares)
  // A server with several heaps cannot afford the garbage that a ballast allows in each. Its large data is in slots.
  if (!hasOtherHeaps) addBallast(Math.floor((100 * plan.spareBytes * 1.5) / plan.heapGrowingPercent))
  const { osdGarbageBytes } = plan
  if (kind === 'osd' && osdGarbageBytes)
    limitBufferGarbage(spareBytes + (hasArenas ? plan.arenaBytes : plan.uploadBytes) + osdGarbageBytes, osdGarbageBytes)
  if (kind !== 'rgw') return
  limitSlots(plan.gatewayBytes / threads)
  setInterval(dropIdleSlots, SLOTS_KEPT_MS).unref()
  limitBufferGarbage((plan.gatewayBytes + plan.spareBytes / 2) / threads + plan.garbageBytes, plan.garbageBytes)
}
