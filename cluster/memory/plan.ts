// Divides a machine's memory among its daemons. Each daemon has a fixed cost, and a flexible part for its caches, buffers and garbage. One
// factor scales all flexible parts, and it is 1 if the machine has no limit. A server buys further gateway threads before it raises
// the factor above 1.
import { availableParallelism } from 'node:os'
import { optionSpecs } from '../../src/base/config/options.ts'
import { type ClusterLayout, type DaemonKind, daemonsOf } from '../../src/datadir/layout.ts'
import { isInImage } from '../../src/datadir/server-folder.ts'
import { SERVER_SEMI_SPACE_MIB } from '../../src/env/node/process/memory-settings.ts'
import { thisRuntime } from '../../src/env/node/runtime.ts'
import { containerLimit } from './container.ts'

export const MIB = 1 << 20

/** Whether the daemons share one process, or each has its own. */
type Mode = 'inline' | 'processes'

/** In MiB, measured under load: code, the compiler's memory, the heap's live objects, LevelDB and threads. */
const FIXED: Readonly<Record<Mode, Readonly<Record<DaemonKind | 'machine', number>>>> = {
  inline: { machine: 75, mon: 10, osd: 30, mds: 15, rgw: 70 },
  processes: { machine: 110, mon: 32, osd: 70, mds: 25, rgw: 70 },
}
/** In MiB, at a factor of 1. */
const FLEXIBLE: Readonly<Record<DaemonKind, number>> = { mon: 0, osd: 50, mds: 30, rgw: 65 }
/** In MiB: the cost of each gateway thread after the first, and what it adds to the gateway's budget. */
const THREAD = { fixed: 35, flexible: 15, budget: 8 }
/** The OSD's one thread cannot keep more of them busy. */
export const GATEWAY_THREADS_MAX = 8
/** The young generations of a server's threads grow as long as they fit in this part of its limit. */
const YOUNG_SHARE = 1 / 7
const SEMI_SPACE_MIB_MIN = 4
const LARGER_SEMI_SPACES_MIB = [8, 16, 32]
const USUAL_SERVER_BYTES = 350 * MIB
const FACTOR_MIN = 0.25
/** Larger caches and buffers gain nothing. */
const FACTOR_MAX = 16
/** The rest of a container's limit is left for the kernel, backups and commands. */
const CONTAINER_SHARE = 0.8

/** The sizes for every daemon of a machine. */
export interface MemoryPlan {
  /** The threads of a server's gateway. Any other gateway has 1. */
  readonly gatewayThreads: number
  /** A gateway's budget for the data of requests, for all of its threads together. */
  readonly gatewayBytes: number
  /** The part of that which is in flight to the OSDs, each of which holds a copy. */
  readonly uploadBytes: number
  /** An OSD's cache of object metadata. */
  readonly onodeCacheBytes: number
  /** The objects whose state each PG keeps decoded. Without a limit, the OSD's default applies. */
  readonly cachedObjectsPerPg: number | undefined
  /** The released buffers that a thread keeps for reuse. */
  readonly spareBytes: number
  /** All arenas of a process. Each has at least 512 KiB and reserves 8 GiB of address space, so the maximum also bounds that. */
  readonly arenaBytes: number
  /** The unreachable buffers at which a gateway forces a garbage collection. */
  readonly garbageBytes: number
  /** The same for an OSD, but only under a limit, because it slows recovery. A store in memory would be collected constantly as it grows. */
  readonly osdGarbageBytes: number | undefined
  /** Half of V8's young generation, in MiB. */
  readonly semiSpaceMib: number
  /** The growth of a heap after a full collection that triggers the next. */
  readonly heapGrowingPercent: number
  /** Whether the heap shrinks after the start even if work has already begun. That discards optimised code. */
  readonly shrinksAfterStart: boolean
  /** Defaults for the options that bound memory. Without a limit, the options keep their usual defaults. */
  readonly optionDefaults: Readonly<Record<string, number>>
}

function costsOf(kinds: readonly DaemonKind[], mode: Mode): { fixedBytes: number; flexibleBytes: number } {
  const sum = (table: Readonly<Record<DaemonKind, number>>): number => kinds.reduce((total, kind) => total + table[kind], 0)
  return { fixedBytes: (FIXED[mode].machine + sum(FIXED[mode])) * MIB, flexibleBytes: sum(FLEXIBLE) * MIB }
}

/** Returns the lowest limit under which these daemons can run. */
export function leastMemoryBytes(kinds: readonly DaemonKind[], mode: Mode): number {
  const { fixedBytes, flexibleBytes } = costsOf(kinds, mode)
  return fixedBytes + FACTOR_MIN * flexibleBytes
}

/** Outside the image, other programs may share the container, so its limit never raises the sizes. */
function defaultLimit(usualBytes: number): number | undefined {
  const bytes = CONTAINER_SHARE * (containerLimit() ?? 0)
  return bytes > 0 && (bytes < usualBytes || isInImage(process.env)) ? bytes : undefined
}

/** Returns the limit that applies, and what it pays for. */
function divide(
  layout: ClusterLayout,
  mode: Mode,
  cores: number,
): { memoryBytes: number | undefined; addedThreads: number; factor: number } {
  const { fixedBytes, flexibleBytes } = costsOf(
    daemonsOf(layout).map(({ kind }) => kind),
    mode,
  )
  const gateways = layout.rgws.length
  const usable = gateways === 0 ? 0 : Math.min(cores, GATEWAY_THREADS_MAX) - 1
  const threadBytes = gateways * (THREAD.fixed + THREAD.flexible) * MIB
  const { memoryBytes = defaultLimit(fixedBytes + flexibleBytes + usable * threadBytes) } = layout
  if (memoryBytes === undefined || flexibleBytes === 0) return { memoryBytes, addedThreads: usable, factor: 1 }
  const surplus = memoryBytes - fixedBytes - flexibleBytes
  if (surplus < 0) return { memoryBytes, addedThreads: 0, factor: Math.max(FACTOR_MIN, 1 + surplus / flexibleBytes) }
  if (surplus < usable * threadBytes) return { memoryBytes, addedThreads: Math.floor(surplus / threadBytes), factor: 1 }
  const factor = 1 + (surplus - usable * threadBytes) / (flexibleBytes + usable * gateways * THREAD.flexible * MIB)
  return { memoryBytes, addedThreads: usable, factor: Math.min(FACTOR_MAX, factor) }
}

const daemonSemiSpaceMib = (factor: number): number => (factor < 0.75 ? 4 : factor < 2 ? 8 : 16)

/** @param cores the number of cores that a gateway may use. */
export function memoryPlanOf(layout: ClusterLayout, mode: Mode, cores = 1): MemoryPlan {
  const { memoryBytes, addedThreads, factor } = divide(layout, mode, cores)
  const scaled = (mib: number): number => Math.floor(mib * factor) * MIB
  // Only a full collection frees the native memory of LevelDB's iterators and batches, and the allocator keeps its peak.
  const isTight = mode === 'inline' && memoryBytes !== undefined && addedThreads === 0 && factor <= 1
  return {
    gatewayThreads: 1 + addedThreads,
    gatewayBytes: scaled(40 + THREAD.budget * addedThreads),
    uploadBytes: scaled(16 + (THREAD.budget / 2) * addedThreads),
    onodeCacheBytes: scaled(12),
    cachedObjectsPerPg: memoryBytes === undefined ? undefined : Math.floor(64 * factor),
    spareBytes: Math.min(scaled(32), 128 * MIB),
    arenaBytes: memoryBytes === undefined ? 80 * MIB : Math.min(scaled(24), 256 * MIB),
    garbageBytes: scaled(16),
    osdGarbageBytes: memoryBytes === undefined || layout.store === 'memory' ? undefined : scaled(16),
    semiSpaceMib: mode === 'inline' ? serverSemiSpaceMib(layout.memoryBytes) : daemonSemiSpaceMib(factor),
    heapGrowingPercent: isTight ? 25 : factor < 2 ? 50 : 125,
    shrinksAfterStart: isTight,
    optionDefaults:
      memoryBytes === undefined
        ? {}
        : {
            osd_client_message_size_cap_bytes: scaled(16),
            osd_min_pg_log_entries: Math.min(optionSpecs.osd_min_pg_log_entries.default, Math.floor(100 * factor)),
            mds_cache_inodes_max: Math.floor(10_000 * factor),
          },
  }
}

/** A server's gateway shares the main thread on other runtimes, on one core, and if Node's permission model forbids threads. */
export const canUseThreads = (): boolean =>
  thisRuntime.name === 'Node' && availableParallelism() > 1 && (process.permission?.has('worker') ?? true)

/** Returns half of the young generation of each of a server's threads, in MiB. @param memoryBytes the given or saved limit. */
export function serverSemiSpaceMib(memoryBytes = defaultLimit(USUAL_SERVER_BYTES), cores = availableParallelism()): number {
  if (memoryBytes === undefined || !Number.isFinite(memoryBytes)) return SERVER_SEMI_SPACE_MIB
  const heaps = 1 + Math.max(2, Math.min(cores, GATEWAY_THREADS_MAX))
  const mib = (YOUNG_SHARE * memoryBytes) / (2 * heaps * MIB)
  return LARGER_SEMI_SPACES_MIB.findLast((size) => size <= mib) ?? SEMI_SPACE_MIB_MIN
}
