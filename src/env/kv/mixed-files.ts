// The error of a store whose files come from different points in time.
import { SepiolaError } from '../../base/mod.ts'

const CONCLUSION = 'these files do not belong together'

/**
 * The files of a store are intact, but do not belong together, as when an archive has been unpacked over newer files. The code that knows
 * the folder's purpose adds the remedy.
 */
export class MixedFiles extends SepiolaError {
  /** A clause that names the files and says how they disagree. */
  readonly evidence: string

  constructor(evidence: string, options: { cause?: unknown } = {}) {
    super('EINVAL', `${evidence}; ${CONCLUSION}`, { ...options, retriable: false })
    this.evidence = evidence
  }

  /** Recognises the error by its message, which is all that arrives from another process. */
  static isIn(message: string): boolean {
    return message.includes(CONCLUSION)
  }
}
