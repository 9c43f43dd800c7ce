// The error of a store whose files come from different points in time.
import { causedBy } from '../../base/causes.ts'
import { SepiolaError } from '../../base/mod.ts'

/**
 * The files of a store are intact, but do not belong together, as when an archive has been unpacked over newer files. The code that knows
 * the folder's purpose adds the remedy.
 */
export class MixedFiles extends SepiolaError {
  /** A clause that names the files and says how they disagree. */
  readonly evidence: string

  constructor(evidence: string, options: { cause?: unknown } = {}) {
    super('EINVAL', `${evidence}; these files do not belong together`, { ...options, retriable: false })
    this.evidence = evidence
    causedBy(this, { kind: 'mixed-files' })
  }
}
