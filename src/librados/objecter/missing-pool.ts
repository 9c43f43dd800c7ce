// The error of an operation in a pool that no longer exists. Its code is that of an absent object, so a reader to which an absent object
// means zeros has to tell the two apart.
import { RadosError } from '../types.ts'

export class MissingPoolError extends RadosError {
  constructor(pool: string | number) {
    super('ENOENT', `pool ${pool} does not exist`)
  }
}
