// The error of an open store that has found damage in its files.
import { isError, SepiolaError } from '../../base/mod.ts'

/** The store refuses all further calls. Closing it and opening it again repairs the damage. */
export class NeedsRepair extends SepiolaError {
  constructor(file: string) {
    super('EIO', `${file} is damaged; the store must be opened again to repair it`, { retriable: false })
  }
}

/** Whether an error, or one of its causes, is a NeedsRepair. */
export const needsRepair = (error: unknown): boolean => error instanceof NeedsRepair || (isError(error) && needsRepair(error.cause))
