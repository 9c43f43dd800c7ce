// The error of a store whose files come from different points in time.
import { SepiolaError } from '../../base/mod.ts'

/**
 * The files of a store are intact, but do not belong together, as when an archive has been unpacked over newer files. The message states
 * the evidence. The code that knows the folder's purpose adds the remedy.
 */
export class MixedFiles extends SepiolaError {
  constructor(message: string, options: { cause?: unknown } = {}) {
    super('EINVAL', message, { ...options, retriable: false })
  }
}
