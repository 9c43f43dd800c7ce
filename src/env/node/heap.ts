// V8 tuning for programs that hold a lot of data in buffers. Call these functions after the program has loaded. V8 accepts cached code only
// under the flags that it was compiled with, and Node's own modules are compiled for the defaults. Without that cached code each process
// takes 60 ms longer to start.
import { setInterval } from 'node:timers'
import { getHeapSpaceStatistics, getHeapStatistics, setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import { KEEP_CODE } from './chunks/keep-code.ts'
import { thisRuntime } from './runtime.ts'
import { pollWhileBusy } from './while-busy.ts'

let isPostponed = false

/**
 * Saves the compiled code for the next process, if it was not cached yet. Only the first call has an effect, and it must come before any
 * flag is set.
 */
export const keepCompiledCode = (): void => void (isPostponed || (process as NodeJS.EventEmitter).emit(KEEP_CODE))

/** Leaves the saving, which blocks the process for a tenth of a second, to `countBuffers` or to the program's exit. */
export function postponeKeepingCode(): void {
  isPostponed = true
}

/** The V8 versions that are known to have the flags. V8 prints a warning for an unknown flag, and offers no way to query them. */
const KNOWN_V8 = { from: 13.6, to: 14.6 }
function hasKnownFlags(): boolean {
  const v8 = Number.parseFloat(process.versions.v8)
  return thisRuntime.name === 'Node' && v8 >= KNOWN_V8.from && v8 <= KNOWN_V8.to
}

/**
 * Returns heap options for a new Node process. Objects created at startup stay alive, so collecting them is wasted work. With a young
 * generation of 1 MiB, V8 collects five times and then runs a full collection. Unlike most flags, this flag keeps cached code valid.
 */
export const startupHeapOptions = (semiSpaceMib = 8): string[] =>
  hasKnownFlags() ? [`--min-semi-space-size=${Math.min(8, semiSpaceMib)}`] : []

/**
 * Makes V8 count buffers as part of the heap, where its version supports that. Otherwise it runs a full collection after every 64 MiB of
 * buffers, which is four times per second under large writes.
 * @param growingPercent the growth of heap and buffers after a collection that triggers the next.
 */
export function countBuffers(growingPercent?: number): void {
  isPostponed = false
  keepCompiledCode()
  if (!hasKnownFlags()) return
  setFlagsFromString('--external-memory-accounted-in-global-limit')
  if (growingPercent !== undefined) setFlagsFromString(`--heap-growing-percent=${growingPercent}`)
}

let ballast: Uint8Array | undefined

/**
 * Lets this thread's buffers grow further between full collections, while its heap keeps the growth that `countBuffers` has set. V8 applies
 * that percentage to all buffers, so an untouched buffer raises the limit and uses no memory. Without it, the normal fluctuation of
 * buffers under a large download triggers four collections per second.
 */
export function addBallast(bytes: number): void {
  if (hasKnownFlags()) ballast = Buffer.allocUnsafeSlow(bytes)
}

/**
 * Tunes the young generation for a daemon, whose objects nearly all die with their operation. After a burst V8 allocates a site's objects
 * directly in the old generation, and rarely reverts that. Dead objects there keep their referents alive, which doubles promotion. Parallel
 * scavenging is disabled too, because waking threads costs more than it saves with so few live objects.
 */
export function tuneYoungGeneration(): void {
  if (!hasKnownFlags()) return
  setFlagsFromString('--no-allocation-site-pretenuring')
  setFlagsFromString('--no-parallel-scavenge')
}

/**
 * Stops the young generation from growing beyond about `maxBytes`. Under a steady load it otherwise reaches 128 MiB. V8 reads its own limit
 * only at startup, but reads the factor by which the generation grows each time.
 */
export function limitYoungGeneration(maxBytes: number): void {
  if (!hasKnownFlags()) return
  // The factor applies to all threads, so a thread that starts later must begin at its full size.
  setFlagsFromString(`--min-semi-space-size=${Math.ceil(maxBytes / 2 ** 21)}`)
  let factor = 2
  pollWhileBusy(50, () => {
    const bytes = getHeapSpaceStatistics().find(({ space_name }) => space_name === 'new_space')?.space_size ?? 0
    const wanted = bytes < maxBytes ? 2 : 1
    if (wanted === factor) return false
    setFlagsFromString(`--semi-space-growth-factor=${wanted}`)
    factor = wanted
    return true
  })
}

/** V8's "memory reducer" makes its first collection 8 s after the start at the earliest. */
const REDUCER_IDLE_S = 7

/**
 * Stops V8 from shrinking its heap after 8 idle seconds, which discards optimised code so that bursty workloads never warm up. Call
 * `shrinkAtRest` instead. A late call does nothing, because V8 aborts if it has already run more such collections than the flag allows.
 */
export function keepCodeInPauses(): void {
  if (hasKnownFlags() && process.uptime() < REDUCER_IDLE_S) setFlagsFromString('--memory-reducer-gc-count=0')
}

/** Returns unused heap memory to the system. It takes 0.1 to 0.3 s and discards most optimised code. */
export const shrinkHeap = (): void => collect({ type: 'major', execution: 'async', flavor: 'last-resort' })

let gc: ((options: object) => unknown) | undefined
function collect(options: object): void {
  if (!gc) setFlagsFromString('--expose-gc')
  gc ??= runInNewContext('gc') as NonNullable<typeof gc>
  void gc(options)
}

const BUFFERS_EVERY_MS = 100
/** The messages of an idle daemon change its buffers by less than this between two looks. */
const IDLE_CHANGE_BYTES = 256 << 10

/**
 * V8 lets unreachable buffers pile up in proportion to the buffers in use, which would more than double a memory budget. Above `maxBytes`
 * of buffers this collects whenever `garbageBytes` have been added. Below that it does nothing.
 */
export function limitBufferGarbage(
  maxBytes: number,
  garbageBytes = 48 << 20,
  bufferBytes = (): number => getHeapStatistics().external_memory - (ballast?.length ?? 0),
  collectNow = (): void => collect({ type: 'major', execution: 'sync' }),
): void {
  if (thisRuntime.name !== 'Node') return
  /** The minimum since the last collection, because V8 frees buffers in the background. */
  let inUse = 0
  let before = 0
  pollWhileBusy(BUFFERS_EVERY_MS, () => {
    const bytes = bufferBytes()
    const hasChanged = Math.abs(bytes - before) > IDLE_CHANGE_BYTES
    before = bytes
    inUse = Math.min(inUse, bytes)
    if (bytes > Math.max(maxBytes, inUse + garbageBytes)) {
      collectNow()
      inUse = bufferBytes()
    }
    return hasChanged
  })
}

const POLL_MS = 2000
/** A tenth of a core. */
const IDLE_CPU_MS = POLL_MS / 10
/** A process that has used more CPU than this is doing real work, and needs its memory and optimised code. */
const STARTING_CPU_MS = 3000
/** 100 seconds. After real work, a shorter idle period is only a pause. */
const IDLE_POLLS = 50

function usedCpuMs(): number {
  const { user, system } = process.cpuUsage()
  return (user + system) / 1000
}

/**
 * Shrinks the heap at the first idle moment after startup, unless work comes first, and after each long idle period that follows work. It
 * measures CPU time, because event loop utilisation is low even under a full load of small messages.
 */
export function shrinkAtRest(cpuMs = usedCpuMs, shrink = shrinkHeap, runtime = thisRuntime.name): void {
  if (runtime !== 'Node') return
  let before = cpuMs()
  /** The CPU time at startup or at the last shrink. */
  let since = before
  let isStarting = true
  let restedLooks = 0
  setInterval(() => {
    const now = cpuMs()
    const hasWorked = now - since > STARTING_CPU_MS
    restedLooks = now - before < IDLE_CPU_MS ? restedLooks + 1 : 0
    before = now
    if (hasWorked ? restedLooks < IDLE_POLLS : restedLooks === 0 || !isStarting) return
    isStarting = false
    restedLooks = 0
    since = now
    shrink()
  }, POLL_MS).unref()
}
