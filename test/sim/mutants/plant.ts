// A planted bug, and the sources with it in them.

import type { WorkloadName } from '../job.ts'
import type { Plan } from '../plan.ts'

export interface Edit {
  readonly file: string
  readonly find: string
  readonly put: string
}
export interface Mutant extends Edit {
  readonly name: string
  /** The second defence, which would hide the bug. */
  readonly also?: Edit
  /** The kind of runs that must find it; plain objects where nothing is said. */
  readonly workload?: WorkloadName
  /** Runs in which the bug is likely to show; others are passed over, to save time. */
  readonly where?: (plan: Plan) => boolean
  /** A file of simulated tests that must find it, in place of a campaign. */
  readonly tests?: string
}

type Planting = (name: string, file: string, find: string, put: string, also?: Edit) => Mutant
export const where =
  (kind: Pick<Mutant, 'workload' | 'where' | 'tests'>): Planting =>
  (name, file, find, put, also) => ({ name, file, find, put, ...(also ? { also } : {}), ...kind })

/** The sources with the bug in them, by file. @throws Error when a place is not there exactly once: the sources have moved on, and the bug must follow. */
export function planted(read: (file: string) => string, mutant: Mutant): Map<string, string> {
  const sources = new Map<string, string>()
  for (const { file, find, put } of [mutant, ...(mutant.also ? [mutant.also] : [])] satisfies Edit[]) {
    const parts = (sources.get(file) ?? read(file)).split(find)
    if (parts.length !== 2) throw new Error(`'${mutant.name}': its place stands ${parts.length - 1} times in ${file}, not once:\n${find}`)
    sources.set(file, parts.join(put))
  }
  return sources
}
