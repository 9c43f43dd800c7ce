// Checks a machine's memory limit at the start of a cluster, and saves it in the layout.
import type { ClusterLayout, DaemonKind } from '../../src/datadir/layout.ts'
import { daemonsOf } from '../../src/datadir/layout.ts'
import { type ClusterOptions, invalid } from '../config/options.ts'
import { containerLimit, ignoreContainerLimit } from './container.ts'
import { leastMemoryBytes, MIB } from './plan.ts'

interface Need {
  readonly daemons: number
  readonly leastMib: number
}

function needOf(layout: ClusterLayout, { mode = 'inline' }: ClusterOptions, newOsds: number): Need {
  const kinds = [...daemonsOf(layout).map(({ kind }) => kind), ...Array<DaemonKind>(newOsds).fill('osd')]
  return { daemons: kinds.length, leastMib: Math.ceil(leastMemoryBytes(kinds, mode) / MIB) }
}

/** Returns a sentence if the kernel may kill the daemons. */
function containerShortage({ memoryBytes = 0 }: ClusterLayout, { daemons, leastMib }: Need): string | undefined {
  const bytes = containerLimit() ?? Number.POSITIVE_INFINITY
  const start = `the container's memory limit of ${Math.floor(bytes / MIB)} MiB is too low for`
  if (bytes < leastMib * MIB)
    return `${start} its ${daemons} daemons, which need ${leastMib} MiB and may be killed: raise it, or run fewer daemons`
  if (bytes < memoryBytes)
    return `${start} --memory ${Math.ceil(memoryBytes / MIB)}M, so the daemons may be killed: raise it, or lower --memory`
  return undefined
}

/** Returns a sentence if the limit is too low for the machine's daemons. */
function shortage({ memoryBytes }: ClusterLayout, { daemons, leastMib }: Need): string | undefined {
  if (memoryBytes === undefined || memoryBytes >= leastMib * MIB) return undefined
  const limit = memoryBytes < MIB ? `${memoryBytes} bytes` : `${Math.floor(memoryBytes / MIB)} MiB`
  return `the memory limit of ${limit} is too low for the ${daemons} daemons of this machine, which need ${leastMib} MiB: raise it (--memory ${leastMib}M), remove it (--memory none), or run fewer daemons`
}

/** @param newOsds the number of OSDs that this start adds later. @throws SepiolaError EINVAL if a new limit is too low. */
export function withMemoryLimit(layout: ClusterLayout, asked: ClusterOptions, newOsds = 0): ClusterLayout {
  const { memoryBytes: before, ...rest } = layout
  const { memoryBytes = before } = asked
  if (memoryBytes === before) return layout
  if (memoryBytes === Number.POSITIVE_INFINITY) {
    ignoreContainerLimit()
    return rest
  }
  if (!Number.isSafeInteger(memoryBytes) || (memoryBytes as number) < 0)
    throw invalid(`option 'memoryBytes' must be a whole number of bytes, or Infinity for no limit, not ${memoryBytes}`)
  const next = { ...layout, memoryBytes: memoryBytes as number }
  const why = shortage(next, needOf(next, asked, newOsds))
  if (why) throw invalid(why)
  return next
}

/** Daemons may have been added since the limit was set. That must not keep a machine from starting, so it is only reported. */
export function memoryNotes(layout: ClusterLayout, asked: ClusterOptions, newOsds: number): string[] {
  const need = needOf(layout, asked, newOsds)
  return [shortage(layout, need), containerShortage(layout, need)].filter((why) => why !== undefined)
}
