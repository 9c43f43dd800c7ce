// Sets V8 for programs that hold much in buffers. To be called once a program has loaded: V8 takes compiled code only from where its settings were the
// same, and Node's own modules come compiled for the usual ones. Without them each process takes 60 ms longer to start.
import { setInterval } from 'node:timers'
import { getHeapStatistics, setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import { KEEP_CODE } from './chunks/script.ts'
import { thisRuntime } from './runtime.ts'

/** For the next process, if this one found none kept. It counts once, and has to come before any flag is set. */
export const keepCompiledCode = (): void => void (process as NodeJS.EventEmitter).emit(KEEP_CODE)

/** The versions of V8 that are known to have the flags. V8 tells of one that it does not know on standard error, and has no way to ask. */
const KNOWN_V8 = { from: 13.6, to: 14.6 }
function hasKnownFlags(): boolean {
  const v8 = Number.parseFloat(process.versions.v8)
  return thisRuntime.name === 'Node' && v8 >= KNOWN_V8.from && v8 <= KNOWN_V8.to
}

/**
 * Options for a new process of this Node. What a start makes stays, so to collect meanwhile is work for nothing: from a young generation of 1 MiB V8 does
 * it five times, and then goes through the whole heap. Unlike most flags this one leaves compiled code valid.
 */
export const startupHeapOptions = (): string[] => (hasKnownFlags() ? ['--min-semi-space-size=8'] : [])

/**
 * V8 goes through the whole heap whenever 64 MiB of buffers have come, four times a second under large writes, unless they count as the heap does (other
 * versions may not be able to). With `growingPercent` heap and buffers may grow by so much of what was left of them, before it does.
 */
export function countBuffers(growingPercent?: number): void {
  keepCompiledCode()
  if (!hasKnownFlags()) return
  setFlagsFromString('--external-memory-accounted-in-global-limit')
  if (growingPercent !== undefined) setFlagsFromString(`--heap-growing-percent=${growingPercent}`)
}

/**
 * For a daemon, nearly all of whose objects end with their operation. V8 makes those of a place in the code old from their birth once it has seen most of
 * them outlive a collection, as in a burst, and seldom takes that back. Dead ones then keep what they point to alive: twice as much grows old.
 * So little is alive among the young that threads cost more to wake than they help to collect.
 */
export function tuneYoungGeneration(): void {
  if (!hasKnownFlags()) return
  setFlagsFromString('--no-allocation-site-pretenuring')
  setFlagsFromString('--no-parallel-scavenge')
}

/** V8's "memory reducer" makes its first collection 8 s after the start at the earliest. */
const REDUCER_IDLE_S = 7

/**
 * V8 shrinks its heap by itself after 8 s of rest, and loses its optimized code with that: work that comes in bursts would never get warm. For a program
 * that calls `shrinkAtRest` instead. Too late it does nothing: V8 aborts where it finds that it has made more such collections than the flag allows.
 */
export function keepCodeInPauses(): void {
  if (hasKnownFlags() && process.uptime() < REDUCER_IDLE_S) setFlagsFromString('--memory-reducer-gc-count=0')
}

/** Gives back what V8 would keep until much has come on top. It takes 0.1 to 0.3 s, and most optimized code is lost. */
export const shrinkHeap = (): void => collect({ type: 'major', execution: 'async', flavor: 'last-resort' })

let gc: ((options: object) => unknown) | undefined
function collect(options: object): void {
  if (!gc) setFlagsFromString('--expose-gc')
  gc ??= runInNewContext('gc') as NonNullable<typeof gc>
  void gc(options)
}

const BUFFERS_EVERY_MS = 100
const GARBAGE_BYTES = 48 << 20

/**
 * V8 lets unreachable buffers pile up in proportion to those in use, which would more than double a memory budget. Above `maxBytes` of buffers this
 * collects whenever 48 MiB have been added. Below that it does nothing.
 */
export function limitBufferGarbage(
  maxBytes: number,
  bufferBytes = (): number => getHeapStatistics().external_memory,
  collectNow = (): void => collect({ type: 'major', execution: 'sync' }),
): void {
  if (thisRuntime.name !== 'Node') return
  /** The least since the last collection: V8 frees buffers in the background. */
  let inUse = 0
  setInterval(() => {
    const bytes = bufferBytes()
    inUse = Math.min(inUse, bytes)
    if (bytes <= Math.max(maxBytes, inUse + GARBAGE_BYTES)) return
    collectNow()
    inUse = bufferBytes()
  }, BUFFERS_EVERY_MS).unref()
}

const POLL_MS = 2000
/** A tenth of a core. */
const IDLE_CPU_MS = POLL_MS / 10
/** Who has used more is at work, and needs its memory and its code. */
const STARTING_CPU_MS = 3000
/** Two minutes: after work a shorter rest is a pause. */
const IDLE_POLLS = 60

function usedCpuMs(): number {
  const { user, system } = process.cpuUsage()
  return (user + system) / 1000
}

/**
 * Gives back what starting took, at the first rest, unless work comes first; and what work took, after a long one. It goes by CPU: the event loop's own
 * utilization is low under a full load of small messages, too.
 */
export function shrinkAtRest(cpuMs = usedCpuMs, shrink = shrinkHeap, runtime = thisRuntime.name): void {
  if (runtime !== 'Node') return
  let before = cpuMs()
  /** When it started, or shrank last. */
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
