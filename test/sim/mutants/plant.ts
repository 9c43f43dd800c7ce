// The definition of a mutant, and the function that applies it to the sources.

import type { WorkloadName } from '../job.ts'
import type { Plan } from '../plan.ts'

export interface Edit {
  readonly file: string
  readonly find: string
  readonly put: string
}
export interface Mutant extends Edit {
  readonly name: string
  /** A second edit, which disables another safeguard that would hide the bug. */
  readonly also?: Edit
  /** The workload that must detect the bug. The default is `objects`. */
  readonly workload?: WorkloadName
  /** Selects the runs in which the bug is likely to show. Other runs are skipped to save time. */
  readonly where?: (plan: Plan) => boolean
  /** A file of simulated tests that must detect the bug, instead of a batch of seeds. */
  readonly tests?: string
  /** A seed that has found the bug. The search begins there, and continues if the seed's behaviour has changed. */
  readonly seed?: number
  /** The assertion that must detect the bug. Any other failure counts as a miss. */
  readonly failsWith?: string
}

type MutantFactory = (name: string, file: string, find: string, put: string, also?: Edit) => Mutant
export const where =
  (kind: Pick<Mutant, 'workload' | 'where' | 'tests' | 'seed' | 'failsWith'>): MutantFactory =>
  (name, file, find, put, also) => ({ name, file, find, put, ...(also ? { also } : {}), ...kind })

/** Returns the mutated sources by file. @throws Error if a text to replace does not occur exactly once, so the mutant must be updated. */
export function planted(read: (file: string) => string, mutant: Mutant): Map<string, string> {
  const sources = new Map<string, string>()
  for (const { file, find, put } of [mutant, ...(mutant.also ? [mutant.also] : [])] satisfies Edit[]) {
    const parts = (sources.get(file) ?? read(file)).split(find)
    if (parts.length !== 2)
      throw new Error(
        `mutant '${mutant.name}' must match once in ${file}, but matches ${parts.length - 1} times; update it to match the source:\n${find}`,
      )
    sources.set(file, parts.join(put))
  }
  return sources
}
